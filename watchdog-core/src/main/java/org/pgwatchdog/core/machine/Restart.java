package org.pgwatchdog.core.machine;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.cluster.ClusterState;
import org.pgwatchdog.core.cluster.CoreLimits;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.model.ClusterSnapshot.VipPhase;
import org.pgwatchdog.core.model.MonotonicTime;

/// Ends the leader's process so that its next one finds everything as it was: a hand-over to itself. The VIP stays on
/// this host. The standbys promise to support nobody else until the end of the lease, even though this process is dead;
/// the kernel drops the VIP then, if no new process has raised it.
///
/// Whoever calls [#proceed] hands over instead if that does not work.
final class Restart {
    private final ClusterState cluster;
    private @Nullable String why;
    private int beaconId;
    private boolean leaving;
    private MonotonicTime deadline = MonotonicTime.NEVER;

    Restart(ClusterState cluster) {
        this.cluster = cluster;
    }

    boolean isUnderWay() {
        return why != null;
    }

    MonotonicTime deadline() {
        return deadline;
    }

    /// Whether clients lose nothing if the VIP stays here without this process, and all other nodes are there to wait for
    /// the next one. One that is away could come back and elect another leader together with a node that has lost its
    /// votes. Native nodes cannot wait, and a leader without standbys takes long to lead again.
    boolean isPossible() {
        return cluster.lease().isElected()
                && cluster.escalation().phase() == VipPhase.ESCALATED
                && cluster.escalation().mayRaise()
                && cluster.mayLead()
                && !cluster.pause().paused()
                && !cluster.voter().isAwaitedSuccessor()
                && cluster.pendingFailovers().isIdle()
                && !cluster.remoteVoters().isEmpty()
                && cluster.remoteVoters().stream()
                        .allMatch(node ->
                                cluster.standbys().contains(node.id()) && node.lease().isPresent());
    }

    void begin(String reason) {
        why = reason;
        beaconId = cluster.lease().askForRestart();
        deadline = cluster.now().plus(CoreLimits.RESTART_PATIENCE);
    }

    /// Ends the preparations, because this node ceases to lead or has to hand over.
    ///
    /// @return why the process is to end; empty if no restart was under way
    Optional<String> cancel() {
        Optional<String> reason = Optional.ofNullable(why);
        why = null;
        leaving = false;
        deadline = MonotonicTime.NEVER;
        cluster.lease().askForNoRestart();
        return reason;
    }

    /// Takes the next step if it is time.
    ///
    /// @return false if the restart cannot go on
    boolean proceed() {
        if (leaving || !isUnderWay()) {
            return true;
        }
        Optional<MonotonicTime> until =
                isPossible() ? cluster.lease().keptForRestart(beaconId) : Optional.empty();
        if (until.isPresent()) {
            leaving = true;
            deadline = MonotonicTime.NEVER;
            cluster.out().add(new Effect.LeaveVip(until.get(), cluster.lease().term()));
            return true;
        }
        return isPossible() && !cluster.now().hasReached(deadline);
    }

    /// Handles the driver's answer: ends the process if the VIP can stay here.
    ///
    /// @return false if the restart cannot go on
    boolean left(boolean succeeded, String detail) {
        if (why == null || !leaving) {
            return true;
        }
        if (!succeeded || !isPossible()) {
            cluster.out()
                    .warn(
                            NoticeCode.RESTARTED,
                            "this host cannot keep the virtual IP during the restart: " + detail);
            return false;
        }
        cluster.out()
                .info(
                        NoticeCode.RESTARTED,
                        "exiting for a restart: "
                                + why
                                + "; this host keeps the virtual IP, and the other nodes wait for "
                                + cluster.lease().remaining(cluster.now()).orElseThrow().toMillis()
                                + " ms");
        cluster.forwards().failAll();
        cluster.out().add(new Effect.Halt(why));
        return true;
    }
}
