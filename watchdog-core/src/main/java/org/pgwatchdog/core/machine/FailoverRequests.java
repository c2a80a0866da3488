package org.pgwatchdog.core.machine;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.core.cluster.ClusterState;
import org.pgwatchdog.core.cluster.FailoverConsensus;
import org.pgwatchdog.core.cluster.ForwardedRequests;
import org.pgwatchdog.core.cluster.PendingFailovers;
import org.pgwatchdog.core.cluster.RemoteNode;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.message.FailoverOperation;
import org.pgwatchdog.core.message.FailoverRequest;
import org.pgwatchdog.core.message.FailoverResult;
import org.pgwatchdog.core.message.PeerExtension;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.message.PeerMessageType;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.core.model.DatabaseEventId;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.PoolRole;
import org.pgwatchdog.core.model.WatchdogState;

/// Handles requests to change the backends (protocol v4, chapter 12). The leader decides each by quorum and votes and
/// has its bridge carry it out; the others copy its backend status.
///
/// Unlike a native leader it looks at the backend status first. A request for something that is already done or in
/// progress is answered WILL BE DONE without a vote, so that a late request does not start the failover again.
final class FailoverRequests {
    /// Time in which a leader that was frozen reads the old events in its queue. Nothing is decided about backends meanwhile.
    private static final Duration CATCH_UP = Duration.ofSeconds(2);

    private final ClusterState cluster;
    private final BackendStatusSync statusSync;
    private final FailoverDispatch dispatch;
    private MonotonicTime decidesFrom = MonotonicTime.ZERO;

    FailoverRequests(ClusterState cluster) {
        this.cluster = cluster;
        this.statusSync = new BackendStatusSync(cluster);
        this.dispatch = new FailoverDispatch(cluster, statusSync);
    }

    BackendStatusSync statusSync() {
        return statusSync;
    }

    // Requests.

    /// Handles a peer's request for a failover (`f`). Answers at once in every case, because the peer treats this
    /// node as lost after five seconds without an answer.
    void request(RemoteNode from, int id, FailoverRequest asked) {
        if (cluster.local().state() != WatchdogState.LEADER) {
            cluster.sender().error(from.id(), id);
            return;
        }
        if (asked.has(FailoverRequest.WITHDRAWN)) {
            cluster.consensus().withdraw(asked, from.id());
            answer(from, id, FailoverResult.SUCCESS);
            return;
        }
        if (!mayDecide()) {
            answer(from, id, FailoverResult.TRANSITION);
            return;
        }
        boolean interlocked = asked.has(FailoverRequest.WITHOUT_FLAGS);
        FailoverRequest request = interlocked ? InterlockedNatives.confirmed(asked) : asked;
        FailoverResult answer = decide(request, from.id(), from.quotedName());
        if (answer == FailoverResult.BUILDING_CONSENSUS) {
            cluster.out().add(new Effect.ResubmitQuarantined());
        }
        answer(from, id, interlocked ? InterlockedNatives.answer(answer) : answer);
    }

    private void answer(RemoteNode to, int id, FailoverResult result) {
        cluster.sender().reply(to.id(), id, new PeerMessage.FailoverReply(result));
    }

    /// Answers a failover request that cannot be read.
    void malformedRequest(RemoteNode from, int id) {
        if (cluster.local().state() == WatchdogState.LEADER) {
            answer(from, id, FailoverResult.INVALID_FUNCTION);
        } else {
            cluster.sender().error(from.id(), id);
        }
    }

    /// Handles a request of the local bridge: decides it as leader, or forwards it to the leader.
    void requestOfBridge(long ticket, FailoverRequest request, String reason) {
        WatchdogState state = cluster.local().state();
        if (request.has(FailoverRequest.WITHDRAWN)) {
            withdraw(ticket, request);
        } else if (state == WatchdogState.LEADER && mayDecide()) {
            FailoverResult result = decide(request, cluster.localId(), "this node: " + reason);
            cluster.out().add(new Effect.FailoverAnswered(ticket, result));
        } else if (state == WatchdogState.STANDBY && cluster.remoteLeader().isPresent()) {
            cluster.out()
                    .info(
                            NoticeCode.FAILOVER_DECIDED,
                            "asking the leader to " + request.inWords() + ": " + reason);
            forwardToLeader(ticket, request);
            if (cluster.remoteLeader().filter(RemoteNode::isInterlocked).isPresent()) {
                statusSync.watchLeader();
            }
        } else {
            cluster.out().add(new Effect.FailoverAnswered(ticket, FailoverResult.TRANSITION));
        }
    }

