package org.pgwatchdog.core.legacy;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.legacy.message.LegacyStatus;
import org.pgwatchdog.core.legacy.message.PacketKind;
import org.pgwatchdog.core.model.MonotonicTime;

/// This node looks for others (protocol v3, 10.1). A native node asks once. If it is alone, or finds only nodes that
/// have just started, it becomes active, so that two that start together both do. This node asks until a node answers
/// or it is clear that none is there. Nodes that have just started hold an election.
final class InitState implements LegacyState {
    /// How long a node that finds no other at its start goes on asking before it becomes active. A native node that has
    /// become active without having heard of this one listens only a second later.
    private static final Duration START_GRACE = Duration.ofSeconds(2);

    private final LegacyNode node;
    private MonotonicTime began = MonotonicTime.NEVER;
    private MonotonicTime retry = MonotonicTime.NEVER;
    private @Nullable BroadcastRequest round;
    private boolean rejected;
    private boolean probing;
    private boolean vipFree;
    private long ticket;

    InitState(LegacyNode node) {
        this.node = node;
    }

    @Override
    public LegacyPhase phase() {
        return LegacyPhase.INIT;
    }

    @Override
    public String why() {
        return "looking for other nodes";
    }

    @Override
    public void enter() {
        node.forgetRivals();
        node.acquainted(false);
        node.show(LegacyStatus.NORMAL);
        began = node.now();
        node.members().others().forEach(Member::forget);
        node.abstain();
        askAll();
    }

    @Override
    public void exit() {
        node.acquainted(true);
    }

    private void askAll() {
        List<Member> all = node.members().others();
        round = node.asks().round(PacketKind.ADD_REQ, all);
        retry = MonotonicTime.NEVER;
    }

    @Override
    public Optional<LegacyState> next() {
        Optional<String> unfit = node.eligibility().unfit();
        if (unfit.isPresent()) {
            return Optional.of(new DownState(node, unfit.get()));
        }
        if (node.members().master().isPresent()) {
            return Optional.of(new StandbyState(node));
        }
        if (round != null && round.isDone()) {
            judge(round);
        }
        if (node.now().hasReached(retry)) {
            askAll();
        }
        if (!node.isAcquainted() || rejected || node.ballot().isGiven()) {
            return Optional.empty();
        }
        boolean mustWait = node.isHeldBack();
        return node.members().live().isEmpty() ? alone(mustWait) : amongNewcomers(mustWait);
    }

    private void judge(BroadcastRequest asked) {
        round = null;
        node.acquainted(true);
        rejected = isRejected(asked);
        if (rejected) {
            retry = node.now().plus(PeerLiveness.SLOW_RETRY);
            node.out()
                    .complain(
                            NoticeCode.PEER_REFUSED_US,
                            "rejected",
                            "all nodes that answer refuse this node: compare wd_authkey,"
                                    + " wd_auth_method and delegate_IP, and check that no other"
                                    + " node has this node's wd_hostname, port and wd_port; trying"
                                    + " again");
        } else {
            node.out().forgive("rejected");
            retry = node.now().plus(Member.JOIN_RETRY);
        }
    }

    /// Whether nodes have refused this one and none has accepted it. A native node exits then.
    private static boolean isRejected(BroadcastRequest asked) {
        return asked.agreed().isEmpty() && asked.isRefused();
    }

    /// Stands for election among nodes that have just started. A native node among them becomes active whatever the
    /// others do, and exits if it finds the virtual IP taken meanwhile. At this time it does not listen yet, unlike a
    /// pgwatchdog node. So this node first waits until each has answered or refused a connection.
    private Optional<LegacyState> amongNewcomers(boolean mustWait) {
        if (mustWait || node.members().live().stream().anyMatch(one -> one.isUntried(node.now()))) {
            return Optional.empty();
        }
        boolean waitedEnough = node.now().hasReached(node.patienceEnds());
        return node.rules().mayStand(node.members().amOldest(), waitedEnough)
                ? Optional.of(new CandidateState(node))
                : Optional.empty();
    }

    private Optional<LegacyState> alone(boolean mustWait) {
        if (!node.now().hasReached(began.plus(START_GRACE))) {
            return Optional.empty();
        }
        if (!node.quorum().areEnough(List.of())) {
            node.complainOfMinority(List.of());
            return Optional.empty();
        }
        if (mustWait) {
            return Optional.empty();
        }
        if (node.config().delegateIp().isEmpty() || vipFree) {
            return Optional.of(new ActiveState(node, "alone"));
        }
        if (!probing) {
            probing = true;
            ticket++;
            node.out().add(new LegacyEffect.ProbeVip(ticket));
        }
        return Optional.empty();
    }

    /// Handles the result of the probe of the virtual IP.
    void probed(long probedTicket, boolean answered) {
        if (probedTicket != ticket || !probing) {
            return;
        }
        if (!answered) {
            vipFree = true;
            return;
        }
        node.out()
                .complain(
                        NoticeCode.SPLIT_BRAIN,
                        "vip-taken",
                        "delegate_IP "
                                + node.config().delegateIp()
                                + " is in use by a host that does not answer as a watchdog; this"
                                + " node does not become active while the address is in use");
        probing = false;
        began = node.now();
    }

    @Override
    public MonotonicTime deadline() {
        return retry.earlierOf(began.plus(START_GRACE).ifAfter(node.now()));
    }
}
