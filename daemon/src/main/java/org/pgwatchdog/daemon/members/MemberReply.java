package org.pgwatchdog.daemon.members;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.pgwatchdog.daemon.failover.OrderJson;
import org.pgwatchdog.daemon.peer.RequestType.Codec;
import org.pgwatchdog.replication.membership.Members;
import org.pgwatchdog.replication.membership.MembersText;

/// The reply to a [MemberRequest]. Other releases read the JSON of this record.
///
/// @param failure why the request was refused; empty if it has succeeded
/// @param members those that the answering node has afterwards
/// @param connected the members with which it has a connection, including itself
/// @param parameters the values that a new host must have, by their names without a number
/// @param consequences what the change means, as sentences for the operator
/// @param refusal why the command that was checked would be refused; empty if it would not. Release 0.3.0 has no such member
public record MemberReply(
        String failure,
        Members members,
        List<Integer> connected,
        Map<String, String> parameters,
        List<String> consequences,
        String refusal) {
    /// The key in `parameters` of the JSON of the cluster-wide [NodeParameters]. Only the reply to a list has it.
    public static final String CLUSTER_WIDE = "cluster-wide";

    /// The key in `parameters` of the system identifier in the cluster record. Release 0.3.0 does not send it.
    public static final String SYSTEM_ID = "system-id";

    public static final Codec<MemberReply> CODEC = OrderJson.codec(MemberReply.class);

    public MemberReply {
        Objects.requireNonNull(failure);
        connected = List.copyOf(connected);
        parameters = Map.copyOf(parameters);
        consequences = List.copyOf(consequences);
        refusal = Objects.requireNonNullElse(refusal, "");
        // Root writes these values into files.
        if (members.isStored()) {
            members = MembersText.parse(MembersText.format(members));
        }
    }

    static MemberReply failed(String reason) {
        return new MemberReply(reason, Members.NONE, List.of(), Map.of(), List.of(), "");
    }

    static MemberReply wouldRefuse(String reason) {
        return new MemberReply("", Members.NONE, List.of(), Map.of(), List.of(), reason);
    }

    /// Whether the answering node is known to belong to a cluster with another database than this one.
    boolean hasOtherDatabaseThan(String systemId) {
        String theirs = parameters.getOrDefault(SYSTEM_ID, "");
        return !theirs.isEmpty() && !systemId.isEmpty() && !theirs.equals(systemId);
    }

    /// Returns this reply unless it is a refusal.
    public MemberReply orThrow() throws IOException {
        if (!failure.isEmpty()) {
            throw new IOException(failure);
        }
        return this;
    }
}
