package org.pgwatchdog.core.machine;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.cluster.ClusterState;
import org.pgwatchdog.core.cluster.RemoteNode;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.message.BookMark;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.message.PeerMessageType;
import org.pgwatchdog.core.model.BackendState;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.PoolRole;

/// Keeps the cluster's status of the backends: the leader alone writes it, the others copy it (protocol v4, 7.4 and
/// 12.6).
///
/// A follower copies it when it joins and whenever the leader announces a change, as native nodes do. It also asks
/// with each idle timer, because an announcement may be lost with its connection.
///
/// A node that has just started knows only what its own pool has stored, which may be old. If it becomes leader, it
/// first asks the standbys that know the cluster's status, for two seconds. A native leader imposes its stale file on
/// all nodes.
///
/// Nodes with leases add a version to each status: the term of the leader that wrote it, a number, and the failover
/// that was in progress ([BookMark]). A new leader decides nothing before a majority has told it what it knows. The
/// newest version counts.
final class BackendStatusSync {
    private static final long NEVER = -1;

    /// How long a leader that knows only its own pool's backend status waits for a standby that knows the cluster's.
    /// Also the interval at which unanswered messages about the backend status are repeated.
    private static final Duration BACKEND_STATUS_PATIENCE = Duration.ofSeconds(2);

    /// How long a follower polls the backend status of a leader of 3.5 or 3.6 after that leader has begun a failover.
    /// Long enough for its commands and the search for a primary.
    private static final Duration INTERLOCKED_WATCH = Duration.ofSeconds(60);

    /// How long a follower waits for a native leader to report the end of a failover, before it reads that leader's
    /// backend status anyway: the report may have been lost.
    private static final Duration NATIVE_FAILOVER_MAX = Duration.ofSeconds(60);

    private final ClusterState cluster;
    private OptionalInt question = OptionalInt.empty();
    private boolean syncInAnyCase;
    private boolean isClusterStatus;

    /// Whether too many nodes had forgotten the backend status when this leader asked for it.
    private boolean forgotten;

    /// The term in which a majority has told this leader what it knows; [#NEVER] before that.
    private long gatheredIn = NEVER;

    private MonotonicTime ownCountsFrom = MonotonicTime.ZERO;
    private MonotonicTime askAgainFrom = MonotonicTime.ZERO;
    private MonotonicTime sendAgainFrom = MonotonicTime.ZERO;
    private MonotonicTime watchedUntil = MonotonicTime.ZERO;

    /// Until then the backend status of a native leader may show a failover that has not ended.
    private MonotonicTime halfWrittenUntil = MonotonicTime.ZERO;

    private final InterlockedNatives interlocked;
    private final CrossedReports crossing = new CrossedReports();

    /// The latest question of each built-in watchdog that this leader has yet to answer.
    private final TreeMap<NodeId, Integer> deferred = new TreeMap<>();

    /// The standbys that have told this new leader what they know. A standby that follows this leader listens to no
    /// other, so its answer is its latest knowledge of earlier ones.
    private final StatusAcks inquiry;

    /// The standbys that have this leader's latest backend status.
    private final StatusAcks readers;

    /// The version of the backend status that this node knows; null if it has none.
    private @Nullable BookMark version;

    BackendStatusSync(ClusterState cluster) {
        this.cluster = cluster;
        this.interlocked = new InterlockedNatives(cluster);
        this.inquiry = new StatusAcks(cluster);
        this.readers = new StatusAcks(cluster);
    }

    // All nodes.

    /// Answers a peer that asks for the backend status (`d`), in every state: with the cluster's status, or on a
    /// leader perhaps with that of its own pool; with ERROR while neither is known. A built-in watchdog that is starting would
    /// ignore the ERROR and wait for 8 s, so a leader that is still gathering the status answers it afterwards.
    void serve(RemoteNode from, int id) {
        if (cluster.leadsLocally() && !isSettled() && !from.runsPgwatchdog()) {
            deferred.put(from.id(), id);
            return;
        }
        boolean counts = cluster.leadsLocally() ? isSettled() : isClusterStatus;
        Optional<BackendStatuses> known = cluster.backends().filter(_ -> counts);
        if (known.isEmpty()) {
            cluster.sender().error(from.id(), id);
            return;
        }
        cluster.sender().reply(from.id(), id, statusFor(from, known.get()));
        if (cluster.leadsLocally()) {
            readers.asked(from.id(), id);
        }
    }

