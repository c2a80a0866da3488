package org.pgwatchdog.core.legacy;

import java.util.Optional;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.legacy.LegacySnapshot.Absence;
import org.pgwatchdog.core.legacy.message.LegacyMessage;
import org.pgwatchdog.core.legacy.message.LegacyStatus;
import org.pgwatchdog.core.legacy.message.NodeRecord;
import org.pgwatchdog.core.legacy.message.PacketKind;
import org.pgwatchdog.core.model.MonotonicTime;

/// Answers the requests of peers (protocol v3, 8.4). All are answered within the step, except START_RECOVERY: native
/// nodes wait for its answer without end.
///
/// Native nodes treat AUTH_FAILED, INVALID and any other answer but the one refusal that they know as consent. Where
/// that would be dangerous, this node closes the connection without an answer, which they count as a failure.
final class Responder {
    /// Requests of peers within one [LegacyMachine#BEAT] above which a storm is reported, once.
    private static final int STORM = 1_000;

    private final LegacyNode node;
    private final Interlock interlock;
    private final BackendEvents backends;
    private final Recovery recovery;
    private int questions;
    private MonotonicTime stormEnds = MonotonicTime.ZERO;

    Responder(LegacyNode node, Interlock interlock, BackendEvents backends, Recovery recovery) {
        this.node = node;
        this.interlock = interlock;
        this.backends = backends;
        this.recovery = recovery;
    }

    void received(LegacyEvent.RequestReceived event) {
        long exchange = event.exchange();
        if (event.raced()) {
            complainOfRace(event.request());
        }
        switch (event.request()) {
            case LegacyMessage.Described(var kind, var record) -> described(exchange, kind, record);
            case LegacyMessage.Backends(var kind, var ids) ->
                    plain(
                            exchange,
                            backends.accepts(kind, ids)
                                    ? PacketKind.NODE_READY
                                    : PacketKind.NODE_FAILED);
            case LegacyMessage.Unlock(var lock) -> {
                interlock.unlocked(lock);
                plain(exchange, PacketKind.LOCK_READY);
            }
            case LegacyMessage.Plain(var kind) -> plainRequest(exchange, kind);
            case LegacyMessage.Unknown _ -> describe(exchange, PacketKind.INVALID);
            case LegacyMessage.Malformed(var kind, var reason) -> {
                node.out()
                        .complain(
                                NoticeCode.MALFORMED_MESSAGE,
                                "malformed " + kind,
                                "a peer sent a malformed " + kind + ": " + reason);
                node.out().add(new LegacyEffect.Close(exchange));
            }
        }
    }

    private void complainOfRace(LegacyMessage request) {
        String sender =
                request instanceof LegacyMessage.Described(_, var record)
                        ? record.identity().toString()
                        : "a peer";
        node.out()
                .complain(
                        NoticeCode.MALFORMED_MESSAGE,
                        "race " + sender,
                        sender
                                + " has mixed up the hashes of its requests, as the built-in"
                                + " watchdog does when it contacts several nodes at once;"
                                + " this node accepts them, but other built-in watchdogs do not");
    }

    /// Handles a request whose hash is wrong, missing, or was seen before.
    void distrusted(LegacyEvent.RequestDistrusted event) {
        // A request without a reason is a peer's check whether this node has a key.
        if (!event.why().isEmpty()) {
            node.out()
                    .complain(
                            NoticeCode.CONFIG_DIFFERS,
                            "distrusted " + event.source() + " " + event.why(),
                            "authentication of " + event.source() + " failed: " + event.why());
        }
        if (!isConsentToNatives(event.request())) {
            describe(event.exchange(), PacketKind.AUTH_FAILED);
        } else {
            node.out().add(new LegacyEffect.Close(event.exchange()));
        }
    }

    /// Whether a native node that sends this would take AUTH_FAILED as consent, with consequences.
    private static boolean isConsentToNatives(LegacyMessage request) {
        return !(request instanceof LegacyMessage.Described(var kind, _))
                || kind == PacketKind.STAND_FOR_MASTER
                || kind == PacketKind.STAND_FOR_LOCK_HOLDER
                || kind == PacketKind.DECLARE_LOCK_HOLDER;
    }