    /// With any other leader, the vote remains until it expires.
    private void withdraw(long ticket, FailoverRequest request) {
        boolean understood =
                cluster.remoteLeader()
                        .flatMap(RemoteNode::extension)
                        .filter(said -> said.level() >= PeerExtension.WITHDRAWALS)
                        .isPresent();
        if (understood && cluster.local().state() == WatchdogState.STANDBY) {
            forwardToLeader(ticket, request);
        } else {
            cluster.consensus().withdraw(request, cluster.localId());
            cluster.out().add(new Effect.FailoverAnswered(ticket, FailoverResult.SUCCESS));
        }
    }

    private void forwardToLeader(long ticket, FailoverRequest request) {
        cluster.forwards()
                .toLeader(
                        new ForwardedRequests.Requester.Bridge(ticket),
                        new PeerMessage.FailoverCommand(request));
    }

    /// Decides a request of an IPC client while this node leads. On PROCEED the client carries it out itself, as with
    /// native nodes.
    FailoverResult requestOfLocalClient(FailoverRequest request) {
        if (!mayDecide()) {
            return FailoverResult.TRANSITION;
        }
        var decision = cluster.consensus().decide(request, cluster.localId());
        if (decision.result() == FailoverResult.BUILDING_CONSENSUS) {
            askForMoreVotes();
        }
        note(request, "a local client", decision.why(), decision.result());
        return decision.result();
    }

    /// Whether this leader may decide requests now; if not, the requester is told to ask again. Its declaration must
    /// have ended, and the backend status must be known and reliable. A leader that was frozen first reads the old
    /// requests in its queue, because their senders may have a new leader by now.
    private boolean mayDecide() {
        boolean canDo = !cluster.config().failover().canExecute() || cluster.backends().isPresent();
        return cluster.leadsLocally()
                && canDo
                && statusSync.isSettled()
                && isStillElected()
                && !cluster.witness().holdsBack()
                && cluster.now().hasReached(decidesFrom);
    }

    /// Whether this node is sure to be the leader still. With standbys but without a lease it may have been replaced
    /// without knowing it yet.
    private boolean isStillElected() {
        return cluster.lease().permits() || !cluster.hasQuorum();
    }

    /// This node was frozen: its votes are old, and so are the requests that wait. It may have missed what its leader said about
    /// the backends, and its pool may serve a primary that has been replaced.
    void overslept() {
        statusSync.watchLeader();
        cluster.consensus().clear();
        cluster.pendingFailovers().overslept();
        decidesFrom = cluster.now().plus(CATCH_UP);
    }

    private FailoverResult decide(FailoverRequest request, NodeId voter, String who) {
        if (isBeyondBackends(request)) {
            return FailoverResult.ERROR;
        }
        PendingFailovers events = cluster.pendingFailovers();
        if (events.isUnderWay(request) || events.isSettled(request)) {
            note(
                    request,
                    who,
                    events.isUnderWay(request) ? "already in progress" : "already done",
                    FailoverResult.WILL_BE_DONE);
            return FailoverResult.WILL_BE_DONE;
        }
        FailoverConsensus.Decision decision = cluster.consensus().decide(request, voter);
        FailoverResult answer = decision.result();
        if (answer == FailoverResult.BUILDING_CONSENSUS) {
            askForMoreVotes();
        } else if (answer == FailoverResult.PROCEED) {
            answer =
                    cluster.config().failover().canExecute()
                            ? FailoverResult.WILL_BE_DONE
                            : FailoverResult.ERROR;
        }
        note(request, who, decision.why(), answer);
        if (answer == FailoverResult.WILL_BE_DONE) {
            carryOut(decision.request());
        }
        return answer;
    }

    /// Whether the request is for the failback or promotion of a backend that is not configured. The detachment of
    /// such a backend counts as done.
    private boolean isBeyondBackends(FailoverRequest request) {
        return switch (request.kind()) {
            case DEGENERATE -> false;
            case FAILBACK, PROMOTE ->
                    request.backendIds().stream()
                            .anyMatch(cluster.pendingFailovers()::isBeyondConfigured);
        };
    }

