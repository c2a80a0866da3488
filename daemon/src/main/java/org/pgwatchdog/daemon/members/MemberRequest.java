package org.pgwatchdog.daemon.members;

import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.pgwatchdog.daemon.failover.OrderJson;
import org.pgwatchdog.daemon.peer.GuestRequests;
import org.pgwatchdog.daemon.peer.RequestType.Codec;
import org.pgwatchdog.replication.membership.Objection;
import org.pgwatchdog.wire.auth.PeerAuthentication;

/// A request about the members, from an operator, another node or a guest. Other releases read the JSON of this record.
///
/// @param members for [Kind#EXCHANGE], those of the sender in the format of [MembersText]; empty if it stores none
/// @param nodes the sender of an exchange, the member to remove, or the members to keep
/// @param host the host to add
/// @param hasWritten whether the sender of an exchange belongs to a cluster that accepts writes
/// @param site the site of that host, or the site to activate; otherwise empty
/// @param overridden the [Objection#word] of each refusal that the operator overrides; release 0.3.0 has no such member
public record MemberRequest(
        Kind kind,
        String members,
        List<Integer> nodes,
        String host,
        boolean hasWritten,
        String site,
        List<String> overridden) {
    public static final Codec<MemberRequest> CODEC = OrderJson.codec(MemberRequest.class);

    /// What is requested.
    public enum Kind {
        LIST,
        EXCHANGE,
        ADD,
        REMOVE,
        CHECK_FORCE,
        FORCE,
        SWITCH_SITE,

        /// This and the following kinds are unknown to release 0.3.0, which gives an empty reply.
        CHECK_REMOVE,
        CANCEL_REMOVAL,
        CHECK_SWITCH_SITE,
        START_SITE,
        CHECK_START_SITE;

        /// Whether it changes nothing, and reports a refusal in [MemberReply#refusal].
        boolean isCheck() {
            return this == CHECK_REMOVE || this == CHECK_SWITCH_SITE || this == CHECK_START_SITE;
        }

        private boolean namesNodes() {
            return switch (this) {
                case EXCHANGE, REMOVE, CHECK_REMOVE, CANCEL_REMOVAL, CHECK_FORCE, FORCE -> true;
                case LIST, ADD, SWITCH_SITE, CHECK_SWITCH_SITE, START_SITE, CHECK_START_SITE ->
                        false;
            };
        }
    }

    public MemberRequest {
        Objects.requireNonNull(kind);
        Objects.requireNonNull(members);
        Objects.requireNonNull(host);
        Objects.requireNonNull(site);
        nodes = List.copyOf(nodes);
        overridden = List.copyOf(Objects.requireNonNullElse(overridden, List.of()));
        if (nodes.isEmpty() && kind.namesNodes()) {
            throw new IllegalArgumentException("the request names no node");
        }
    }

    public static MemberRequest of(Kind kind, List<Integer> nodes) {
        return new MemberRequest(kind, "", nodes, "", false, "", List.of());
    }

    public static MemberRequest list() {
        return of(Kind.LIST, List.of());
    }

    public static MemberRequest add(String host, String site) {
        return new MemberRequest(Kind.ADD, "", List.of(), host, false, site, List.of());
    }

    public static MemberRequest ofSite(Kind kind, String site) {
        return new MemberRequest(kind, "", List.of(), "", false, site, List.of());
    }

    public MemberRequest overriding(Collection<Objection> objections) {
        return new MemberRequest(
                kind,
                members,
                nodes,
                host,
                hasWritten,
                site,
                objections.stream().map(Objection::word).toList());
    }

    /// Sends this request as a guest, and closes the socket.
    public MemberReply sendOn(Socket socket, PeerAuthentication key, Duration limit)
            throws IOException {
        try (socket) {
            socket.setSoTimeout((int) limit.toMillis());
            return MemberReply.CODEC
                    .parser()
                    .parse(GuestRequests.ask(socket, key, OrderJson.text(this)));
        } catch (IllegalArgumentException e) {
            throw new IOException("its reply is malformed", e);
        }
    }
}
