package org.pgwatchdog.core.legacy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.common.CoreNode;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.legacy.LegacySnapshot.Absence;
import org.pgwatchdog.core.legacy.message.LegacyMessage;
import org.pgwatchdog.core.legacy.message.LegacyStatus;
import org.pgwatchdog.core.legacy.message.NodeRecord;
import org.pgwatchdog.core.legacy.message.PacketKind;
import org.pgwatchdog.core.legacy.message.WallTime;
import org.pgwatchdog.core.model.MonotonicTime;

/// The shared state of one legacy node: the node list, the exchanges in progress, the virtual IP, its vote, and whether
/// it may take part.
final class LegacyNode implements CoreNode {
    /// The subject of complaints about an election that does not end.
    static final String ELECTION = "election";

    private static final long MICROS_PER_SECOND = 1_000_000;

    /// Time in which a node that was paused reads the messages that have queued up. It does not become active because
    /// of them.
    private static final Duration CATCH_UP = Duration.ofSeconds(1);

    private final LegacyConfig config;
    private final MonotonicTime origin;
    private final WallTime wallAtOrigin;
    private final LegacyRules rules;
    private final Members members;
    private final LegacyOutbox out = new LegacyOutbox();
    private final Exchanges asks = new Exchanges(this);
    private final VirtualAddress vip = new VirtualAddress(this);
    private final Ballot ballot = new Ballot(this);
    private final Quorum quorum = new Quorum(this);
    private final List<Long> afterwards = new ArrayList<>();
    private MonotonicTime now;
    private final Eligibility eligibility = new Eligibility();
    private LegacyPhase phase = LegacyPhase.INIT;
    private MonotonicTime listeningSince = MonotonicTime.ZERO;
    private LegacyStatus shown = LegacyStatus.INIT;
    private MonotonicTime addressEnds = MonotonicTime.ZERO;
    private boolean acquainted;
    private MonotonicTime initBegan = MonotonicTime.ZERO;
    private boolean abstaining;
    private Optional<Member> rival = Optional.empty();
    private Optional<Member> overruledBy = Optional.empty();
    private @Nullable MonotonicTime masterlessSince;

    LegacyNode(
            LegacyConfig config, MonotonicTime origin, WallTime wallAtOrigin, LegacyRules rules) {
        this.config = config;
        this.rules = rules;
        this.origin = origin;
        this.wallAtOrigin = wallAtOrigin;
        this.now = origin;
        this.members = new Members(config);
    }

    LegacyConfig config() {
        return config;
    }

    LegacyRules rules() {
        return rules;
    }

    Members members() {
        return members;
    }

    @Override
    public LegacyOutbox out() {
        return out;
    }

    Exchanges asks() {
        return asks;
    }

    VirtualAddress vip() {
        return vip;
    }

    Ballot ballot() {
        return ballot;
    }

    Quorum quorum() {
        return quorum;
    }

    @Override
    public MonotonicTime now() {
        return now;
    }

    void advance(MonotonicTime time) {
        if (time.isBefore(now)) {
            throw new IllegalStateException("time goes back from " + now + " to " + time);
        }
        now = time;
    }

    /// The wall clock time at [#now], computed from a single reading at the origin.
    WallTime wall() {
        long micros = wallAtOrigin.micros() + now.since(origin).toNanos() / 1_000;
        return new WallTime(
                Math.min(WallTime.FIELD_MAX, wallAtOrigin.seconds() + micros / MICROS_PER_SECOND),
                micros % MICROS_PER_SECOND);
    }

    // What this node reports about itself.

    NodeRecord ownRecord() {
        Member self = members.self();
        return new NodeRecord(shownStatus(), self.start(), self.identity(), config.delegateIp());
    }

    LegacyMessage describe(PacketKind kind) {
        return new LegacyMessage.Described(kind, ownRecord());
    }

    void show(LegacyStatus status) {
        members.self().become(status);
        tellStatus();
    }

