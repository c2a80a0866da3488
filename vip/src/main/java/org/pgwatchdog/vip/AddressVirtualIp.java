package org.pgwatchdog.vip;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.vip.drift.VipMonitor;
import org.pgwatchdog.vip.linux.AddressText;
import org.pgwatchdog.vip.linux.InterfaceTable;
import org.pgwatchdog.vip.linux.Link;
import org.pgwatchdog.vip.linux.LocalAddress;
import org.pgwatchdog.vip.linux.RouteNetlink;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Puts the virtual IP on a local interface without external programs (`vip_method = 'address'`).
///
/// Acquiring adds the address through netlink, announces it (gratuitous ARP, or an unsolicited neighbour advertisement)
/// and reads it back. The announcement is repeated in the background at [VipLimits#ANNOUNCE_AGAIN_AFTER], because
/// neighbours may ignore the first one. Releasing removes the address from every interface that has it. Both take
/// milliseconds and need CAP_NET_ADMIN and CAP_NET_RAW. There is no duplicate address detection: during a takeover the
/// old holder may still answer.
public final class AddressVirtualIp implements VirtualIp {
    private static final Logger LOG = LoggerFactory.getLogger(AddressVirtualIp.class);
    private static final String LABEL_SUFFIX = ":vip";

    private final AddressVirtualIpSettings settings;
    private final LocalVip local;
    private final KernelLease kernel;
    private final Announcer announcer;
    private final OneAtATime turns = new OneAtATime();

    /// @param settings without fatal [#problems()]
    public AddressVirtualIp(AddressVirtualIpSettings settings) {
        this.settings = settings;
        this.local = new LocalVip(settings.address());
        this.kernel = new KernelLease(local);
        this.announcer = new Announcer(local);
    }

    /// Everything that keeps this method from working on the system as it is now.
    public List<ConfigProblem> problems() {
        var problems = new ArrayList<>(settings.problems());
        try {
            if (problems.isEmpty() && local.table().link(settings.device()).isEmpty()) {
                problems.add(ConfigProblem.error("vip_interface", noInterface()));
            }
        } catch (IOException e) {
            problems.add(
                    ConfigProblem.warning(
                            "vip_interface", "cannot read the interfaces: " + e.getMessage()));
        }
        for (Privilege needed : Privilege.values()) {
            if (!needed.held()) {
                problems.add(
                        new ConfigProblem(
                                "vip_method", true, "vip_method 'address': " + needed.remedy()));
            }
        }
        return problems;
    }

    @Override
    public VipOutcome acquire(Duration limit, VipLease lease) {
        return turns.change(limit, _ -> raise(lease));
    }

    @Override
    public void renew(VipLease lease) {
        kernel.renew(lease);
    }