    /// Has a decided failover carried out. Backends that do not exist are left out, as on native nodes.
    private void carryOut(FailoverRequest request) {
        List<Integer> there =
                request.backendIds().stream()
                        .filter(id -> !cluster.pendingFailovers().isBeyondConfigured(id))
                        .toList();
        FailoverRequest marked =
                new FailoverRequest(
                        request.kind(), request.flags() | FailoverRequest.WATCHDOG, there);
        Optional<Duration> patience =
                cluster.pendingFailovers().mayBeInProgress(marked)
                        ? Optional.of(PendingFailovers.RESUME_PATIENCE)
                        : Optional.empty();
        dispatch.order(cluster.pendingFailovers().begin(marked), patience);
    }

    private void askForMoreVotes() {
        cluster.sender()
                .broadcast(new PeerMessage.Plain(PeerMessageType.FAILOVER_WAITING_FOR_CONSENSUS));
    }

    private void note(FailoverRequest request, String who, String why, FailoverResult answer) {
        cluster.out()
                .info(
                        NoticeCode.FAILOVER_DECIDED,
                        "failover request to "
                                + request.inWords()
                                + ", from "
                                + who
                                + ": "
                                + inWords(answer)
                                + " ("
                                + why
                                + ")");
    }

    private static String inWords(FailoverResult answer) {
        return switch (answer) {
            case PROCEED, WILL_BE_DONE -> "accepted";
            case BUILDING_CONSENSUS -> "waiting for more votes";
            case CONSENSUS_MAY_FAIL -> "waiting for the votes of other nodes";
            default -> "rejected";
        };
    }

    // Carrying out.

    /// The bridge begins a failover.
    void started(DatabaseEventId id) {
        dispatch.started(id);
    }

    void tick() {
        if (statusSync.tick()) {
            resume();
        }
        statusSync.serveDeferred();
        cluster.consensus().takeReviewed().ifPresent(this::carryOutReviewed);
        dispatch.tick();
        if (cluster.witness().isOn()) {
            cluster.witness().statusShared(statusSync.isSameEverywhere());
        }
        cluster.permits().tick(statusSync.isGathered(), statusSync.isCertain());
    }

    /// If this leader cannot decide now, the voters repeat their requests.
    private void carryOutReviewed(FailoverConsensus.Decision decision) {
        FailoverRequest request = decision.request();
        PendingFailovers events = cluster.pendingFailovers();
        if (mayDecide()
                && cluster.hasQuorum()
                && !events.isUnderWay(request)
                && !events.isSettled(request)) {
            note(request, "the voters", decision.why(), FailoverResult.WILL_BE_DONE);
            carryOut(request);
        }
    }

    /// Tells a new standby which failovers are in progress, because it may be the next leader.
    void welcome(RemoteNode standby) {
        statusSync.askStandby(standby);
        dispatch.tellBegun(standby);
    }

    /// The bridge has ended a failover: the backend status changes, and all nodes are told to read it. If this node
    /// has stopped leading or was frozen while others led, the failover only counts as ended. The cluster's backend
    /// status stays, and the bridge gets it again.
    void ended(DatabaseEventId id, Optional<BackendStatuses> result, String detail) {
        boolean ours = cluster.pendingFailovers().find(id).isPresent();
        cluster.pendingFailovers().ended(id);
        if (ours) {
            result.ifPresent(statusSync::writeResult);
            cluster.out().info(NoticeCode.FAILOVER_ENDED, "event " + id + " ended: " + detail);
            statusSync.announce();
            dispatch.next();
        } else if (result.isPresent() && cluster.role() != PoolRole.ALONE) {
            cluster.backends()
                    .filter(known -> !result.get().equals(known))
                    .ifPresent(known -> cluster.out().add(new Effect.SyncBackends(known)));
        }
    }

