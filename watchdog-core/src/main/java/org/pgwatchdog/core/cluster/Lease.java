package org.pgwatchdog.core.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.message.LeaseStanding;
import org.pgwatchdog.core.model.ClusterSnapshot.VipPhase;
import org.pgwatchdog.core.model.Durations;
import org.pgwatchdog.core.model.MembershipStatus;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.VoteRecord;
import org.pgwatchdog.core.model.WatchdogConfig;
import org.pgwatchdog.core.model.WatchdogState;

/// The leader lease of the local node: the term it claims, and how long it may hold the VIP (safety rules S1 and S6).
/// Each beacon asks the standbys for a promise to support no other leader. Once a majority of the members, the local
/// node included, has promised, the lease lasts for its full length from the sending of that beacon.
///
/// Native nodes answer beacons, too, but promise nothing. Their answers count as promises all the same.
public final class Lease {
    /// A leader that has a quorum gets its lease within one beacon. If it has none after this time, it says why.
    private static final Duration MISSING_PATIENCE = Duration.ofSeconds(10);

    private final ClusterState cluster;
    private final LeaseQuestions questions = new LeaseQuestions();
    private final TreeSet<NodeId> voters = new TreeSet<>();
    private long term;
    private long highestClaim;
    private long released;
    private long electedTerm;
    private MonotonicTime ends = MonotonicTime.ZERO;
    private MonotonicTime nextBeacon = MonotonicTime.ZERO;
    private MonotonicTime told = MonotonicTime.ZERO;
    private boolean held;

    /// When to say why the local leader has a quorum, but no lease; zero if that is not so, never once it is said.
    private MonotonicTime explainMissingAt = MonotonicTime.ZERO;

    /// Whether all active nodes run pgwatchdog, so that the shorter times apply.
    private boolean amongPgwatchdogs;

    /// True while the local node does not lead, and once a leader has given up its claim and is about to step down.
    private boolean resigned = true;

    /// True while the other nodes are asked to wait for the next process of this node.
    private boolean restarts;

    Lease(ClusterState cluster) {
        this.cluster = cluster;
    }

    /// @param inherits whether the last run led and has left the VIP on this host
    void start(VoteRecord remembered, boolean inherits) {
        // An earlier run claimed no term without voting for itself in it. Unless it has left the
        // VIP here, it holds nothing any more.
        highestClaim = remembered.term();
        released = inherits ? Math.max(0, highestClaim - 1) : highestClaim;
    }

    /// Notices a peer that is still bound by a promise to an earlier run of this node, whose stored votes are lost.
    /// That run holds nothing any more, so its term can be released. The vote of a leader that hands over to this
    /// node is not such a promise.
    public void noticeOldPromise(LeaseStanding said) {
        VoteRecord record = said.record();
        boolean ours = record.promisedTo().filter(cluster.localId()::equals).isPresent();
        if (ours && term == 0 && said.grants() != record.term()) {
            highestClaim = Math.max(highestClaim, record.term());
        }
    }

    // The claim.

    /// Chooses the times of a candidacy by who is there. Comes before the votes are asked for: this node must not rely
    /// on more than it has asked for.
    public void chooseTimes() {
        amongPgwatchdogs = cluster.isAmongPgwatchdogs();
    }

    /// Begins a candidacy.
    ///
    /// @param id the id of the packets that ask for votes
    public void standsIn(long newTerm, int id) {
        claim(newTerm);
        ask(id);
    }

    /// Counts the vote of the leader that steps down for this node. It was given in this term without being asked
    /// for.
    public void addVoteOf(NodeId voter) {
        voters.add(voter);
        recount();
    }

    /// Begins leadership. A leader that did not stand in an election claims a term now.
    public void begin() {
        if (isOn() && term == 0) {
            claim(cluster.voter().stand());
        }
        resigned = false;
        nextBeacon = MonotonicTime.NEVER;
        recount();
        if (questions.anyLongerThan(length())) {
            // A pause has ended during the candidacy. The first beacon replaces the long promises.
            shorten();
        }
    }

