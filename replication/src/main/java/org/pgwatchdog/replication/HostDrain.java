package org.pgwatchdog.replication;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.replication.order.Request;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.step.StepFailure;

/// Takes the databases of a host out of service before that host shuts down: a standby is detached, and the primary is
/// replaced by a switchover. Thread-safe; all methods block, with a limit.
///
/// The leader decides which of the two applies, for one backend at a time. If several hosts shut down together, a standby may
/// become the primary while its own request is waiting, and it must not be detached then.
final class HostDrain {
    /// The time that every Pgpool-II gets to apply the change. It pauses for a second after its previous change.
    static final Duration POOLS = Duration.ofSeconds(2);

    /// How long a request waits for the requests of other hosts and for an operator's switchover, unless these make progress.
    private static final Duration TURN = Duration.ofSeconds(15);

    private final Cluster cluster;
    private final BooleanSupplier switching;
    private final SwitchoverProgress progress;
    private final ReentrantLock turn = new ReentrantLock();

    /// A switchover that does not wait for the old primary to follow.
    interface Replacement {
        Reply run() throws StepFailure;
    }

    /// @param switching whether a switchover is in progress on this node
    HostDrain(Cluster cluster, BooleanSupplier switching, SwitchoverProgress progress) {
        this.progress = progress;
        this.cluster = cluster;
        this.switching = switching;
    }

    /// Runs on the host that shuts down. The primary comes last, so that no standby of this host succeeds it.
    ///
    /// @param leader executes a command on the leader
    Reply request(Request.Leave request, List<ManagedServer> local, Function<Order, Reply> leader) {
        int primary = cluster.view().primary();
        List<ManagedServer> ordered = new ArrayList<>(local);
        ordered.sort(Comparator.comparing(one -> one.member().backend() == primary));
        List<String> results = new ArrayList<>();
        for (ManagedServer database : ordered) {
            int backend = database.member().backend();
            database.setLeaving(true);
            Reply reply =
                    leader.apply(
                            new Request.Leave(backend, request.successor(), request.prepared())
                                    .order());
            if (!reply.succeeded()) {
                database.setLeaving(false);
                cluster.tell(
                        true,
                        "backend "
                                + backend
                                + " cannot be taken out of service: "
                                + reply.failure());
                return reply;
            }
            cluster.tell(false, "the host of backend " + backend + " is leaving: " + reply.text());
            results.add(reply.text());
        }
        if (results.isEmpty()) {
            return Reply.done(-1, "this host has no backend");
        }
        // A leader must not stop in the middle of another host's switchover.
        boolean _ = Waits.sleep(POOLS) && progress.await(TURN, () -> !turn.isLocked());
        return Reply.done(-1, String.join("\n", results));
    }

    /// Runs on the leader.
    Reply grant(int backend, Replacement replacement) throws StepFailure {
        if (!progress.await(TURN, () -> !switching.getAsBoolean() && turn.tryLock())) {
            throw StepFailure.of("another switchover is in progress");
        }
        try {
            ClusterView view = cluster.view();
            if (!view.inTouch() || view.primary() < 0) {
                throw StepFailure.of("the cluster has no quorum or no primary");
            }
            if (view.primary() == backend) {
                return replacement.run();
            }
            Optional<String> refusal =
                    view.isAttached(backend)
                            ? cluster.setAttached(backend, false)
                            : Optional.empty();
            if (refusal.isPresent()) {
                throw StepFailure.of(refusal.get());
            }
            return Reply.done(backend, "backend " + backend + " is detached");
        } finally {
            turn.unlock();
        }
    }
}