    /// Answers the deferred questions if that is possible now.
    void serveDeferred() {
        if (deferred.isEmpty() || !cluster.leadsLocally() || !isSettled()) {
            return;
        }
        for (RemoteNode node : cluster.activeRemotes()) {
            Integer id = deferred.get(node.id());
            if (id != null) {
                serve(node, id);
            }
        }
        deferred.clear();
    }

    private PeerMessage statusFor(RemoteNode node, BackendStatuses known) {
        Optional<BookMark> sentVersion =
                Optional.ofNullable(version)
                        .filter(_ -> cluster.pendingFailovers().exchangesVersionsWith(node))
                        .map(own -> own.with(cluster.pendingFailovers().open()));
        BackendStatuses status = node.runsPgwatchdog() ? known : forNative(known);
        return new PeerMessage.BackendStatusData(status, cluster.config().nodeName(), sentVersion);
    }

    /// Replaces "no primary looked for yet" by "no primary" for native nodes. Most of them would take the former over
    /// and have no primary until the next change of the backends (native `sync_backend_from_watchdog`). With the
    /// latter they keep their primary while it is up, and one that starts looks for it itself.
    private static BackendStatuses forNative(BackendStatuses known) {
        return known.primaryNodeId() == BackendStatuses.PRIMARY_UNDETERMINED
                ? new BackendStatuses(known.states(), BackendStatuses.PRIMARY_NONE)
                : known;
    }

    /// Handles the bridge's report about the backends.
    void reported(BackendStatuses statuses, List<Integer> quarantined) {
        cluster.quarantined(quarantined);
        if (crossing.admits(statuses)) {
            accept(statuses);
        }
    }

    private void accept(BackendStatuses statuses) {
        boolean leads = cluster.leadsLocally();
        boolean news = !cluster.backends().equals(Optional.of(statuses));
        if (news && (leads || cluster.backends().isEmpty())) {
            cluster.backends(statuses);
            if (leads && isSettled()) {
                announce();
            }
        }
    }

    // The leader.

    /// Asks the standbys for the cluster's backend status, because this node now leads or has got its quorum.
    void lead() {
        if (isClusterStatus && !asksMajority()) {
            return;
        }
        gatheredIn = NEVER;
        inquiry.clear();
        boolean somebodyMayKnow =
                cluster.activeRemotes().stream().anyMatch(RemoteNode::runsPgwatchdog);
        ownCountsFrom =
                somebodyMayKnow ? cluster.now().plus(BACKEND_STATUS_PATIENCE) : cluster.now();
        cluster.standbys().forEach(standby -> askStandby(cluster.remote(standby)));
    }

    /// Asks a standby that may know the cluster's backend status.
    void askStandby(RemoteNode standby) {
        if (standby.runsPgwatchdog() && (isAsking() || !isClusterStatus)) {
            int id = cluster.sender().send(standby.id(), new PeerMessage.GetBackendStatus());
            inquiry.asked(standby.id(), id);
            askAgainFrom = cluster.now().plus(BACKEND_STATUS_PATIENCE);
        }
    }

    /// Whether a new leader has to ask a majority. Without leases there are no terms to compare, and without a bridge
    /// there is nothing to decide.
    private boolean asksMajority() {
        return cluster.lease().isOn() && cluster.config().failover().canExecute();
    }

    /// Whether this leader has a quorum with leases, but no majority has told it yet what it knows.
    boolean isAsking() {
        return cluster.hasQuorum() && awaitsMajority();
    }

    private boolean awaitsMajority() {
        return asksMajority() && cluster.lease().electedTerm() > gatheredIn;
    }

    /// Whether permits may rest on the known backend status. The votes give a new leader its lease before the voters have
    /// joined it and form a quorum. In between, its status may still name a primary that has been replaced.
    boolean isGathered() {
        return isSettled() && !(awaitsMajority() && cluster.lease().permits());
    }

    /// Whether the known backend status is reliable enough for decisions.
    boolean isSettled() {
        return !isAsking() && (isClusterStatus || cluster.now().hasReached(ownCountsFrom));
    }

    /// Whether this leader has learned from a majority which primary was the last, and no failover was left unfinished.
    boolean isCertain() {
        return isGathered() && !forgotten && cluster.pendingFailovers().unfinished().isEmpty();
    }

