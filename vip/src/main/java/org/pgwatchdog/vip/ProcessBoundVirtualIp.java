package org.pgwatchdog.vip;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.vip.drift.VipMonitor;
import org.pgwatchdog.vip.linux.TunnelDevice;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Puts the virtual IP on an interface that the kernel removes together with this process (`vip_bound_to_process`).
/// That works however the process ends and whatever ends with it, so no guard is needed. Neighbours reach the address
/// through the host's ordinary interface, which answers ARP requests for every address of the host unless `arp_ignore`
/// forbids it. IPv4 only, because IPv6 neighbour discovery answers only for an interface's own addresses.
public final class ProcessBoundVirtualIp implements VirtualIp {
    private static final Logger LOG = LoggerFactory.getLogger(ProcessBoundVirtualIp.class);
    private static final Path TUN = Path.of("/dev/net/tun");
    private static final int WHOLE_ADDRESS = 32;

    private final AddressVirtualIpSettings settings;
    private final LocalVip local;
    private final Announcer announcer;

    /// Removes the address from whatever interface has it.
    private final AddressVirtualIp anywhere;

    private volatile @Nullable Tunnel tunnel;

    private record Tunnel(TunnelDevice device, AddressVirtualIp address) {}

    /// @param settings with the interface through which neighbours reach the address
    public ProcessBoundVirtualIp(AddressVirtualIpSettings settings) {
        this.settings = settings;
        this.local = new LocalVip(settings.address());
        this.announcer = new Announcer(local);
        this.anywhere = new AddressVirtualIp(settings);
    }

    /// Everything that keeps this method from working on the system as it is now.
    public List<ConfigProblem> problems() {
        var problems = new ArrayList<>(anywhere.problems());
        if (settings.address().getAddress().length != 4) {
            problems.add(problem("works with an IPv4 address only"));
        }
        if (!Files.exists(TUN)) {
            problems.add(
                    problem(
                            "needs "
                                    + TUN
                                    + "; in a container, use --device "
                                    + TUN
                                    + " or the equivalent"));
        }
        int ignore = Math.max(arpIgnore("all"), arpIgnore(DeviceNames.main(settings.device())));
        if (ignore != 0 && ignore != 3) {
            problems.add(
                    problem(
                            "does not work with net.ipv4.conf.%s.arp_ignore = %d: ARP requests for the address would not be answered"
                                    .formatted(settings.device(), ignore)));
        }
        return problems;
    }

    private static ConfigProblem problem(String text) {
        return ConfigProblem.error("vip_bound_to_process", text);
    }

    /// The setting of one interface or of `all`. The kernel uses the greater of the two.
    private static int arpIgnore(String device) {
        try {
            Path file = Path.of("/proc/sys/net/ipv4/conf", device, "arp_ignore");
            return Integer.parseInt(Files.readString(file).strip());
        } catch (IOException | NumberFormatException e) {
            LOG.debug("arp_ignore of {} is not known", device, e);
            return 0;
        }
    }

    @Override
    public VipOutcome acquire(Duration limit, VipLease lease) {
        VipOutcome outcome;
        try {
            outcome = open().address().acquire(limit, lease);
        } catch (IOException e) {
            return new VipOutcome.Failed(
                    "could not create an interface for " + settings.address() + ": " + e);
        }
        if (outcome.succeeded()) {
            announcer.announceThrough(settings.device());
        }
        return outcome;
    }

    private synchronized Tunnel open() throws IOException {
        Tunnel now = tunnel;
        if (now == null) {
            TunnelDevice device = TunnelDevice.open();
            var there =
                    new AddressVirtualIpSettings(settings.address(), WHOLE_ADDRESS, device.name());
            now = new Tunnel(device, new AddressVirtualIp(there));
            tunnel = now;
        }
        return now;
    }

    @Override
    public void renew(VipLease lease) {
        Tunnel now = tunnel;
        if (now != null) {
            now.address().renew(lease);
        }
    }

    @Override
    public void keepConnections() {
        Tunnel now = tunnel;
        if (now != null) {
            now.address().keepConnections();
        }
    }

    @Override
    public void stopAnnouncing() {
        announcer.stop();
    }

    @Override
    public boolean enforcesLease() {
        return true;
    }

    @Override
    public VipOutcome release(Duration limit) {
        Tunnel now = tunnel;
        VipOutcome outcome = (now == null ? anywhere : now.address()).release(limit);
        closeTunnel();
        return outcome;
    }

    private synchronized void closeTunnel() {
        announcer.stop();
        Tunnel last = tunnel;
        tunnel = null;
        if (last != null) {
            last.device().close();
        }
    }

    @Override
    public boolean isHeld() {
        return local.present();
    }

    @Override
    public LeftOvers cleanUp(Duration limit) {
        return anywhere.cleanUp(limit);
    }

    @Override
    public List<VipMonitor> monitors() {
        return List.of(
                new LocalMonitor(local, new KernelLease(local), Optional.empty(), () -> false));
    }

    @Override
    public void close() {
        closeTunnel();
    }
}