    private void plainRequest(long exchange, PacketKind kind) {
        switch (kind) {
            case START_RECOVERY -> recovery.startRequested(exchange);
            case END_RECOVERY -> {
                recovery.endRequested();
                plain(exchange, PacketKind.NODE_READY);
            }
            default -> describe(exchange, PacketKind.INVALID);
        }
    }

    private void described(long exchange, PacketKind kind, NodeRecord record) {
        if (!isRequest(kind)) {
            describe(exchange, PacketKind.INVALID);
            return;
        }
        Optional<Member> sender = admit(record);
        if (sender.isEmpty()) {
            if (kind == PacketKind.ADD_REQ) {
                describe(exchange, PacketKind.ADD_REJECT);
            } else {
                node.out().add(new LegacyEffect.Close(exchange));
            }
            return;
        }
        Member member = sender.get();
        member.hearNow(node.now());
        if (kind == PacketKind.SERVER_DOWN) {
            describe(exchange, PacketKind.READY);
            node.lose(member, Absence.LEFT, "it has announced its shutdown");
            return;
        }
        if (kind == PacketKind.INFO_REQ && isDenied(member, record)) {
            describe(exchange, PacketKind.MASTER_EXIST);
            return;
        }
        node.enter(member, record);
        serve(exchange, kind, member);
    }

    /// Whether a node that reports itself active must not count this one among its supporters: this node has voted for
    /// another, or follows one that is there. The usual answer would count as support. To native nodes every answer to
    /// INFO_REQ is the same.
    private boolean isDenied(Member sender, NodeRecord record) {
        if (record.status() != LegacyStatus.MASTER || node.members().self().isMaster()) {
            return false;
        }
        boolean follows =
                node.members()
                        .master()
                        .filter(master -> master != sender && !isSilent(master))
                        .isPresent();
        return node.rules().deniesSupport(follows || !node.ballot().isFree(sender));
    }

    private static boolean isRequest(PacketKind kind) {
        return switch (kind) {
            case INFO_REQ,
                    ADD_REQ,
                    STAND_FOR_MASTER,
                    DECLARE_NEW_MASTER,
                    STAND_FOR_LOCK_HOLDER,
                    DECLARE_LOCK_HOLDER,
                    RESIGN_LOCK_HOLDER,
                    START_INTERLOCK,
                    END_INTERLOCK,
                    SERVER_DOWN ->
                    true;
            default -> false;
        };
    }

    /// The member that sent a request, added if it is new; empty if the request must be refused.
    private Optional<Member> admit(NodeRecord record) {
        if (record.identity().equals(node.config().self())) {
            node.out()
                    .complain(
                            NoticeCode.CONFIG_DIFFERS,
                            "own identity",
                            "another node identifies itself as "
                                    + record.identity()
                                    + ", which is this node: compare wd_hostname, port and wd_port");
            return Optional.empty();
        }
        if (!record.delegateIp().equals(node.config().delegateIp())) {
            node.out()
                    .complain(
                            NoticeCode.CONFIG_DIFFERS,
                            "delegate_IP " + record.identity(),
                            "node "
                                    + record.identity()
                                    + " has delegate_IP \""
                                    + record.delegateIp()
                                    + "\", but this node has \""
                                    + node.config().delegateIp()
                                    + "\"; both must be the same text");
            return Optional.empty();
        }
        Optional<Member> known = node.members().find(record.identity());
        return known.isPresent() ? known : append(record);
    }

    private Optional<Member> append(NodeRecord record) {
        Optional<Member> added = node.members().append(record.identity());
        added.ifPresentOrElse(
                member -> {
                    node.out().add(new LegacyEffect.WatchMember(member.id(), member.identity()));
                    node.out()
                            .warn(
                                    NoticeCode.CONFIG_DIFFERS,
                                    "node "
                                            + member
                                            + " has joined although it is not configured on this node;"
                                            + " it counts as a member");
                },
                () ->
                        node.out()
                                .complain(
                                        NoticeCode.PEER_REFUSED_US,
                                        "list full",
                                        "node "
                                                + record.identity()
                                                + " is refused: there are "
                                                + LegacyConfig.MEMBERS_MAX
                                                + " nodes already"));
        return added;
    }