    /// Makes the leader's own backend status that of the cluster, once there is a quorum and nobody has a newer one.
    ///
    /// @return true if a majority has just told this leader all it knows
    boolean tick() {
        if (!cluster.leadsLocally()) {
            watch();
            return false;
        }
        crossing.overdue(cluster.now()).ifPresent(this::accept);
        if (!cluster.hasQuorum()) {
            return false;
        }
        boolean asking = isAsking();
        if (asking && gatheredIn != NEVER) {
            // This leader was paused for so long that it had to be elected again: others may have
            // led meanwhile.
            lead();
        }
        if (asking && !isLatest()) {
            askSilent();
            return false;
        }
        if (asking || (!isClusterStatus && cluster.now().hasReached(ownCountsFrom))) {
            forgotten = !inquiry.isRemembered(version != null) || mayBeOutdated();
            if (asking && mayBeOutdated()) {
                cluster.pendingFailovers().dropUnfinished();
            }
            gatheredIn = cluster.lease().electedTerm();
            settle();
            if (cluster.backends().isPresent()) {
                announce();
            }
        }
        return asking;
    }

    /// Asks again, because questions and answers may be lost with a connection.
    private void askSilent() {
        if (cluster.now().hasReached(askAgainFrom)) {
            inquiry.silent().forEach(standby -> askStandby(cluster.remote(standby)));
        }
    }

    /// Whether a majority knows of no newer version, and this leader's next version will be newer than all known
    /// ones. Nodes that have just started know nothing: if they are needed for the majority, the others get time to
    /// answer.
    private boolean isLatest() {
        boolean enough =
                inquiry.isRemembered(version != null)
                        || inquiry.isComplete()
                        || cluster.now().hasReached(ownCountsFrom);
        return enough
                && inquiry.isEnough(ownCountsFrom)
                && cluster.lease().permits()
                && !cluster.witness().holdsBack()
                && (version == null || cluster.lease().electedTerm() >= version.term());
    }

    /// Whether newer versions than the newest known one may be lost: other leaders may have written them, and too
    /// many nodes have forgotten what they knew.
    private boolean mayBeOutdated() {
        return version != null
                && cluster.lease().electedTerm() > version.term() + 1
                && !inquiry.isRemembered(true);
    }

    private void settle() {
        isClusterStatus = true;
        if (!asksMajority()) {
            inquiry.clear();
        }
    }

    /// Stores what a failover has led to. Its primary was found by asking the databases, whatever the nodes had forgotten.
    void writeResult(BackendStatuses statuses) {
        forgotten &= statuses.primaryNodeId() < 0;
        crossing.forget();
        write(statuses);
    }

    /// Stores a new backend status of the cluster.
    void write(BackendStatuses statuses) {
        cluster.backends(statuses);
        cluster.pendingFailovers().forgetDone();
        settle();
    }

    /// Begins a new version, because the backend status has changed or a failover begins or ends. Sends it to the
    /// standbys that use versions.
    void publish() {
        long term = cluster.lease().electedTerm();
        if (term == 0 || (version != null && version.term() > term)) {
            return;
        }
        long number = version == null || version.term() < term ? 1 : version.number() + 1;
        version = new BookMark(term, number, cluster.localId(), Optional.empty());
        readers.clear();
        sendToSilent();
    }

    private void sendToSilent() {
        sendAgainFrom = cluster.now().plus(BACKEND_STATUS_PATIENCE);
        Optional<BackendStatuses> known = cluster.backends();
        for (NodeId standby : readers.silent()) {
            RemoteNode node = cluster.remote(standby);
            if (known.isPresent() && cluster.pendingFailovers().exchangesVersionsWith(node)) {
                int id = cluster.sender().send(standby, statusFor(node, known.get()));
                readers.asked(standby, id);
            }
        }
    }

    /// Whether a majority has this leader's latest version, or all nodes that use versions. Sends it again to those
    /// that do not answer.
    boolean isShared() {
        boolean shared = readers.isEnough(MonotonicTime.ZERO);
        if (!shared && cluster.now().hasReached(sendAgainFrom)) {
            sendToSilent();
        }
        return shared;
    }

    /// Whether this leader has learned what its standbys know, and they have all that it knows.
    boolean isSameEverywhere() {
        return cluster.leadsLocally()
                && (!asksMajority()
                        || (isSettled()
                                && readers.silent().stream()
                                        .noneMatch(cluster.electorate()::votes)));
    }

    /// Begins a new version, and tells all nodes to read the backend status.
    void announce() {
        publish();
        cluster.sender().broadcast(new PeerMessage.Plain(PeerMessageType.FAILOVER_END));
        cluster.backends().ifPresent(interlocked::order);
    }

    // Followers.