    /// Finishes the failover that the last leader began, under its old id, if this node leads with a quorum.
    void resume() {
        Optional<PendingFailovers.Unfinished> found = cluster.pendingFailovers().unfinished();
        if (found.isEmpty() || !mayFinish()) {
            return;
        }
        FailoverOperation operation = found.get().operation();
        cluster.pendingFailovers().forgetUnfinished(operation.id());
        if (cluster.pendingFailovers().isUnderWay(operation.request())) {
            // The same was decided again before this node heard of it: once is enough.
            return;
        }
        cluster.pendingFailovers().begin(operation);
        Duration patience =
                isStillThere(found.get())
                        ? PendingFailovers.RESUME_PATIENCE_ALIVE
                        : PendingFailovers.RESUME_PATIENCE;
        cluster.out()
                .warn(
                        NoticeCode.FAILOVER_RESUMED,
                        "event "
                                + operation.id()
                                + " was started by node "
                                + found.get().begunBy()
                                + " but not completed; finishing it: "
                                + operation.request().inWords());
        dispatch.order(operation, Optional.of(patience));
    }

    /// Whether this leader may finish a failover. Only a majority can tell whether it has ended meanwhile, so a
    /// leader without quorum does not finish it, whatever else its settings allow. It waits until the same is
    /// requested again.
    private boolean mayFinish() {
        return cluster.config().failover().canExecute()
                && cluster.hasQuorum()
                && !statusSync.isAsking();
    }

    /// Whether the process that carried it out still runs. One that was started again no longer does it.
    private boolean isStillThere(PendingFailovers.Unfinished found) {
        return cluster.findRemote(found.begunBy().value())
                .filter(RemoteNode::isActive)
                .filter(node -> !found.since().isBefore(node.startedAt()))
                .isPresent();
    }

    // Following.

    /// Handles the message that a failover begins. It comes from the leader, or from a new standby that tells this
    /// new leader what the last one began. Nodes that use status versions report it there ([BackendStatusSync]).
    void startHeard(RemoteNode from, Optional<FailoverOperation> operation) {
        if (cluster.pendingFailovers().exchangesVersionsWith(from)) {
            return;
        }
        if (cluster.isLeader(from.id())) {
            cluster.pendingFailovers().rememberUnfinished(from.id(), operation);
            if (!from.runsPgwatchdog()) {
                statusSync.nativeLeaderBegins();
            }
        } else if (cluster.leadsLocally() && operation.isPresent()) {
            learnFromStandby(from, operation.get());
        }
    }

    private void learnFromStandby(RemoteNode from, FailoverOperation operation) {
        if (cluster.pendingFailovers().find(operation.id()).isPresent()) {
            welcome(from);
            return;
        }
        if (!cluster.pendingFailovers().isPast(operation.id())
                && cluster.pendingFailovers().unfinished().isEmpty()) {
            cluster.pendingFailovers()
                    .rememberUnfinished(operation.id().leader(), Optional.of(operation));
            resume();
        }
    }

    void endHeard(RemoteNode from) {
        if (cluster.isLeader(from.id())
                && !cluster.pendingFailovers().exchangesVersionsWith(from)) {
            cluster.pendingFailovers().unfinishedEnded();
        }
        statusSync.leaderEnded();
    }

    // Leadership.

    /// This node leads now. If there is a quorum, the backends in quarantine are voted on again.
    void leads() {
        statusSync.lead();
        cluster.role(PoolRole.LEADER);
        restoreAndResume(cluster.hasQuorum());
    }

    void quorumIs(boolean present) {
        if (present) {
            statusSync.lead();
        }
        restoreAndResume(present);
    }

    private void restoreAndResume(boolean hasQuorum) {
        if (hasQuorum) {
            cluster.out().add(new Effect.RestoreQuarantined());
        }
        resume();
    }

    /// The leader has accepted this node. Tells it what an earlier leader left unfinished. That is the new leader's
    /// task from now on; if it carries it out, it announces it again.
    void follows(RemoteNode leader) {
        cluster.role(PoolRole.FOLLOWER);
        Optional<PendingFailovers.Unfinished> left = cluster.pendingFailovers().unfinished();
        boolean asksItself = cluster.pendingFailovers().exchangesVersionsWith(leader);
        if (left.isPresent() && leader.runsPgwatchdog() && !asksItself) {
            FailoverOperation operation = left.get().operation();
            cluster.sender().send(leader.id(), FailoverDispatch.startFor(leader, operation));
            cluster.pendingFailovers().forgetUnfinished(operation.id());
        }
        statusSync.ask(true);
    }

    void alone() {
        cluster.pendingFailovers().stopFollowing();
        dispatch.drop();
        cluster.pendingFailovers().stepDown();
        cluster.consensus().clear();
        statusSync.stopFollowing();
        cluster.role(PoolRole.ALONE);
    }
}
