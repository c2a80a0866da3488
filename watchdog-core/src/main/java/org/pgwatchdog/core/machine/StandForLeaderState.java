package org.pgwatchdog.core.machine;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.core.cluster.CoreLimits;
import org.pgwatchdog.core.cluster.PendingCommands;
import org.pgwatchdog.core.cluster.RemoteNode;
import org.pgwatchdog.core.cluster.TakeoverOrder;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.message.LeaseStanding;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.message.PeerMessageType;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.WatchdogState;

/// A candidate (`WD_STAND_FOR_COORDINATOR`, `watchdog_state_machine_standForCord`; protocol v4, 9.5 and table 10.1).
/// Silence counts as consent after four seconds, as on native nodes; the consent of a majority ends the candidacy
/// sooner (safety rule S7).
final class StandForLeaderState extends LocalState.Timed {
    /// How often a candidate asks the same voter again, each time in a higher term.
    private static final int ASKED_AGAIN_MAX = 3;

    /// How long a designated successor waits before it asks a voter again that does not know yet that the last leader
    /// has stepped down.
    private static final Duration STALE_VOTER_PAUSE = Duration.ofMillis(50);

    private final List<NodeId> askedAgain = new ArrayList<>();
    private final Optional<RemoteNode> predecessor;
    private long term;
    private boolean consented;
    private boolean won;
    private MonotonicTime askStaleVotersAt = MonotonicTime.NEVER;

    StandForLeaderState(CommonRules rules) {
        this(rules, Optional.empty());
    }

    /// @param predecessor the leader that hands over and has voted for this node
    StandForLeaderState(CommonRules rules, Optional<RemoteNode> predecessor) {
        super(rules);
        this.predecessor = predecessor;
    }

    @Override
    WatchdogState name() {
        return WatchdogState.STANDING_FOR_LEADER;
    }

    @Override
    void enter() {
        setTimer(CoreLimits.STATE_TIMER);
        long given = predecessor.map(RemoteNode::grantedTerm).orElse(0L);
        long accepted = given > cluster.lease().released() ? cluster.voter().standIn(given) : 0;
        if (accepted > 0) {
            askWithPredecessor(accepted);
        } else {
            ask(cluster.voter().stand());
        }
    }

    private void askWithPredecessor(long inTerm) {
        ask(inTerm);
        predecessor.ifPresent(node -> cluster.lease().addVoteOf(node.id()));
    }

    /// Asks all active nodes for their vote: native nodes by the native message, the others in a term.
    private void ask(long inTerm) {
        term = inTerm;
        consented = false;
        cluster.lease().chooseTimes();
        int id =
                cluster.sender()
                        .commandToActive(
                                this::question,
                                PeerMessageType.STAND_FOR_COORDINATOR,
                                CoreLimits.ELECTION_COMMAND_TIMEOUT);
        if (term > 0) {
            cluster.lease().standsIn(term, id);
        }
    }

    private PeerMessage question(RemoteNode voter) {
        return term > 0 && voter.lease().isPresent()
                ? new PeerMessage.Candidacy(term, cluster.lease().asks())
                : new PeerMessage.Plain(PeerMessageType.STAND_FOR_COORDINATOR);
    }

    @Override
    void exit() {
        if (!won) {
            cluster.lease().relinquish();
            cluster.lease().releaseTerms();
        }
    }

    @Override
    Next on(Signal signal) {
        return switch (signal) {
            case Signal.CommandFinished(var finished) -> candidacyEnded(finished.ending());
            case Signal.Timeout _ -> cluster.now().hasReached(deadline) ? lead() : askStaleVoters();
            case Signal.VoteStored _ ->
                    consented || cluster.lease().isElected() ? leadIfOwnVote() : Next.stay();
            case Signal.Candidacy(var from, var id) -> rival(from, id);
            case Signal.Declaration(var from, var id) -> declared(from, id);
            case Signal.PacketReceived(var from, _, PeerMessage.NodeInformation _) -> {
                Next next = rules.standard(signal);
                if (next.isStay()) {
                    askAgain(from);
                }
                yield next;
            }
            default -> rules.standard(signal);
        };
    }

    /// Asks a voter again that may answer differently now. A native node ignores the request while it is
    /// INITIALIZING, and answers once it takes part in the election: that saves the rest of the four seconds. Another
    /// pgwatchdog node is asked again if it has no vote left in this term.
    private void askAgain(RemoteNode voter) {
        boolean canAnswerNow = voter.state() == WatchdogState.PARTICIPATING_IN_ELECTION;
        boolean outvoted = hasNoVoteLeft(voter);
        long before = askedAgain.stream().filter(voter.id()::equals).count();
        int most = voter.lease().isPresent() ? ASKED_AGAIN_MAX : 1;
        boolean again = voter.lease().isPresent() ? outvoted : canAnswerNow;
        if (again
                && before < most
                && cluster.commands().awaits(voter.id(), PeerMessageType.STAND_FOR_COORDINATOR)) {
            askedAgain.add(voter.id());
            ask(cluster.voter().stand());
        }
    }

