package org.pgwatchdog.core.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.message.GuardedDatabases;
import org.pgwatchdog.core.message.PeerExtension;
import org.pgwatchdog.core.message.PrimaryPermit;
import org.pgwatchdog.core.message.PrimaryRole;
import org.pgwatchdog.core.model.MonotonicTime;

/// The databases of the local host that this node can keep from accepting writes, and whether they may (docs/safety.md,
/// "The primary"). A leader permits them by its own lease, the other nodes by what the leader grants them in each beacon
/// ([PrimaryPermits]). Nothing has to be done when a permit ends: the driver knows when that is.
public final class PrimaryGuard {
    /// Beacons of which this node remembers when it answered. A leader refers to one of the last two.
    private static final int ANSWERS_MAX = 16;

    /// How long a database may take to be the primary again, before the driver is told once more.
    private static final Duration RESUME_PATIENCE = Duration.ofSeconds(10);

    private final Cluster cluster;
    private List<Integer> guarded = List.of();
    private List<PrimaryRole> primaries = List.of();

    private List<PrimaryRole> held = List.of();

    /// Databases whose end the driver has not reported yet.
    private List<Integer> ending = List.of();

    /// When this node got the last beacons, by their ids.
    private final TreeMap<Integer, MonotonicTime> beacons = new TreeMap<>();

    /// When the driver was last told to have a database be the primary again; zero if never.
    private MonotonicTime resumedAt = MonotonicTime.ZERO;

    private List<Integer> allowed = List.of();
    private MonotonicTime until = MonotonicTime.ZERO;

    PrimaryGuard(Cluster cluster) {
        this.cluster = cluster;
    }

    /// What this node reports about its databases; empty if it guards none.
    public Optional<GuardedDatabases> report() {
        return guarded.isEmpty()
                ? Optional.empty()
                : Optional.of(new GuardedDatabases(guarded, primaries, held));
    }

    /// Until when the local databases may accept writes, as far as this node has told its driver.
    public MonotonicTime until() {
        return until;
    }

    // What the driver reports.

    /// Handles what the driver reports, and tells the leader at once: it may have to permit a new primary.
    public void reported(List<Integer> all, List<PrimaryRole> running, List<PrimaryRole> kept) {
        Optional<GuardedDatabases> before = report();
        guarded = all;
        primaries = running;
        held = kept;
        if (!report().equals(before)) {
            tellLeader();
        }
    }

    /// Handles the end of a database, or of the attempt to end it.
    public void ended(int backend, boolean done, String detail) {
        ending = ending.stream().filter(other -> other != backend).toList();
        if (done) {
            cluster.out()
                    .info(
                            NoticeCode.PRIMARY_FENCED,
                            "backend "
                                    + backend
                                    + " on this host accepts no writes any more: "
                                    + detail);
        } else {
            cluster.out()
                    .error(
                            NoticeCode.PRIMARY_FENCED,
                            "backend "
                                    + backend
                                    + " on this host could not be ended, though another is to be the"
                                    + " primary: "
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

    /// Handles a beacon of this node's leader. Comes before it is answered.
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
            // A native, or an earlier release: it would never permit anything.
            permit(guarded, MonotonicTime.NEVER);
            return;
        }
        said.flatMap(PeerExtension::permit).ifPresent(this::heard);
    }

    private int oldest() {
        int oldest = beacons.firstKey();
        for (int id : beacons.keySet()) {
            if (beacons.getOrDefault(id, MonotonicTime.NEVER)
                    .isBefore(beacons.getOrDefault(oldest, MonotonicTime.NEVER))) {
                oldest = id;
            }
        }
        return oldest;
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

    /// Whether the other nodes cannot be a majority without this one, as one of two. Then nobody else promotes anything, and
    /// a primary that is left alone may go on.
    private boolean isIndispensable() {
        return !cluster.isMajority(cluster.votingMembers() - 1);
    }

    /// Called in each step. A leader permits its own databases for as long as its lease lasts.
    public void tick() {
        if (guarded.isEmpty()) {
            return;
        }
        PrimaryPermits permits = cluster.permits();
        if (cluster.leadsLocally() && cluster.lease().permits()) {
            resume(permits.resumingOf(report()));
            if (!permits.isDecided()) {
                return;
            }
            MonotonicTime end =
                    permits.isLimited() && !isIndispensable()
                            ? cluster.lease().ends()
                            : MonotonicTime.NEVER;
            permit(permits.allowedOf(guarded), end);
            end(permits.endingOf(report()), permits.isOrderly());
        } else if (isIndispensable() && until.equals(MonotonicTime.ZERO)) {
            permit(guarded, MonotonicTime.NEVER);
        }
    }

    private void permit(List<Integer> backends, MonotonicTime end) {
        if (backends.equals(allowed) && end.equals(until)) {
            return;
        }
        allowed = backends;
        until = end;
        cluster.out().add(new Effect.PermitPrimary(backends, end));
    }

    private void end(List<Integer> backends, boolean orderly) {
        for (int backend : backends) {
            if (guarded.contains(backend) && !ending.contains(backend) && !isHeld(backend)) {
                ending = Stream.concat(ending.stream(), Stream.of(backend)).toList();
                cluster.out()
                        .warn(
                                NoticeCode.PRIMARY_FENCED,
                                "ending backend "
                                        + backend
                                        + " on this host: another one takes its place as the primary");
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
                                        + " on this host is to be the primary again: no other has taken"
                                        + " its place");
                cluster.out().add(new Effect.ResumePrimary(backend));
            }
        }
    }

    private boolean isHeld(int backend) {
        return report().filter(said -> said.holds(backend)).isPresent();
    }
}