    /// Asks the leader for its backend status.
    ///
    /// @param evenIfUnchanged whether the bridge is to get the answer even if nothing has changed
    void ask(boolean evenIfUnchanged) {
        syncInAnyCase |= evenIfUnchanged;
        if (!cluster.now().hasReached(halfWrittenUntil)) {
            return;
        }
        cluster.remoteLeader()
                .ifPresent(leader ->
                        question =
                                OptionalInt.of(
                                        cluster.sender()
                                                .send(
                                                        leader.id(),
                                                        new PeerMessage.GetBackendStatus())));
    }

    /// Does not ask a native leader for its status while its failover is in progress. It marks the backend as down
    /// before the failover command has run, so a node that copied this and then became leader would treat the
    /// failover as done.
    void nativeLeaderBegins() {
        halfWrittenUntil = cluster.now().plus(NATIVE_FAILOVER_MAX);
    }

    /// Whether the answer to an earlier question may show a backend as down whose failover command has not run yet. A new
    /// primary is named only after that command. Other answers must count, because a native leader also announces the
    /// start of a redundant request, and never announces its end (protocol v4, 12.6).
    private boolean mayBeHalfWritten(BackendStatuses heard) {
        if (cluster.now().hasReached(halfWrittenUntil)) {
            return false;
        }
        List<Integer> down = downIn(heard);
        List<Integer> knownDown =
                cluster.backends().map(BackendStatusSync::downIn).orElse(List.of());
        int primary = heard.primaryNodeId();
        boolean hasNewPrimary =
                primary >= 0 && primary != cluster.primary() && !down.contains(primary);
        return !hasNewPrimary && !knownDown.containsAll(down);
    }

    private static List<Integer> downIn(BackendStatuses status) {
        return IntStream.range(0, status.states().size())
                .filter(backend -> status.states().get(backend) == BackendState.DOWN)
                .boxed()
                .toList();
    }

    /// The leader has ended a failover.
    void leaderEnded() {
        halfWrittenUntil = MonotonicTime.ZERO;
        ask(true);
    }

    /// Handles a message about the backends from a native node of 3.5 or 3.6.
    void heardInterlocked(RemoteNode from, int id, PeerMessageType type) {
        if (interlocked.heard(from, id, type)) {
            watchLeader();
        }
    }

    /// Reads the leader's backend status often from now on, because a leader of 3.5 or 3.6 does not report the end of a
    /// failover.
    void watchLeader() {
        watchedUntil = cluster.now().plus(INTERLOCKED_WATCH);
    }

    private void watch() {
        if (!cluster.now().hasReached(watchedUntil)
                && cluster.role() == PoolRole.FOLLOWER
                && cluster.now().hasReached(askAgainFrom)) {
            askAgainFrom = cluster.now().plus(BACKEND_STATUS_PATIENCE);
            ask(false);
        }
    }

    /// Handles a backend status that the leader sends. One without a version counts only as the answer to the latest
    /// question: an older answer from the other connection may be outdated.
    void heard(RemoteNode from, int id, PeerMessage.BackendStatusData said) {
        if (cluster.leadsLocally()) {
            learnFromStandby(from, id, said);
            return;
        }
        boolean expected = question.isPresent() && question.getAsInt() == id;
        boolean counts = said.mark().isPresent() ? !isStale(said.mark().get()) : expected;
        if (!counts || !cluster.isLeader(from.id()) || cluster.role() != PoolRole.FOLLOWER) {
            return;
        }
        question = expected ? OptionalInt.empty() : question;
        if (said.mark().isPresent()) {
            adoptVersion(said.mark().get());
            cluster.sender().accept(from.id(), id);
        }
        // With a record, a primary that only this node remembers would keep it from voting on the
        // recorded one.
        boolean isComplete =
                said.mark().isPresent() && cluster.config().failover().promotesByRecord();
        BackendStatuses status =
                configured(isComplete ? said.statuses() : withKnownPrimary(said.statuses()));
        if (mayBeHalfWritten(status)) {
            return;
        }
        boolean due = syncInAnyCase || !cluster.backends().equals(Optional.of(status));
        syncInAnyCase = false;
        if (due) {
            warnOfUnknown(said.statuses());
            take(status);
        }
        if (!from.runsPgwatchdog() && cluster.now().hasReached(halfWrittenUntil)) {
            cluster.guard().heardNativeStatus(said.statuses());
        }
    }