    /// Whether the voter has no vote left for this node in this term. Only a higher term can get another one.
    private boolean hasNoVoteLeft(RemoteNode voter) {
        return voter.lease()
                .map(LeaseStanding::record)
                .filter(record ->
                        record.term() >= term
                                && record.votedFor().filter(cluster.localId()::equals).isEmpty())
                .isPresent();
    }

    private Next lead() {
        won = true;
        return Next.to(new LeaderState(rules));
    }

    /// Becomes leader, since the others agree, once this node's own vote is stored.
    private Next leadIfOwnVote() {
        consented = true;
        return term == 0 || cluster.voter().hasOwnVote(term) ? lead() : Next.stay();
    }

    private Next candidacyEnded(PendingCommands.Ending ending) {
        return switch (ending) {
            case PendingCommands.Ending.AllReplied _, PendingCommands.Ending.TimedOut _ ->
                    leadIfOwnVote();
            case PendingCommands.Ending.Rejected(var by, var error) -> {
                RemoteNode node = cluster.remote(by);
                cluster.out()
                        .info(
                                NoticeCode.ELECTION_REJECTED,
                                node.quotedName()
                                        + " votes against this node, because "
                                        + (error
                                                ? "it has a leader"
                                                : "it has a higher rank as a candidate"));
                if (error && isStale(node)) {
                    askStaleVotersAt = cluster.now().plus(STALE_VOTER_PAUSE);
                    yield Next.stay();
                }
                if (!error && cluster.isDesignated(cluster.localId())) {
                    cluster.local().refusedAsSuccessor();
                }
                yield error
                        ? Next.to(new NetworkIsolationState(rules, node.runsPgwatchdog()))
                        : Next.to(new ParticipateInElectionState(rules));
            }
        };
    }

    /// Whether a voter that refuses this node has not heard yet that the last leader has stepped down and voted for
    /// it.
    private boolean isStale(RemoteNode voter) {
        return predecessor.isPresent()
                && term > 0
                && voter.lease().filter(said -> said.record().term() < term).isPresent();
    }

    private Next askStaleVoters() {
        askStaleVotersAt = MonotonicTime.NEVER;
        askWithPredecessor(term);
        return Next.stay();
    }

    private Next rival(RemoteNode from, int id) {
        if (beats(from)) {
            cluster.sender().reject(from.id(), id);
            return Next.stay();
        }
        yieldTo(from, id);
        return Next.to(new ParticipateInElectionState(rules));
    }

    /// Gives way to a rival. In its own term this node has voted for itself: a rival in the same term learns that
    /// from this node's next announcement, and stands again.
    private void yieldTo(RemoteNode from, int id) {
        boolean sameTerm =
                term > 0
                        && from.candidacy()
                                .filter(candidacy -> candidacy.term() <= term)
                                .isPresent();
        if (!sameTerm) {
            rules.support(from, id);
        }
    }

    /// Whether this node wins against a rival: as the designated successor, else by higher priority, else by lower
    /// id. Start times do not count here. Of equal candidates those that started first also stand first
    /// ([TakeoverOrder]), and two that stand at the same moment may compute different ages for each other and refuse
    /// each other for ever (protocol v4, 21.1). Native nodes and earlier releases compare ages to the second; if
    /// these are equal, the lower id wins, but this node gives way to a native one.
    private boolean beats(RemoteNode rival) {
        if (cluster.isDesignated(rival.id())) {
            return false;
        }
        if (rival.runsPgwatchdog() && cluster.isDesignated(cluster.localId())) {
            return true;
        }
        if (cluster.priority() != rival.priority()) {
            return cluster.priority() > rival.priority();
        }
        boolean isLower = cluster.localId().compareTo(rival.id()) < 0;
        if (rival.runsPgwatchdog() && TakeoverOrder.areStartsKnown(cluster)) {
            return isLower;
        }
        int olderBy =
                cluster.now().wholeSecondsSince(cluster.local().startedAt())
                        - cluster.now().wholeSecondsSince(rival.startedAt());
        boolean sameStart = rival.runsPgwatchdog() && Math.abs(olderBy) <= 1;
        return sameStart ? isLower : olderBy > 0;
    }

    private Next declared(RemoteNode from, int id) {
        if (cluster.priority() > from.priority()) {
            cluster.sender().reject(from.id(), id);
            return Next.stay();
        }
        cluster.sender().accept(from.id(), id);
        return rules.startOver();
    }

    @Override
    MonotonicTime deadline() {
        return deadline.earlierOf(askStaleVotersAt);
    }
}
