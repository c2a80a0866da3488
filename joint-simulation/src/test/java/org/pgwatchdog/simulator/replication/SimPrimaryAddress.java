package org.pgwatchdog.simulator.replication;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.pgwatchdog.core.address.AddressDriver;
import org.pgwatchdog.core.address.AddressState;
import org.pgwatchdog.core.address.Expiries;
import org.pgwatchdog.core.address.NodeAnswer;
import org.pgwatchdog.core.address.PrimaryAddressMachine;
import org.pgwatchdog.core.address.WritePermission;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.WatchdogConfig;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.simulator.CoreCluster;

/// Runs the real [PrimaryAddressMachine] in one process of a daemon, as `AddressKeeper` and `PrimaryAddressDriver` do, and checks
/// that the address is on one host. Times are milliseconds.
///
/// The hosts behave as badly as the design allows: no guard removes the address of a killed daemon, a release hangs while its
/// host is unreachable, and the kernel is always late.
final class SimPrimaryAddress implements AddressDriver {
    static final String TWO_HOSTS = "the primary address is on two hosts";

    private static final WatchdogConfig.Lease LEASE =
            WatchdogConfig.Lease.of(Duration.ofSeconds(3));

    /// A lifetime is at least one second, and the kernel may need another second to notice its end.
    private static final long KERNEL_LATE = 2000;

    private static final long LATENCY = 10;

    private final World world;
    private final SimDaemon daemon;
    private final SimHost host;
    private final CoreCluster.Node core;
    private final PrimaryAddressMachine machine;
    private long leaseEnd;
    private boolean assigned;

    SimPrimaryAddress(
            World world,
            SimDaemon daemon,
            CoreCluster.Node core,
            Supplier<WritePermission> permission) {
        this.world = world;
        this.daemon = daemon;
        this.host = daemon.host;
        this.core = core;
        this.machine =
                new PrimaryAddressMachine(
                        "on host " + host.id,
                        new PrimaryAddressMachine.Node(
                                () -> time(world.now()),
                                LEASE,
                                permission,
                                (_, _, text) -> world.log(text)),
                        this);
        host.primaryAddressUntil = 0;
    }

    static MonotonicTime time(long millis) {
        return millis == Long.MAX_VALUE
                ? MonotonicTime.NEVER
                : MonotonicTime.ZERO.plus(Duration.ofMillis(millis));
    }

    void review() {
        machine.review();
    }

    void tick() {
        machine.review();
        machine.beginClaim().ifPresent(this::claim);
    }

    private void claim(long ticket) {
        SimPostgres database = world.databases.get(host.id);
        ClusterView view = host.view();
        int known = view.inTouch() ? view.primary() : host.record().primary();
        if (!database.isPrimary() || (known >= 0 && known != host.id)) {
            return;
        }
        int timeline = database.branch.number;
        boolean wasLastHolder =
                host.primaryAddressTimeline == timeline
                        || world.mutant == Mutant.DOES_NOT_WAIT_FOR_A_SILENT_HOST;
        List<NodeAnswer> answers = new ArrayList<>();
        for (SimHost other : world.hosts.subList(0, world.plan.size())) {
            if (other.id != host.id && host.knowsOf(other.id)) {
                answers.add(ask(other));
            }
        }
        daemon.after(
                LATENCY,
                () -> {
                    if (machine.decide(
                            ticket,
                            answers,
                            Expiries.of(core.snapshot()),
                            wasLastHolder,
                            timeline)) {
                        host.primaryAddressTimeline = timeline;
                    }
                });
    }

    private NodeAnswer ask(SimHost other) {
        return world.cluster.nodes().stream()
                .filter(node -> node.daemon.host.id == other.id && host.reaches(other))
                .findFirst()
                .map(node -> node.address.answer())
                .orElseGet(() -> new NodeAnswer(NodeId.of(other.id), AddressState.UNKNOWN, ""));
    }

    private NodeAnswer answer() {
        if (machine.state().isFree()) {
            host.primaryAddressTimeline = 0;
        }
        var ages = new TreeMap<>(Expiries.of(core.snapshot()).ages());
        if (world.mutant == Mutant.IGNORES_THE_EXPIRIES_OF_OTHER_NODES) {
            world.hosts.forEach(other -> ages.put(NodeId.of(other.id), Duration.ofDays(1)));
        }
        return new NodeAnswer(NodeId.of(host.id), machine.state(), "", new Expiries(ages));
    }

    @Override
    public void renew(MonotonicTime until, long timeline) {
        leaseEnd = until.since(MonotonicTime.ZERO).toMillis();
        if (assigned) {
            setLifetime();
        }
    }

    private void setLifetime() {
        host.primaryAddressUntil = leaseEnd + KERNEL_LATE;
        List<Integer> holders =
                world.hosts.stream().filter(SimHost::hasPrimaryAddress).map(one -> one.id).toList();
        if (holders.size() > 1 && !world.ledger.isSplit()) {
            throw new Checker.Complaint(TWO_HOSTS, "hosts " + holders + " at " + world.now());
        }
    }

    @Override
    public void assign(long ticket) {
        assigned = true;
        setLifetime();
        daemon.after(LATENCY, () -> machine.assigned(ticket, true, "simulated"));
    }

    @Override
    public void release(long ticket, boolean keepConnections) {
        assigned = false;
        daemon.after(
                LATENCY,
                () ->
                        daemon.await(
                                Long.MAX_VALUE,
                                host::isReachable,
                                _ -> {
                                    host.primaryAddressUntil = 0;
                                    machine.released(ticket, true, "simulated");
                                }));
    }

    @Override
    public boolean isReleasedLocally() {
        return false;
    }
}