    @Override
    public void keepConnections() {
        kernel.keepConnections();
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
    public boolean mayBeLeft() {
        return true;
    }

    @Override
    public void leave(VipLease.Remaining lease) throws IOException {
        kernel.leave(lease);
    }

    @Override
    public VipOutcome release(Duration limit) {
        return turns.change(limit, _ -> drop());
    }

    /// Removes the address from the configured interface only.
    public VipOutcome releaseFromDevice(Duration limit) {
        return turns.change(limit, _ -> dropFromDevice());
    }

    @Override
    public boolean isHeld() {
        return local.present();
    }

    @Override
    public LeftOvers cleanUp(Duration limit) {
        return turns.cleanUp(limit, _ -> local.cleanUp(List.of()));
    }

    @Override
    public List<VipMonitor> monitors() {
        return List.of(new LocalMonitor(local, kernel, Optional.of(settings), () -> false));
    }

    private VipOutcome raise(VipLease lease) {
        try {
            Optional<Link> found = local.table().link(settings.device());
            if (found.isEmpty()) {
                return new VipOutcome.Failed(noInterface());
            }
            Link link = found.get();
            if (!link.enabled()) {
                return new VipOutcome.Failed(
                        "interface "
                                + link.name()
                                + " is down; run ip link set "
                                + link.name()
                                + " up");
            }
            boolean isNew = place(link);
            kernel.begin(lease);
            kernel.yieldToOwnAddresses();
            String announced = announcer.announce(link).detail();
            if (isNew) {
                local.resetToFormerHolder();
            }
            InterfaceTable now = local.table();
            return here(now, link)
                    .<VipOutcome>map(where ->
                            new VipOutcome.Held(LocalVip.text(where, now) + ", " + announced))
                    .orElseGet(() ->
                            new VipOutcome.Failed(
                                    ip()
                                            + " disappeared from "
                                            + link.name()
                                            + " immediately after it was assigned"));
        } catch (IOException e) {
            return new VipOutcome.Failed(
                    "could not assign "
                            + ip()
                            + " to "
                            + settings.device()
                            + ": "
                            + e.getMessage());
        }
    }

    /// Puts the address on the configured interface, with the configured prefix, and on no other one.
    ///
    /// @return false if it was there already
    private boolean place(Link link) throws IOException {
        InterfaceTable table = local.table();
        if (here(table, link).isPresent()) {
            return false;
        }
        for (String removed : local.removeEverywhere()) {
            LOG.warn(
                    "the virtual IP was on this host with another interface or prefix length: {}",
                    removed);
        }
        var wanted =
                new LocalAddress(
                        link.index(), settings.address(), settings.prefixLength(), 0, label(link));
        local.ownAddresses().letOutlive(wanted);
        local.add(OwnAddresses.besideOthers(wanted, table), RouteNetlink.FOREVER);
        return true;
    }

    private VipOutcome drop() {
        announcer.stop();
        KernelLease.Ending ending = kernel.end();
        if (ending == KernelLease.Ending.IN_ORDER) {
            local.resetConnections();
        }
        try {
            List<String> removed = local.removeEverywhere();
            if (local.table().has(settings.address())) {
                return new VipOutcome.Failed(
                        ip() + " is still on this host: another process keeps adding it");
            }
            if (ending == KernelLease.Ending.TAKEN_OVER) {
                local.resetConnections();
            }
            kernel.dropped();
            return new VipOutcome.Released(
                    removed.isEmpty() ? ip() + " is not on this host" : String.join("; ", removed));
        } catch (IOException e) {
            return new VipOutcome.Failed("could not release " + ip() + ": " + e.getMessage());
        }
    }

    private VipOutcome dropFromDevice() {
        announcer.stop();
        kernel.end();
        try {
            Optional<Link> link = local.table().link(settings.device());
            if (link.isEmpty()) {
                return new VipOutcome.Failed(noInterface());
            }
            List<String> removed = local.removeFrom(link.get());
            if (here(local.table(), link.get()).isPresent()) {
                return new VipOutcome.Failed(
                        ip() + " is still on this host: another process keeps adding it");
            }
            return new VipOutcome.Released(
                    removed.isEmpty()
                            ? ip() + " is not on " + settings.device()
                            : String.join("; ", removed));
        } catch (IOException e) {
            return new VipOutcome.Failed("could not release " + ip() + ": " + e.getMessage());
        }
    }

    private Optional<LocalAddress> here(InterfaceTable table, Link link) {
        return table.holding(settings.address()).stream()
                .filter(holder ->
                        holder.index() == link.index()
                                && holder.prefixLength() == settings.prefixLength())
                .findFirst();
    }

    /// The label `eth0:vip`, which `ifconfig` shows; empty if it is too long for the kernel.
    private static String label(Link link) {
        String label = link.name() + LABEL_SUFFIX;
        return label.length() <= AddressVirtualIpSettings.NAME_BYTES_MAX ? label : "";
    }

    private String noInterface() {
        return "there is no interface '" + settings.device() + "'";
    }

    private String ip() {
        return AddressText.of(settings.address());
    }
}