    private void claim(long newTerm) {
        term = newTerm;
        highestClaim = Math.max(highestClaim, newTerm);
        electedTerm = 0;
        voters.clear();
    }

    /// Ends the claim: the local node neither leads nor stands any more. [#releaseTerms] releases the term once the VIP
    /// is gone.
    public void relinquish() {
        if (cluster.rules().isHeld(cluster.now(), ends)) {
            cluster.voter().bindToSelf(ends);
        }
        term = 0;
        electedTerm = 0;
        resigned = true;
        restarts = false;
        ends = MonotonicTime.ZERO;
        told = MonotonicTime.ZERO;
        held = false;
        explainMissingAt = MonotonicTime.ZERO;
        voters.clear();
        questions.clear();
        cluster.witness().leaseCut(ends);
        nextBeacon = MonotonicTime.NEVER;
    }

    /// Ends the claim in favour of a prepared successor. The VIP stays here until the successor has it.
    public void relinquishTo(NodeId successor) {
        cluster.escalation().keepFor(successor, cluster.rules().keptUntil(cluster.now(), ends));
        relinquish();
        cluster.voter().keepFor(successor);
    }

    /// Releases the terms of ended claims, once the VIP is gone from this host.
    ///
    /// @return true if there was anything to release
    public boolean releaseTerms() {
        boolean over = term == 0 && highestClaim > released;
        if (!over || cluster.escalation().phase() != VipPhase.IDLE) {
            return false;
        }
        released = highestClaim;
        cluster.voter().freeFrom(cluster.localId());
        return true;
    }

    // What the local node reports about it.

    public boolean isOn() {
        return cluster.config().lease().isPresent();
    }

    /// The term in which a majority elected the local node, 0 if none did.
    public long electedTerm() {
        return electedTerm;
    }

    public long term() {
        return term;
    }

    public boolean isElected() {
        return electedTerm > 0 && electedTerm == term;
    }

    public long released() {
        return released;
    }

    /// The length of the promises to ask for: that of the lease, plus the time until the kernel has dropped the VIP
    /// if it may stay on this host after the process is killed.
    public Duration asks() {
        if (!isOn() || !lingers()) {
            return length();
        }
        Duration linger = times().linger();
        return Duration.ofMillis(length().plus(linger).toMillis());
    }

    /// Whether the VIP may stay on this host for a while without this process.
    public boolean lingers() {
        return cluster.local().addressMayLinger() || isAmidRestart();
    }

    /// Whether this process is about to be restarted, or has been and has not raised the VIP again.
    private boolean isAmidRestart() {
        return restarts || cluster.escalation().isUnguarded();
    }

    /// The length of the lease; longer while the cluster is paused, and during a restart of the leader's process.
    Duration length() {
        if (!isOn()) {
            return Duration.ZERO;
        }
        // In whole milliseconds, as in the packet.
        Duration length = Duration.ofMillis(times().length().toMillis());
        if (cluster.pause().paused()) {
            return CoreLimits.PAUSE_PROMISE;
        }
        return isAmidRestart() ? Durations.longer(length, CoreLimits.RESTART_PROMISE) : length;
    }

    WatchdogConfig.Lease times() {
        WatchdogConfig.Lease times = cluster.config().lease().orElseThrow();
        return amongPgwatchdogs ? times.shortest() : times;
    }

    /// Switches to longer times when the first native node has come, and back when the last one has gone.
    private void adapt() {
        if (amongPgwatchdogs == cluster.isAmongPgwatchdogs()) {
            return;
        }
        amongPgwatchdogs = !amongPgwatchdogs;
        if (amongPgwatchdogs && !cluster.pause().paused()) {
            shorten();
        } else {
            askSoon();
        }
    }

    /// Whether the lease permits to hold the VIP; always true without leases.
    public boolean permits() {
        return !isOn() || held;
    }

