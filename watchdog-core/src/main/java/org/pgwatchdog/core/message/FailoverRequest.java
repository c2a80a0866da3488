package org.pgwatchdog.core.message;

import java.util.List;
import java.util.stream.Collectors;
import org.pgwatchdog.core.model.BackendStatuses;

/// A request to detach, attach or promote backends (protocol v4, 12.1).
///
/// @param kind what is wanted
/// @param flags the low eight bits of `Flags`: sums of the constants here
/// @param backendIds 1 to 128 ids; only lists of one may be sent to natives (protocol v4, 21.2)
public record FailoverRequest(FailoverKind kind, int flags, List<Integer> backendIds) {
    /// Not an emergency: partial restart of children is enough.
    public static final int SWITCHOVER = 1;

    /// The request comes from the watchdog itself; never on the wire.
    public static final int WATCHDOG = 2;

    /// Requested by a user: needs neither quorum nor consensus.
    public static final int CONFIRMED = 4;

    /// A status update of a quarantined node.
    public static final int UPDATE = 8;

    /// A detach with promotion.
    public static final int PROMOTE = 16;

    /// The request came without flags, from a native node of 3.5 or 3.6; never on the wire.
    public static final int WITHOUT_FLAGS = 32;

    /// With [#CONFIRMED]: managed replication has made the request, not an operator. Built-in watchdogs ignore this flag.
    public static final int AUTOMATIC = 64;

    /// The sender withdraws its vote for this request. Only for leaders of level [PeerExtension#WITHDRAWALS], because all
    /// others would count it as a vote.
    public static final int WITHDRAWN = 128;

    public FailoverRequest {
        backendIds = List.copyOf(backendIds);
        if (backendIds.isEmpty() || backendIds.size() > BackendStatuses.BACKENDS_MAX) {
            throw new IllegalArgumentException(
                    backendIds.size() + " backend ids, not 1.." + BackendStatuses.BACKENDS_MAX);
        }
        if (flags < 0 || flags > 255) {
            throw new IllegalArgumentException("flags " + flags + " do not fit in eight bits");
        }
    }

    public boolean has(int flag) {
        return (flags & flag) != 0;
    }

    /// For logs: `detach backend 0`.
    public String inWords() {
        String what =
                switch (kind) {
                    case DEGENERATE -> has(PROMOTE) ? "switch over to" : "detach";
                    case FAILBACK -> "attach";
                    case PROMOTE -> "promote";
                };
        String ids = backendIds.stream().map(String::valueOf).collect(Collectors.joining(", "));
        return what + (backendIds.size() == 1 ? " backend " : " backends ") + ids;
    }
}
