package org.pgwatchdog.daemon.http;

import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pgwatchdog.daemon.failover.ServerRole;

/// One question of a load balancer about the PostgreSQL server of this host, with the paths of Patroni's REST API.
///
/// @param lagMax the greatest replay lag of a standby in bytes; empty if any lag is acceptable
record DatabaseCheck(Kind kind, OptionalLong lagMax) {
    private static final Map<String, Kind> PATHS =
            Map.ofEntries(
                    Map.entry("/", Kind.PRIMARY),
                    Map.entry("/primary", Kind.PRIMARY),
                    Map.entry("/master", Kind.PRIMARY),
                    Map.entry("/read-write", Kind.PRIMARY),
                    Map.entry("/replica", Kind.REPLICA),
                    Map.entry("/remote-replica", Kind.REMOTE_REPLICA),
                    Map.entry("/read-only", Kind.READ_ONLY),
                    Map.entry("/quorum", Kind.SYNCHRONOUS),
                    Map.entry("/synchronous", Kind.SYNCHRONOUS),
                    Map.entry("/sync", Kind.SYNCHRONOUS),
                    Map.entry("/read-only-quorum", Kind.READ_ONLY_SYNCHRONOUS),
                    Map.entry("/read-only-synchronous", Kind.READ_ONLY_SYNCHRONOUS),
                    Map.entry("/read-only-sync", Kind.READ_ONLY_SYNCHRONOUS),
                    Map.entry("/asynchronous", Kind.ASYNCHRONOUS),
                    Map.entry("/async", Kind.ASYNCHRONOUS),
                    Map.entry("/health", Kind.HEALTH));

    private static final List<String> UNITS = List.of("b", "kb", "mb", "gb", "tb");
    private static final Pattern SIZE = Pattern.compile("(\\d{1,18}) ?([kmgt]?b)?");

    /// The servers for which a check succeeds.
    enum Kind {
        PRIMARY,
        REPLICA,
        REMOTE_REPLICA,
        READ_ONLY,
        SYNCHRONOUS,
        READ_ONLY_SYNCHRONOUS,
        ASYNCHRONOUS,
        HEALTH
    }

    /// A request that is no check.
    static final class Invalid extends Exception {
        private static final long serialVersionUID = 1;

        private final int status;

        Invalid(int status, String reason) {
            super(reason);
            this.status = status;
        }

        HttpAnswer answer() {
            return HttpAnswer.text(status, String.valueOf(getMessage()));
        }
    }

    /// Parses the path and the query of a request. A condition that is not understood is refused, because ignoring it would send
    /// clients to a server that the operator has excluded.
    static DatabaseCheck parse(String target) throws Invalid {
        var decoder = new QueryStringDecoder(target);
        Kind kind = PATHS.get(decoder.rawPath());
        if (kind == null) {
            throw new Invalid(404, "no such check; see docs/connect/load-balancers.md");
        }
        Map<String, List<String>> parameters;
        try {
            parameters = decoder.parameters();
        } catch (IllegalArgumentException _) {
            throw new Invalid(400, "the query is malformed");
        }
        if (parameters.isEmpty()) {
            return new DatabaseCheck(kind, OptionalLong.empty());
        }
        List<String> lag = parameters.getOrDefault("lag", List.of());
        if (parameters.size() != 1 || lag.size() != 1) {
            throw new Invalid(400, "the only parameter is lag, and it may be given once");
        }
        return new DatabaseCheck(kind, OptionalLong.of(bytesOf(lag.getFirst())));
    }

    private static long bytesOf(String text) throws Invalid {
        Matcher size = SIZE.matcher(text.toLowerCase(Locale.ROOT));
        if (!size.matches()) {
            throw new Invalid(
                    400, "lag must be a whole number with an optional unit: B, kB, MB, GB or TB");
        }
        long number = Long.parseLong(size.group(1));
        int shift = size.group(2) == null ? 0 : 10 * UNITS.indexOf(size.group(2));
        return number > Long.MAX_VALUE >> shift ? Long.MAX_VALUE : number << shift;
    }

    /// @param lag the replay lag of the server; asked for only if it matters
    boolean succeeds(ServerRole role, Supplier<OptionalLong> lag) {
        return switch (kind) {
            case PRIMARY -> role.isPrimary();
            case REPLICA -> isReplica(role, lag);
            case REMOTE_REPLICA -> role.isRemoteReplica() && isCurrent(lag);
            case READ_ONLY -> role.isPrimary() || isReplica(role, lag);
            case SYNCHRONOUS -> role.isSynchronous() && isReplica(role, lag);
            case READ_ONLY_SYNCHRONOUS ->
                    role.isPrimary() || (role.isSynchronous() && isReplica(role, lag));
            case ASYNCHRONOUS -> !role.isSynchronous() && isReplica(role, lag);
            case HEALTH -> role.isRunning();
        };
    }

    private boolean isReplica(ServerRole role, Supplier<OptionalLong> lag) {
        return role.isReplica() && isCurrent(lag);
    }

    /// An unknown lag exceeds every limit.
    private boolean isCurrent(Supplier<OptionalLong> lag) {
        return lagMax.isEmpty()
                || lag.get().stream().anyMatch(bytes -> bytes <= lagMax.getAsLong());
    }
}