    /// When the lease ends, if it is held.
    MonotonicTime ends() {
        return ends;
    }

    /// The end of a permit that is counted from this time. A pause lengthens the lease, but no permit. A failover would have to wait
    /// minutes for such a permit, and a leader that is elected after the pause would not know of it.
    MonotonicTime endOfPermitFrom(MonotonicTime from) {
        return cluster.pause().paused() ? ends.earlierOf(from.plus(times().length())) : ends;
    }

    /// The end of the permit for the leader's own host. Each beacon renews it while the lease lasts, even if no node answers.
    MonotonicTime endOfOwnPermit() {
        return endOfPermitFrom(questions.lastAsked().orElse(cluster.now()));
    }

    /// How long the VIP may be held; empty if no lease is held.
    public Optional<Duration> remaining(MonotonicTime now) {
        return held && cluster.rules().isHeld(now, ends)
                ? Optional.of(ends.since(now))
                : Optional.empty();
    }

    // Asking and counting.

    /// Records that promises or votes were asked for with this id.
    public void ask(int id) {
        if (!isOn() || term == 0) {
            return;
        }
        questions.add(new LeaseQuestions.Question(id, cluster.now(), term, length()));
        recount();
    }

    /// Counts a reply to the question with this id.
    ///
    /// @param vote true for ACCEPT, the vote for a candidate; false for NODE INFO, the answer to a beacon
    public void answered(RemoteNode from, int id, boolean vote) {
        Optional<LeaseQuestions.Question> asked = questions.find(id);
        asked.ifPresent(question -> {
            question.repliers.add(from.id());
            cluster.permits().answered(from, id, question.asked);
        });
        asked.filter(question -> counts(from, question, vote))
                .ifPresent(question -> {
                    question.supporters.add(from.id());
                    cluster.witness().peerPromised(question.asked);
                    if (question.term == term) {
                        voters.add(from.id());
                    }
                    recount();
                });
    }

    /// Counts a promise of the witness store, which is also its vote. With the local node's own, that is a majority.
    void witnessed(long inTerm, MonotonicTime until) {
        ends = ends.laterOf(until);
        if (inTerm == term && electedTerm != term) {
            won("the witness store");
        }
    }

    /// Sends a beacon now, whether or not it is due.
    ///
    /// @return its id
    public int askNow() {
        nextBeacon = cluster.now().plus(times().beaconInterval());
        cluster.voter().storeAgain();
        int id = cluster.sender().beaconTo(cluster.standbys());
        ask(id);
        questions.lastWasBeacon();
        return id;
    }

    // A restart of the leader's process.

    /// Asks the standbys to wait for the next process of this node: to promise support for longer, and even after this
    /// process has ended.
    ///
    /// @return the id of the beacon
    public int askForRestart() {
        restarts = true;
        return askNow();
    }

    /// Ends that, because there will be no restart.
    public void askForNoRestart() {
        if (restarts) {
            restarts = false;
            shorten();
        }
    }

    /// Until when the VIP may stay here without this process.
    ///
    /// @param id the beacon of [#askForRestart]
    /// @return empty as long as a standby has not promised to wait
    public Optional<MonotonicTime> keptForRestart(int id) {
        boolean promised =
                cluster.standbys().stream()
                        .allMatch(standby ->
                                isHeard(id, standby) && waitsForRestart(cluster.remote(standby)));
        return permits() && cluster.rules().mayLeave(promised)
                ? Optional.of(ends)
                : Optional.empty();
    }

    /// Whether a standby has promised what the beacon asked for. That its promise outlives this process follows: the same
    /// beacon has told it that the VIP may stay here.
    private boolean waitsForRestart(RemoteNode standby) {
        return standby.lease()
                .map(LeaseStanding::record)
                .filter(record ->
                        cluster.rules().isPromise(record, cluster.localId(), term)
                                && record.promise().compareTo(asks()) >= 0)
                .isPresent();
    }