    /// Keeps the known primary if the leader names none, as long as it is not down. A native leader names none while
    /// its primary is in quarantine or not looked for yet (protocol v4, 12.6; native `sync_backend_from_watchdog`).
    private BackendStatuses withKnownPrimary(BackendStatuses heard) {
        int known = cluster.primary();
        boolean keep =
                heard.primaryNodeId() < 0
                        && known >= 0
                        && known < heard.states().size()
                        && heard.states().get(known) != BackendState.DOWN;
        return keep ? new BackendStatuses(heard.states(), known) : heard;
    }

    private boolean isStale(BookMark said) {
        return version != null
                && cluster.rules().isNews(version, said)
                && !isOfAnotherCluster(version, said);
    }

    /// A host of another site can have followed the leader of a second forced group, whose terms may be higher. In one cluster, a node that
    /// has no vote now has written only earlier versions than a leader of the present members.
    private boolean isOfAnotherCluster(BookMark known, BookMark said) {
        return !cluster.electorate().votes(known.writer())
                && cluster.electorate().votes(said.writer())
                && Event.MembersChanged.generationOf(said.term())
                        == cluster.electorate().generation();
    }

    private void adoptVersion(BookMark said) {
        version = said;
        cluster.pendingFailovers().heardVersion(said);
    }

    /// Handles a backend status that a standby sends to this new leader, which may know only its own pool's status or
    /// an old one.
    private void learnFromStandby(RemoteNode from, int id, PeerMessage.BackendStatusData said) {
        if (!inquiry.answered(from.id(), id)) {
            return;
        }
        Optional<BookMark> reported = said.mark();
        boolean isNewer =
                reported.isPresent()
                        ? version == null || cluster.rules().isNews(reported.get(), version)
                        : !isClusterStatus;
        if (isNewer) {
            reported.ifPresent(this::adoptVersion);
            warnOfUnknown(said.statuses());
            BackendStatuses newer = configured(said.statuses());
            if (!cluster.backends().equals(Optional.of(newer))) {
                crossing.await(newer, cluster.now());
            }
            take(newer);
            if (!isAsking()) {
                announce();
            }
        } else if (reported.isPresent()
                && reported.get().begun().isEmpty()
                && !isStale(reported.get())) {
            // The same version, and the standby knows that the failover of that time has ended.
            cluster.pendingFailovers().unfinishedEnded();
        }
    }

    /// Handles a standby's answer that it knows nothing, or that it has got this leader's status.
    ///
    /// @return false if it is neither
    boolean answered(RemoteNode from, int id, PeerMessageType type) {
        return switch (type) {
            case ERROR -> inquiry.knowsNothing(from.id(), id);
            case ACCEPT -> readers.answered(from.id(), id);
            default -> false;
        };
    }

    /// The status of the backends that this node's configuration has. While backends are added or removed, the other
    /// nodes may have more of them; a failover of the common ones must reach this node's pool all the same.
    private BackendStatuses configured(BackendStatuses heard) {
        int known = cluster.backendLimit();
        if (known == 0 || heard.states().size() <= known) {
            return heard;
        }
        return new BackendStatuses(
                heard.states().subList(0, known),
                heard.primaryNodeId() < known
                        ? heard.primaryNodeId()
                        : BackendStatuses.PRIMARY_NONE);
    }

    private void warnOfUnknown(BackendStatuses heard) {
        int known = cluster.backendLimit();
        if (known != 0 && heard.states().size() > known) {
            cluster.out()
                    .warn(
                            NoticeCode.BACKENDS_SYNCED,
                            "the cluster has "
                                    + heard.states().size()
                                    + " backends, but this node's configuration has only "
                                    + known
                                    + "; the others are ignored. Make backend_hostnameN the same on"
                                    + " all nodes");
        }
    }

    private void take(BackendStatuses statuses) {
        write(statuses);
        cluster.out()
                .info(
                        NoticeCode.BACKENDS_SYNCED,
                        "backend status of the cluster: "
                                + statuses.states()
                                + ", primary "
                                + statuses.primaryNodeId());
        cluster.out().add(new Effect.SyncBackends(statuses));
    }

    /// Forgets all questions, because this node follows and leads nobody now: answers that still come must not count.
    void stopFollowing() {
        question = OptionalInt.empty();
        syncInAnyCase = false;
        watchedUntil = MonotonicTime.ZERO;
        halfWrittenUntil = MonotonicTime.ZERO;
        interlocked.forget();
        deferred.clear();
        crossing.forget();
        gatheredIn = NEVER;
        inquiry.clear();
        readers.clear();
    }
}
