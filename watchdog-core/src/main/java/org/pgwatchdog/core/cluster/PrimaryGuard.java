package org.pgwatchdog.core.cluster;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.message.GuardedDatabases;
import org.pgwatchdog.core.message.PeerExtension;
import org.pgwatchdog.core.message.PrimaryPermit;
import org.pgwatchdog.core.message.PrimaryRole;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.core.model.MonotonicTime;

/// Each node's side of primary fencing: tracks the local backends that this node can fence, and whether they may accept
/// writes (docs/failover/safety.md, "Fencing of the primary"). The leader permits its own backends while it has its lease. Every
/// other node uses the permit that the leader sends in each beacon ([PrimaryPermits]).
///
/// This class does nothing when a permit expires, because the driver knows the expiry time and enforces it. For
/// example, if the host of the primary A is separated from the hosts of B and C, no further permit arrives. The driver
/// suspends A when the last permit expires, which is before the leader lets B be promoted.
public final class PrimaryGuard {
    /// The number of beacons for which this node remembers when it answered. A leader refers to one of the last two.
    private static final int ANSWERS_MAX = 16;

    /// How long a backend may take to become the primary again before the request to the driver is repeated.
    private static final Duration RESUME_PATIENCE = Duration.ofSeconds(10);

    private final ClusterState cluster;
    private final ResumptionAmongNatives amongNatives;
    private List<Integer> guarded = List.of();
    private List<PrimaryRole> primaries = List.of();

    private List<PrimaryRole> held = List.of();

    /// The backends that the driver was told to stop, and for which it has not reported a result yet.
    private List<Integer> ending = List.of();

    /// When this node got the last beacons, by their ids.
    private final TreeMap<Integer, MonotonicTime> beacons = new TreeMap<>();

    /// When the driver was last told to make a backend the primary again; zero if never.
    private MonotonicTime resumedAt = MonotonicTime.ZERO;

    private List<Integer> allowed = List.of();
    private MonotonicTime until = MonotonicTime.ZERO;

    PrimaryGuard(ClusterState cluster) {
        this.cluster = cluster;
        this.amongNatives = new ResumptionAmongNatives(cluster);
    }

    /// What this node reports about its databases; empty if it guards none.
    public Optional<GuardedDatabases> report() {
        return guarded.isEmpty()
                ? Optional.empty()
                : Optional.of(new GuardedDatabases(guarded, primaries, held, !until.isNever()));
    }

    /// Until when the local databases may accept writes, as far as this node has told its driver.
    public MonotonicTime until() {
        return until;
    }

    /// Whether this node's last permit has included that backend.
    boolean allows(int backend) {
        return allowed.contains(backend);
    }

    // What the driver reports.

    /// Handles the driver's report on the local backends. A change is sent to the leader immediately, because the
    /// leader may have to permit a new primary.
    public void reported(List<Integer> all, List<PrimaryRole> running, List<PrimaryRole> kept) {
        Optional<GuardedDatabases> before = report();
        if (!all.equals(guarded)) {
            forgetExpiries();
        }
        guarded = all;
        primaries = running;
        held = kept;
        if (!report().equals(before)) {
            tellLeader();
        }
    }

    /// Handles the result of an attempt to stop a backend.
    public void ended(int backend, boolean done, String detail) {
        ending = ending.stream().filter(other -> other != backend).toList();
        if (done) {
            cluster.out()
                    .info(
                            NoticeCode.PRIMARY_FENCED,
                            "backend "
                                    + backend
                                    + " on this host no longer accepts writes: "
                                    + detail);
        } else {
            cluster.out()
                    .error(
                            NoticeCode.PRIMARY_FENCED,
                            "backend "
                                    + backend
                                    + " on this host could not be terminated, although another"
                                    + " backend is to become the primary: "
                                    + detail);
        }
    }

    private void tellLeader() {
        cluster.remoteLeader()
                .filter(RemoteNode::runsPgwatchdog)
                .filter(RemoteNode::isReachable)
                .ifPresent(leader -> cluster.sender().sendInfo(leader.id()));
    }

    // What the leader permits.

    /// Handles a beacon from this node's leader. It must be called before the beacon is answered, because a permit is
    /// counted from the time that is saved here.
    ///
    /// For example, the leader grants the primary A a permit of 2 seconds, and the packet is delayed by 3 seconds. The
    /// permit has already expired when it arrives. If it were counted from its arrival, A could accept writes after B
    /// had been promoted.
    public void heardBeacon(int id, Optional<PeerExtension> said) {
        if (guarded.isEmpty()) {
            return;
        }
        while (beacons.size() >= ANSWERS_MAX) {
            var _ = beacons.remove(oldest());
        }
        beacons.put(id, cluster.now());
        boolean grants = said.filter(it -> it.level() >= PeerExtension.PERMITS).isPresent();
        if (!grants) {
            // The leader is a built-in watchdog or an earlier release, which never sends a permit.
            permit(guarded, MonotonicTime.NEVER);
            return;
        }
        said.flatMap(PeerExtension::permit).ifPresent(this::heard);
    }