    /// Whether this follower has replied to the question, with a promise or without. It then knows everything that
    /// the local node had sent before.
    public boolean isHeard(int id, NodeId follower) {
        return questions
                .find(id)
                .filter(question -> question.repliers.contains(follower))
                .isPresent();
    }

    private boolean counts(RemoteNode from, LeaseQuestions.Question question, boolean vote) {
        if (from.membership() != MembershipStatus.MEMBER) {
            return false;
        }
        Optional<LeaseStanding> said = from.lease();
        if (vote || said.isEmpty()) {
            return true;
        }
        VoteRecord record = said.get().record();
        boolean promised = cluster.rules().isPromise(record, cluster.localId(), question.term);
        boolean lost = question.term == term && isFollower(from) && cannotSupportUs(record);
        if (!promised && lost) {
            outvoted();
        }
        return promised;
    }

    /// Whether a voter cannot support this claim any more: it has voted in a higher term, or has no vote left in this
    /// one, which the local node has not won yet.
    private boolean cannotSupportUs(VoteRecord record) {
        boolean spent =
                record.term() == term
                        && !isElected()
                        && record.votedFor().filter(cluster.localId()::equals).isEmpty();
        return record.term() > term || spent;
    }

    private boolean isFollower(RemoteNode node) {
        return node.state() == WatchdogState.STANDBY && cluster.standbys().contains(node.id());
    }

    /// Claims a new term, because the members have changed, or because a follower cannot give a promise in the current one. Promises that others have
    /// given in the old term stay valid.
    void outvoted() {
        long next = cluster.voter().stand();
        if (next > 0) {
            long elected = electedTerm;
            claim(next);
            electedTerm = elected;
            nextBeacon = cluster.now();
        }
    }

    /// Counts the replies again after a new reply, the storing of the local vote, or a change of members.
    public void recount() {
        if (!isOn() || term == 0 || !cluster.electorate().mayClaim(term)) {
            return;
        }
        boolean own = cluster.voter().hasOwnVote(term);
        if (electedTerm != term && own && cluster.isMajorityWith(voters)) {
            won("nodes " + voters);
        }
        for (LeaseQuestions.Question question : questions) {
            // A lease must follow an election, because only that makes the leader forget the
            // permits of its last lease.
            boolean isWon = question.term == term ? own : question.term == electedTerm;
            if (isWon
                    && cluster.electorate().mayClaim(question.term)
                    && cluster.isMajorityWith(question.supporters)) {
                MonotonicTime from = cluster.rules().leaseStart(question.asked, cluster.now());
                MonotonicTime until = from.plus(cluster.rules().held(question.length));
                ends = ends.laterOf(until);
            }
        }
    }

    private void won(String by) {
        electedTerm = term;
        cluster.out()
                .info(
                        NoticeCode.TERM_WON,
                        "a majority has voted for this node in term "
                                + Event.MembersChanged.termText(term)
                                + ": "
                                + by
                                + " and this node");
        if (!held && leads()) {
            cluster.permits().elected();
        }
    }

    /// Asks a standby that has just joined the question that the others were asked last. Only that standby: if each
    /// of many joins led to a beacon to all, the number of answers would grow with the square of the cluster's size.
    public void askAlso(NodeId joined) {
        questions
                .openBeacon(term, length())
                .ifPresentOrElse(
                        question -> question.ids.add(cluster.sender().beaconTo(List.of(joined))),
                        this::askSoon);
    }

    /// Sends a new beacon at the end of this step, because what it asks for has changed.
    public void askSoon() {
        if (isOn() && cluster.leadsLocally()) {
            nextBeacon = cluster.now();
        }
    }

    /// Cuts the lease to the current, shorter length, and asks for new promises.
    public void shorten() {
        Duration length = cluster.rules().held(length());
        ends = ends.earlierOf(cluster.now().plus(length));
        questions.clear();
        cluster.witness().leaseCut(ends);
        told = MonotonicTime.ZERO;
        askSoon();
    }