    private void serve(long exchange, PacketKind kind, Member sender) {
        switch (kind) {
            case ADD_REQ -> {
                boolean knowing =
                        node.members().self().isMaster() || node.members().master().isPresent();
                sender.opens(node.now(), knowing);
                sender.askAt(node.now());
                describe(exchange, PacketKind.ADD_ACCEPT);
            }
            case INFO_REQ -> {
                countQuestion(sender);
                describe(exchange, PacketKind.READY);
            }
            case STAND_FOR_MASTER -> {
                node.electionGoesOn();
                describe(exchange, vote(sender));
            }
            case DECLARE_NEW_MASTER -> {
                sender.become(LegacyStatus.MASTER);
                sender.opensLater(node.now());
                node.electionIsOver();
                if (node.members().self().isMaster()) {
                    node.overrule(sender);
                }
                node.answerAfterwards(exchange);
            }
            case STAND_FOR_LOCK_HOLDER ->
                    describe(
                            exchange,
                            interlock.grants(sender)
                                    ? PacketKind.READY
                                    : PacketKind.LOCK_HOLDER_EXIST);
            case DECLARE_LOCK_HOLDER ->
                    describe(
                            exchange,
                            interlock.concedes(sender)
                                    ? PacketKind.READY
                                    : PacketKind.LOCK_HOLDER_EXIST);
            case RESIGN_LOCK_HOLDER -> {
                sender.lockHolder(false);
                describe(exchange, PacketKind.READY);
            }
            case START_INTERLOCK, END_INTERLOCK -> {
                sender.interlocking(kind == PacketKind.START_INTERLOCK);
                describe(exchange, PacketKind.READY);
            }
            default -> describe(exchange, PacketKind.INVALID);
        }
    }

    /// Decides about the vote (protocol v3, 10.3). A refusal carries this node's own record, not that of the active
    /// node as native nodes send it. A native candidate records what it gets. If that is the node whose death it has
    /// just noticed, it takes that node to be alive again and never stands once more.
    private PacketKind vote(Member candidate) {
        Optional<Member> master = node.members().master().filter(member -> member != candidate);
        boolean vacant = master.isEmpty() || isSilent(master.get());
        boolean standsBetter =
                node.phase() == LegacyPhase.CANDIDATE
                        && Member.SENIORITY.compare(node.members().self(), candidate) < 0;
        if (node.members().self().isMaster()
                || !vacant
                || !node.isAcquainted()
                || node.isAbstaining()
                || node.claimant().filter(member -> member != candidate).isPresent()
                || standsBetter
                || !node.ballot().isFree(candidate)) {
            return PacketKind.MASTER_EXIST;
        }
        master.ifPresent(member ->
                node.lose(
                        member,
                        Absence.LOST,
                        "it is not responding, and this node has voted for " + candidate));
        node.ballot().give(candidate);
        return PacketKind.VOTE_YOU;
    }

    private boolean isSilent(Member master) {
        return master.heard()
                .map(heard ->
                        node.now()
                                .hasReached(
                                        heard.plus(node.rules().voteAge(node.config().timing()))))
                .orElse(true);
    }

    /// Reports a storm of requests once. Native nodes without an active node send some thousand a second. All are
    /// answered.
    private void countQuestion(Member sender) {
        if (node.now().hasReached(stormEnds)) {
            stormEnds = node.now().plus(LegacyMachine.BEAT);
            questions = 0;
        }
        questions++;
        if (questions > STORM) {
            node.out()
                    .complain(
                            NoticeCode.MALFORMED_MESSAGE,
                            "storm",
                            "more than "
                                    + STORM
                                    + " requests within a second, the latest from "
                                    + sender
                                    + ": a built-in watchdog is polling continuously for an active node");
        }
    }

    private void describe(long exchange, PacketKind kind) {
        node.out().add(new LegacyEffect.Answer(exchange, node.describe(kind)));
    }

    private void plain(long exchange, PacketKind kind) {
        node.out().add(new LegacyEffect.Answer(exchange, new LegacyMessage.Plain(kind)));
    }
}