    /// Handles the backend status of a leader that is a built-in watchdog, and is not carrying out a failover.
    public void heardNativeStatus(BackendStatuses status) {
        List<Integer> resuming = amongNatives.resumingOf(held, status);
        if (until.isNever()) {
            resume(resuming);
        }
    }

    private int oldest() {
        return Collections.min(beacons.entrySet(), Map.Entry.comparingByValue()).getKey();
    }

    private void heard(PrimaryPermit permit) {
        MonotonicTime answered = beacons.get(permit.answered());
        if (permit.isUnlimited() || isIndispensable()) {
            permit(permit.allowed(), MonotonicTime.NEVER);
        } else if (answered != null && !permit.rest().isZero()) {
            MonotonicTime from = cluster.rules().permitStart(answered, cluster.now());
            permit(permit.allowed(), from.plus(cluster.rules().held(permit.rest())));
        }
        end(permit.ending(), permit.orderly());
        resume(permit.resuming());
    }

    /// Whether the other nodes cannot form a majority without this node. In that case they cannot promote a standby, so
    /// the local primary may continue to accept writes when this node is isolated.
    ///
    /// For example, with only two voting nodes, the host of B cannot promote B on its own, so the permit for the
    /// primary A never expires. With a third node on the host of C, the other two nodes form a majority, so the permit
    /// for A must expire.
    ///
    /// With stored members, every permit expires, because the voters can change without this node.
    private boolean isIndispensable() {
        return !cluster.electorate().isStored() && !cluster.isMajority(cluster.votingMembers() - 1);
    }

    /// Renews the permit of the leader's own backends. Called in each step.
    public void tick() {
        if (cluster.electorate().isJoint() || !cluster.electorate().votes(cluster.localId())) {
            // A claim of the primary address counts each report as one vote of a simple majority.
            forgetExpiries();
        }
        if (guarded.isEmpty()) {
            return;
        }
        PrimaryPermits permits = cluster.permits();
        if (cluster.leadsLocally() && cluster.lease().permits()) {
            resume(permits.resumingOf(report()));
            if (permits.isDecidedFor(guarded)) {
                MonotonicTime end = cluster.lease().endOfOwnPermit();
                boolean expires = permits.isLimited() && !isIndispensable();
                permit(permits.allowedOf(guarded), expires ? end : MonotonicTime.NEVER);
                permits.noteIssued(allowed, end);
            }
            // As on other nodes, this does not wait for a holder: an outdated primary may be what
            // prevents the choice.
            end(permits.endingOf(report()), permits.isOrderly());
        } else if (isIndispensable() && until.equals(MonotonicTime.ZERO)) {
            permit(guarded, MonotonicTime.NEVER);
        }
    }

    private void permit(List<Integer> backends, MonotonicTime end) {
        if (backends.equals(allowed) && end.equals(until)) {
            return;
        }
        if (end.isNever() != until.isNever()) {
            forgetExpiries();
        }
        allowed = backends;
        until = end;
        cluster.out().add(new Effect.PermitPrimary(backends, end));
    }

    /// Maintenance mode and unlimited permits apply to the whole cluster, so what other nodes reported before may be outdated.
    private void forgetExpiries() {
        cluster.remotes().forEach(node -> node.permitExpiry().forget());
    }

    private void end(List<Integer> backends, boolean orderly) {
        for (int backend : backends) {
            if (guarded.contains(backend) && !ending.contains(backend) && !isHeld(backend)) {
                ending = Stream.concat(ending.stream(), Stream.of(backend)).toList();
                cluster.out()
                        .warn(
                                NoticeCode.PRIMARY_FENCED,
                                "terminating backend "
                                        + backend
                                        + " on this host: another backend replaces it as the primary");
                cluster.out().add(new Effect.EndPrimary(backend, orderly));
            }
        }
    }

    private void resume(List<Integer> backends) {
        boolean due =
                resumedAt.equals(MonotonicTime.ZERO)
                        || cluster.now().hasReached(resumedAt.plus(RESUME_PATIENCE));
        for (int backend : backends) {
            if (due && isHeld(backend)) {
                resumedAt = cluster.now();
                cluster.out()
                        .warn(
                                NoticeCode.PRIMARY_FENCED,
                                "backend "
                                        + backend
                                        + " on this host resumes as the primary: no other backend"
                                        + " has replaced it");
                cluster.out().add(new Effect.ResumePrimary(backend));
            }
        }
    }

    private boolean isHeld(int backend) {
        return report().filter(said -> said.holds(backend)).isPresent();
    }
}