    // Time.

    /// Drops the VIP if the lease has ended. Called first in every step, before any queued event.
    ///
    /// @return true if it has just ended
    public boolean endIfOver() {
        if (!held || cluster.rules().isHeld(cluster.now(), ends)) {
            return false;
        }
        held = false;
        told = MonotonicTime.ZERO;
        cluster.out()
                .error(
                        NoticeCode.LEASE_LOST,
                        "the lease expired "
                                + cluster.now().since(ends).toMillis()
                                + " ms ago: no majority of "
                                + cluster.votingMembers()
                                + " members has answered this leader in time; last answers from "
                                + lastAnswers()
                                + "; releasing the virtual IP");
        cluster.escalation().down();
        return true;
    }

    private String lastAnswers() {
        if (cluster.witness().supports()) {
            return "the witness store";
        }
        SortedSet<NodeId> recent = questions.recentSupporters();
        return recent.isEmpty() ? "no node" : "nodes " + recent;
    }

    /// Records a newly gained lease, and sends the next beacon when it is due.
    ///
    /// @return true if a lease was gained
    public boolean tick() {
        if (!leads()) {
            return false;
        }
        if (term == 0) {
            claim(cluster.voter().stand());
        } else if (!cluster.electorate().mayClaim(term)) {
            outvoted();
        }
        adapt();
        if (nextBeacon.isNever() && cluster.leadsLocally()) {
            nextBeacon = cluster.now();
        }
        if (cluster.now().hasReached(nextBeacon)) {
            var _ = askNow();
        }
        boolean gained = !held && cluster.rules().isHeld(cluster.now(), ends);
        if (gained) {
            held = true;
            cluster.out()
                    .info(
                            NoticeCode.LEASE_GAINED,
                            "this leader holds the lease of term "
                                    + Event.MembersChanged.termText(term)
                                    + " for "
                                    + ends.since(cluster.now()).toMillis()
                                    + " ms, granted by "
                                    + lastAnswers());
        }
        if (held && cluster.escalation().isEscalated()) {
            tellDriver();
        }
        explainIfMissing();
        return gained;
    }

    /// Says once why a leader with a quorum does not raise the VIP. Its state alone looks as if all were well.
    private void explainIfMissing() {
        if (held || !cluster.hasQuorum()) {
            explainMissingAt = MonotonicTime.ZERO;
            return;
        }
        if (explainMissingAt.equals(MonotonicTime.ZERO)) {
            explainMissingAt = cluster.now().plus(MISSING_PATIENCE);
        }
        if (cluster.now().hasReached(explainMissingAt)) {
            explainMissingAt = MonotonicTime.NEVER;
            cluster.out()
                    .warn(
                            NoticeCode.LEASE_MISSING,
                            "this leader has a quorum, but has had no lease for "
                                    + MISSING_PATIENCE.toSeconds()
                                    + " s, so the virtual IP is not assigned: no majority of "
                                    + cluster.votingMembers()
                                    + " members has promised support in term "
                                    + Event.MembersChanged.termText(term)
                                    + "; last answers from "
                                    + lastAnswers());
        }
    }

    /// Tells the driver until when the VIP may stay, unless it knows that already.
    void tellDriver() {
        if (isOn() && held && told.isBefore(ends)) {
            told = ends;
            cluster.out().add(new Effect.RenewLease(ends, term));
        }
    }

    /// Tells the driver in any case, because the VIP is about to be raised.
    void tellDriverAgain() {
        told = MonotonicTime.ZERO;
        tellDriver();
    }

    boolean leads() {
        return isOn() && !resigned && cluster.local().state() == WatchdogState.LEADER;
    }

    public MonotonicTime deadline() {
        if (!leads()) {
            return MonotonicTime.NEVER;
        }
        return held ? nextBeacon.earlierOf(ends) : nextBeacon;
    }
}
