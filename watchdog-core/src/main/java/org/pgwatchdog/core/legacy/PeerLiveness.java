package org.pgwatchdog.core.legacy;

import java.time.Duration;
import java.util.Optional;
import org.pgwatchdog.core.legacy.LegacySnapshot.Absence;
import org.pgwatchdog.core.legacy.message.LegacyStatus;
import org.pgwatchdog.core.legacy.message.PacketKind;
import org.pgwatchdog.core.model.LifecheckStatus;
import org.pgwatchdog.core.model.MonotonicTime;

/// Finds out which nodes are there. Native nodes send no requests while nothing happens. So they notice a death only
/// after the deadtime, and a healed partition or a simultaneous start never. This node sends requests regularly: the
/// active node to all standbys, whose answers renew its lease; a standby to the active node; all nodes to those that
/// were lost or never heard from.
final class PeerLiveness {
    /// Time between two requests of a standby to the active node. They reveal its death sooner than the life check.
    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);

    /// Time between two attempts to reach a node that refused this one, was lost, or was never heard from.
    static final Duration SLOW_RETRY = Duration.ofSeconds(3);

    private final LegacyNode node;

    PeerLiveness(LegacyNode node) {
        this.node = node;
    }

    MonotonicTime deadline() {
        MonotonicTime earliest = MonotonicTime.NEVER;
        for (Member member : node.members().others()) {
            earliest =
                    earliest.earlierOf(member.nextQuestion(period(member)))
                            .earlierOf(givenUpAt(member));
        }
        return earliest;
    }

    void tick() {
        MonotonicTime now = node.now();
        for (Member member : node.members().others()) {
            if (now.hasReached(givenUpAt(member))) {
                node.lose(member, Absence.LOST, "the life check declares it dead");
            }
            if (now.hasReached(member.nextQuestion(period(member)))) {
                member.askedNow(now);
                node.asks().ask(member, question(member));
            }
        }
    }

    /// From when on the life check's death verdict counts; never without one. The node must have been silent towards
    /// this node, too. Where this node needs no other vote, only time can show that the active node has lost its lease:
    /// this node must have listened in vain for as long as that lease may last.
    private MonotonicTime givenUpAt(Member member) {
        if (!member.isCondemned()) {
            return MonotonicTime.NEVER;
        }
        MonotonicTime heard = member.heard().orElse(MonotonicTime.ZERO);
        MonotonicTime silent =
                member.heard().isEmpty() ? heard : heard.plus(PROBE_INTERVAL.multipliedBy(2));
        if (!member.isMaster() || !node.quorum().needsNobody()) {
            return silent;
        }
        Duration lease = node.config().timing().leaseAtMost();
        return silent.laterOf(heard.laterOf(node.listeningSince()).plus(lease));
    }

    private static PacketKind question(Member member) {
        return member.status() == LegacyStatus.INIT ? PacketKind.ADD_REQ : PacketKind.INFO_REQ;
    }

    /// Time between regular requests to a node; empty if there are none.
    private Optional<Duration> period(Member member) {
        return switch (node.phase()) {
            case INIT, DOWN, LEAVING -> Optional.empty();
            case STANDBY, CANDIDATE ->
                    member.isMaster() ? Optional.of(PROBE_INTERVAL) : periodOfAbsent(member);
            case ACTIVE ->
                    member.isLive() || node.quorum().needsProofOf(member)
                            ? Optional.of(node.config().timing().renewal())
                            : periodOfAbsent(member);
        };
    }

    private static Optional<Duration> periodOfAbsent(Member member) {
        boolean wanted = member.status() == LegacyStatus.INIT || member.absence() == Absence.LOST;
        return wanted ? Optional.of(SLOW_RETRY) : Optional.empty();
    }

    /// Handles a heartbeat. Sends the node a request if its status differs from the node list.
    void heard(String host, int pgpoolPort, LegacyStatus status) {
        node.members()
                .find(host, pgpoolPort)
                .ifPresent(member -> {
                    if (status.isLive()) {
                        member.hearNow(node.now());
                    }
                    boolean leaving =
                            status == LegacyStatus.DOWN && member.status() == LegacyStatus.INIT;
                    if (status == LegacyStatus.MASTER && !member.isMaster()) {
                        member.claim(node.now(), node.config().timing().lease());
                    }
                    if (status != member.status() && !leaving) {
                        member.askAt(node.now());
                    }
                });
    }

    /// Handles the life check's verdict on another node.
    void judged(Member member, LifecheckStatus status) {
        switch (status) {
            case DEAD -> member.condemn(true);
            case ALIVE, STARTED -> {
                member.condemn(false);
                if (!member.isLive()) {
                    member.askAt(node.now());
                }
            }
        }
    }
}