    /// Updates the status in heartbeats if it has changed.
    void tellStatus() {
        LegacyStatus status = shownStatus();
        if (shown != status) {
            shown = status;
            out.add(new LegacyEffect.ShowStatus(status));
        }
    }

    /// The status that peers see. A node that goes down reports itself active until the virtual IP is gone from its
    /// host, because another node may raise the address as soon as it hears that this one is down.
    private LegacyStatus shownStatus() {
        LegacyStatus status = members.self().status();
        boolean addressIsHere = !vip.isDown() && now.isBefore(addressEnds);
        return status == LegacyStatus.DOWN && addressIsHere ? LegacyStatus.MASTER : status;
    }

    /// Drops the virtual IP. It counts as present here until the drop or the lease has ended.
    void releaseVip(MonotonicTime leaseEnds) {
        addressEnds = leaseEnds;
        vip.down();
    }

    // What other nodes report about themselves.

    /// Records what a member reports about itself.
    void enter(Member member, NodeRecord record) {
        boolean wasMaster = member.isMaster();
        if (wasMaster && mayPredateElection(member, record)) {
            ballot.reserve(member);
        }
        boolean returned = members.enter(member, record);
        if (returned) {
            out.add(new LegacyEffect.MemberReturned(member.id()));
            out.info(
                    NoticeCode.PEER_FOUND,
                    "node " + member + " is present, its status is " + member.status());
        }
        if (member.isMaster()) {
            if (members.self().isMaster()) {
                rival = Optional.of(member);
            } else if (!wasMaster) {
                electionIsOver();
                out.info(NoticeCode.LEADER_CHANGED, "node " + member + " is active");
            }
        }
    }

    /// Whether the active node may have sent this record before it was elected. Each packet has its own connection, so packets can
    /// overtake each other. A node that has rejoined since has a later start time.
    private boolean mayPredateElection(Member active, NodeRecord record) {
        return record.status() == LegacyStatus.NORMAL
                && record.start().compareTo(active.start()) <= 0
                && !members.self().isMaster();
    }

    /// Another node that reports itself active while this one is active.
    Optional<Member> rival() {
        return rival.filter(member -> member.isMaster() && members.self().isMaster());
    }

    /// Records that another node has declared itself active. An active node that receives such a declaration resigns,
    /// as native nodes do.
    void overrule(Member winner) {
        overruledBy = Optional.of(winner);
    }

    Optional<Member> overruledBy() {
        return overruledBy;
    }

    /// Forgets conflicts with other active nodes, because the state of this node changes.
    void forgetRivals() {
        rival = Optional.empty();
        overruledBy = Optional.empty();
    }

    LegacyPhase phase() {
        return phase;
    }

    void phase(LegacyPhase newPhase) {
        phase = newPhase;
    }

    /// Whether this node takes part in backend events.
    boolean takesPart() {
        return switch (phase) {
            case STANDBY, CANDIDATE, ACTIVE -> true;
            case INIT, DOWN, LEAVING -> false;
        };
    }

    /// Whether this node has asked all nodes it knows which one is active, and so may vote.
    boolean isAcquainted() {
        return acquainted;
    }

    void acquainted(boolean done) {
        acquainted = done;
    }

    /// Begins a time in which this node neither votes nor stands, because it starts anew: an active node may rely on
    /// the proof that this one was not running.
    void abstain() {
        initBegan = now;
        abstaining = !quorum.needsNobody();
    }

    /// Whether this node must neither vote nor stand yet: it started a short while ago, and some node may not know
    /// that.
    boolean isAbstaining() {
        abstaining =
                abstaining
                        && now.isBefore(abstentionEnds())
                        && !members.others().stream().allMatch(this::isAccountedFor);
        return rules.abstains(abstaining);
    }

    /// The latest end of the time in which this node neither votes nor stands; never if there is none.
    MonotonicTime abstention() {
        return abstaining ? abstentionEnds().ifAfter(now) : MonotonicTime.NEVER;
    }

