package org.pgwatchdog.core.legacy;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.legacy.message.LegacyStatus;
import org.pgwatchdog.core.legacy.message.PacketKind;
import org.pgwatchdog.core.model.Durations;
import org.pgwatchdog.core.model.MonotonicTime;

/// This node is active and holds the virtual IP (protocol v3, 10.4 and 10.5), limited by a lease. The lease counts from
/// the newest questions that enough nodes have answered. When it ends, the virtual IP is released, whatever else
/// happens. Native nodes hold it until another node tells them to resign.
final class ActiveState implements LegacyState {
    /// Least time between two requests to another active node to resign.
    private static final Duration RIVAL_INTERVAL = Duration.ofSeconds(1);

    /// How long the virtual IP stays down for another active node that was told to resign and has not answered yet. A
    /// native node runs `if_down_cmd`, and then its ping takes three seconds to fail.
    private static final Duration RESIGNATION_MAX = Duration.ofSeconds(5);

    private final LegacyNode node;
    private final String why;
    private MonotonicTime leaseEnds = MonotonicTime.ZERO;
    private MonotonicTime announcedLease = MonotonicTime.ZERO;
    private MonotonicTime nextDeclaration = MonotonicTime.ZERO;
    private Optional<String> handOver = Optional.empty();

    /// Whether the virtual IP was dropped for the present rival. That is done once: a rival that does not resign must not
    /// keep the address down.
    private boolean droppedForRival;

    /// Whether the virtual IP is down for a rival now.
    private boolean awaitsResignation;

    private MonotonicTime resignationEnds = MonotonicTime.NEVER;

    ActiveState(LegacyNode node, String why) {
        this.node = node;
        this.why = why;
    }

    @Override
    public LegacyPhase phase() {
        return LegacyPhase.ACTIVE;
    }

    @Override
    public String why() {
        return why;
    }

    /// Declares this node active before it raises the virtual IP, so that a node that still holds the address releases
    /// it. Native nodes declare themselves when they have raised it.
    @Override
    public void enter() {
        node.electionIsOver();
        node.forgetRivals();
        node.show(LegacyStatus.MASTER);
        leaseEnds = node.now().plus(lease());
        MonotonicTime held = node.quorum().heldUntil();
        leaseEnds = leaseEnds.earlierOf(held);
        announceLease();
        node.asks().round(PacketKind.DECLARE_NEW_MASTER);
        node.vip().up();
    }

    @Override
    public void exit() {
        node.forgetRivals();
        node.releaseVip(leaseEnds);
    }

    /// Until when this node may hold the virtual IP.
    MonotonicTime leaseEnds() {
        return leaseEnds;
    }

    /// Lets another node become active, because an operator wants it.
    void handOver(String reason) {
        handOver = Optional.of(reason);
    }

    @Override
    public Optional<LegacyState> next() {
        if (node.now().hasReached(leaseEnds)) {
            node.out()
                    .error(
                            NoticeCode.RESIGNED,
                            "the lease on the virtual IP has expired: too few nodes"
                                    + " answer, or this process was not running");
            return Optional.of(new DownState(node, "the lease on the virtual IP has expired"));
        }
        if (node.overruledBy().isPresent()) {
            node.out()
                    .warn(
                            NoticeCode.RESIGNED,
                            "node " + node.overruledBy().get() + " has declared itself active");
            return Optional.of(new StandbyState(node));
        }
        Optional<String> unfit = node.eligibility().unfit();
        if (unfit.isPresent()) {
            return Optional.of(new DownState(node, unfit.get()));
        }
        if (handOver.isPresent()) {
            return Optional.of(new DownState(node, handOver.get()));
        }
        if (node.vip().isImpossible()) {
            return Optional.of(
                    new DownState(node, "the virtual IP cannot be assigned on this host"));
        }
        if (node.rival().isPresent() && yieldsTo(node.rival().get())) {
            return Optional.of(new StandbyState(node));
        }
        extendLease();
        node.rival().ifPresentOrElse(this::tellToResign, () -> droppedForRival = false);
        if (awaitsResignation
                && (node.rival().isEmpty() || node.now().hasReached(resignationEnds))) {
            awaitsResignation = false;
            announceLease();
            node.vip().up();
        }
        return Optional.empty();
    }

    /// Decides which of two active nodes resigns. The one that the other nodes support stays; without other nodes, the
    /// older one. Native nodes do not notice the conflict, and resign only when told.
    private boolean yieldsTo(Member rival) {
        List<Member> behind =
                node.members().others().stream()
                        .filter(member -> member != rival && standsBehind(member))
                        .toList();
        boolean stays =
                node.quorum().areMostOfTheLiving(behind)
                        || Member.SENIORITY.compare(node.members().self(), rival) < 0;
        if (!stays) {
            node.out()
                    .warn(
                            NoticeCode.SPLIT_BRAIN,
                            "node " + rival + " is also active and was started earlier: resigning");
        }
        return !stays;
    }

    /// Drops the virtual IP, and then tells the other active node to resign. A native node pings the address after it has
    /// dropped it. If this host answers, the native takes the address for its own still, and never raises it again
    /// (protocol v3, 12).
    private void tellToResign(Member rival) {
        if (!droppedForRival && !node.config().delegateIp().isEmpty()) {
            droppedForRival = true;
            awaitsResignation = true;
            resignationEnds = MonotonicTime.NEVER;
            node.vip().down();
        }
        if (!isDropping() && node.now().hasReached(nextDeclaration)) {
            nextDeclaration = node.now().plus(RIVAL_INTERVAL);
            resignationEnds = resignationEnds.earlierOf(node.now().plus(RESIGNATION_MAX));
            node.out()
                    .warn(
                            NoticeCode.SPLIT_BRAIN,
                            "node " + rival + " is also active: asking it to resign");
            node.asks().ask(rival, PacketKind.DECLARE_NEW_MASTER);
        }
    }

    private boolean isDropping() {
        return awaitsResignation && !node.vip().isDown();
    }

    private boolean standsBehind(Member member) {
        return member.vouched()
                .filter(asked -> node.now().isBefore(asked.plus(lease())))
                .isPresent();
    }

    /// Extends the lease by the latest answers. A lease is never shortened, even if more nodes appear that count.
    private void extendLease() {
        MonotonicTime held = node.quorum().heldUntil().earlierOf(node.now().plus(lease()));
        leaseEnds = leaseEnds.laterOf(held);
        if (!leaseEnds.isBefore(announcedLease.plus(Durations.part(lease(), 1, 16)))) {
            announceLease();
        }
    }

    private void announceLease() {
        announcedLease = leaseEnds;
        node.out().add(new Effect.RenewLease(leaseEnds, Effect.RenewLease.NO_TERM));
    }

    private Duration lease() {
        return node.config().timing().lease();
    }

    @Override
    public MonotonicTime deadline() {
        MonotonicTime renewal = node.now().plus(node.config().timing().renewal());
        MonotonicTime declaration =
                node.rival().isPresent() && !isDropping() ? nextDeclaration : MonotonicTime.NEVER;
        MonotonicTime resignation = awaitsResignation ? resignationEnds : MonotonicTime.NEVER;
        return leaseEnds.earlierOf(renewal).earlierOf(declaration).earlierOf(resignation);
    }
}
