package org.pgwatchdog.daemon.reach;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.bridge.conf.WatchdogSettings.VipMethod;
import org.pgwatchdog.command.time.PeriodicWatch;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.daemon.status.ClusterProblem;
import org.pgwatchdog.daemon.status.DelegateIps;
import org.pgwatchdog.session.HostNames;
import org.pgwatchdog.vip.CommandTemplate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reports when a machine other than the leader answers ARP for the virtual IP. It only reports, and has its own thread,
/// so it cannot delay or prevent the assignment of the address.
///
/// A MAC address that also answers for the leader's own address belongs to the leader or to an ARP proxy. Any other one
/// is reported if it answers in two consecutive checks under the same leader. A single check proves nothing, because two
/// nodes may have the address for a moment during a handover.
final class DuplicateAddressWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DuplicateAddressWatch.class);
    private static final Duration PERIOD = Duration.ofSeconds(3);
    private static final Duration LOOKUP_MAX = Duration.ofSeconds(1);

    /// While the leader and the result stay the same, this many periods pass without a probe.
    private static final int QUIET_PERIODS = 9;

    private final Optional<Inet4Address> vip;
    private final WatchedNode node;
    private final Probe probe;
    private final PeriodicWatch watch =
            new PeriodicWatch("duplicate-address-watch", this::check, PERIOD);
    private int leader = -1;
    private int quiet;
    private Optional<List<String>> previous = Optional.empty();
    private volatile List<String> reported = List.of();

    /// See [org.pgwatchdog.vip.ArpProbe#repliers].
    @FunctionalInterface
    interface Probe {
        Set<String> repliers(Inet4Address vip, Inet4Address target) throws IOException;
    }

    /// @param vip the result of [#addressOf]
    DuplicateAddressWatch(Optional<Inet4Address> vip, WatchedNode node, Probe probe) {
        this.vip = vip;
        this.node = node;
        this.probe = probe;
    }

    /// The address to check. There is none unless the leader assigns an IPv4 address to one of its interfaces and
    /// clients find it by ARP. A cluster on loopback addresses, such as the demo, must not send probes to the network.
    static Optional<Inet4Address> addressOf(WatchdogSettings settings) {
        WatchdogSettings.Vip vip = settings.vip();
        boolean assigned =
                vip.methods().contains(VipMethod.ADDRESS)
                        || new CommandTemplate(
                                        "if_up_cmd",
                                        vip.commands().ifUpCmd(),
                                        "if_cmd_path",
                                        vip.commands().ifCmdPath())
                                .concernsLocalAddress();
        String host = settings.cluster().localAddress().host();
        boolean loopback =
                host.equals("localhost")
                        || literal(host).filter(InetAddress::isLoopbackAddress).isPresent();
        if (!assigned || loopback || vip.methods().stream().anyMatch(VipMethod::isAws)) {
            return Optional.empty();
        }
        return vip.delegateIp()
                .flatMap(DuplicateAddressWatch::literal)
                .filter(Inet4Address.class::isInstance)
                .map(Inet4Address.class::cast);
    }

    private static Optional<InetAddress> literal(String host) {
        try {
            return Optional.of(InetAddress.ofLiteral(host));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    void start() {
        watch.runIf(vip.isPresent());
    }

    /// The MAC addresses of the other machines that have the virtual IP.
    List<String> duplicates() {
        return reported;
    }

    @Override
    public void close() {
        watch.close();
    }

    private void check() {
        node.snapshot().ifPresent(this::check);
    }

    /// Runs one period. The period in which the leader has changed sends no probe.
    void check(ClusterSnapshot cluster) {
        Optional<NodeSnapshot> now =
                cluster.leader()
                        .filter(_ -> cluster.quorum().permitsEscalation())
                        .flatMap(id -> cluster.node(id.value()));
        int id = now.map(one -> one.id().value()).orElse(-1);
        if (id != leader || now.isEmpty()) {
            leader = id;
            previous = Optional.empty();
            quiet = 0;
        } else if (quiet > 0) {
            quiet--;
        } else {
            boolean here = now.get().id().equals(cluster.local()) && node.holdsVip().getAsBoolean();
            Optional<List<String>> found = others(now.get().address().host(), here);
            if (found.equals(previous)) {
                found.ifPresent(this::report);
                quiet = QUIET_PERIODS;
            }
            previous = found;
        }
    }

    /// The machines other than the leader that answer for the virtual IP; empty if they cannot be told from the leader.
    ///
    /// @param here whether this node is the leader and holds the address
    Optional<List<String>> others(String leaderHost, boolean here) {
        try {
            Inet4Address address = vip.orElseThrow();
            Set<String> others = new TreeSet<>(probe.repliers(address, address));
            if (others.size() <= (here ? 0 : 1)) {
                return Optional.of(List.of());
            }
            boolean leaderAnswers = here;
            for (InetAddress own : HostNames.resolve(leaderHost, LOOKUP_MAX)) {
                if (own instanceof Inet4Address ipv4 && !own.isLoopbackAddress()) {
                    leaderAnswers |= others.removeAll(probe.repliers(address, ipv4));
                }
            }
            return leaderAnswers ? Optional.of(List.copyOf(others)) : Optional.empty();
        } catch (IOException failed) {
            LOG.debug("the virtual IP cannot be checked for a duplicate: {}", failed.getMessage());
            return Optional.empty();
        }
    }

    private void report(List<String> others) {
        if (others.equals(reported)) {
            return;
        }
        reported = others;
        String address = vip.orElseThrow().getHostAddress();
        ClusterProblem problem = DelegateIps.duplicate(address, others);
        node.notices()
                .tell(
                        "VIP_DUPLICATE",
                        others.isEmpty() ? NoticeLevel.INFO : NoticeLevel.WARN,
                        others.isEmpty()
                                ? "no other machine answers for the virtual IP "
                                        + address
                                        + " any more"
                                : problem.toString());
    }
}