    /// A proof that this node was not running counts until then.
    private MonotonicTime abstentionEnds() {
        return initBegan.plus(config.timing().leaseAtMost());
    }

    private boolean isAccountedFor(Member member) {
        return !member.configured()
                || member.answered()
                        .or(member::gone)
                        .filter(asked -> asked.hasReached(initBegan))
                        .isPresent();
    }

    /// Records that this process was paused: messages of that time are old or lost.
    void overslept() {
        listeningSince = now;
    }

    MonotonicTime listeningSince() {
        return listeningSince;
    }

    /// Whether this node must not become active now, even if others may.
    boolean isHeldBack() {
        return isAbstaining() || claimant().isPresent() || isCatchingUp();
    }

    /// Whether messages may still be from the time in which this process was paused. That matters only if this node
    /// needs no votes; otherwise the votes of others protect it.
    private boolean isCatchingUp() {
        return listeningSince.compareTo(MonotonicTime.ZERO) > 0
                && quorum.needsNobody()
                && now.isBefore(listeningSince.plus(CATCH_UP));
    }

    /// A node whose heartbeats say that it is active, while its packets do not arrive.
    Optional<Member> claimant() {
        Optional<Member> claimant = members.claimant(now, config.timing().lease());
        return rules.mindsClaims(claimant.isPresent()) ? claimant : Optional.empty();
    }

    Eligibility eligibility() {
        return eligibility;
    }

    /// Records that a member does not take part any more.
    void lose(Member member, Absence why, String text) {
        boolean news = member.isLive();
        if (!news && member.absence() == why) {
            return;
        }
        member.lose(why);
        if (news) {
            out.warn(NoticeCode.PEER_LOST, "node " + member + " is lost: " + text);
        }
    }

    /// Handles a refused connection.
    ///
    /// @param asked when the refused request was sent
    void refusedBy(Member member, MonotonicTime asked) {
        if (member.refused(now)) {
            lose(member, Absence.DEAD, "its host refuses connections to the watchdog port");
            member.goneSince(asked, now);
        } else {
            if (member.isOpening(now)) {
                member.goneSince(asked, now);
            }
            member.askAt(now.plus(Member.REFUSAL_RECHECK));
        }
    }

    // Answers that must show this node's state after the step.

    void answerAfterwards(long exchange) {
        afterwards.add(exchange);
    }

    void answerNow() {
        for (long exchange : afterwards) {
            out.add(new LegacyEffect.Answer(exchange, describe(PacketKind.READY)));
        }
        afterwards.clear();
    }

    // Elections.

    /// Reports that too few nodes support this one, or could.
    void complainOfMinority(List<Member> supporters) {
        out.complain(
                NoticeCode.ELECTION_REJECTED,
                ELECTION,
                "too few nodes to become active: "
                        + (1 + supporters.size())
                        + " of the "
                        + quorum.countedWith(supporters)
                        + " that may be alive or were alive until now, including this node; waiting");
    }

    /// Ends an election. Problems of the next one are reported again.
    void electionIsOver() {
        ballot.clear();
        out.forgive(ELECTION);
    }

    void lookForMaster() {
        if (members.self().isMaster() || members.master().isPresent()) {
            masterlessSince = null;
        } else if (masterlessSince == null) {
            masterlessSince = now;
        }
    }

    /// Restarts the wait of the nodes that are not the oldest, because a node stands for election. They would otherwise
    /// all stand at once when their wait is over, and take each other's votes for ever.
    void electionGoesOn() {
        masterlessSince = masterlessSince == null ? null : now;
    }

    /// When this node stands for election although it is not the oldest.
    MonotonicTime patienceEnds() {
        return masterlessSince == null
                ? MonotonicTime.NEVER
                : masterlessSince.plus(LegacyRules.MASTERLESS_PATIENCE);
    }
}
