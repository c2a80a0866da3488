package org.pgwatchdog.replication.rules;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.report.Measurements;

/// The part of a [Report] that decides whether a server can take part in a failover. Nodes of earlier releases do not send
/// it; their reports have [#NONE].
///
/// @param history the ancestors of its timeline with their switch points, the oldest first; at most [#HISTORY_MAX]
/// @param upstream the backend that `primary_conninfo` names, even on a primary; otherwise as [Report.Receiver#source]
/// @param settings the running values of the parameters that should be equal on all servers
/// @param warnings problems that do not keep it from serving now
/// @param logicalSlots its valid, permanent logical replication slots; at most [LogicalSlots#REPORTED_MAX]
/// @param measurements only for the modules of pgwatchdog
@SuppressWarnings("exports")
public record Details(
        List<WalPosition> history,
        int upstream,
        List<Flag> flags,
        Map<String, String> settings,
        List<Trouble> warnings,
        List<LogicalSlots.Slot> logicalSlots,
        Measurements measurements) {
    public static final Details NONE =
            new Details(List.of(), Report.Receiver.NOBODY, List.of(), Map.of(), List.of());

    /// A report has only this many of the latest ancestors, which keeps it small.
    public static final int HISTORY_MAX = 64;

    /// The parameters that must be at least as large on a standby as on its primary.
    public static final List<String> LIMITS =
            List.of(
                    "max_connections",
                    "max_worker_processes",
                    "max_wal_senders",
                    "max_prepared_transactions",
                    "max_locks_per_transaction");

    /// Facts about a server. Their names are sent to other nodes, so they must not change.
    public enum Flag {
        /// It has been a primary, and replays only its own WAL until it has been compared with the current primary.
        ISOLATED,
        /// WAL replay is paused.
        REPLAY_PAUSED,
        /// Replay is paused because one of [#LIMITS] is too low. Resuming it would shut the server down.
        NEEDS_RESTART,
        /// Replay waits for a query.
        REPLAY_BLOCKED,
        /// Replay waits for a `restore_command` that does not return.
        RESTORE_HANGS,
        /// A configuration file has an error that makes PostgreSQL ignore every reload.
        RELOAD_FAILS,
        /// `synchronous_commit` is `off` or `local` for the server, a database or a role, so some commits do not wait for standbys.
        COMMITS_LOCALLY,
        /// Commits on this primary wait for a synchronous standby that does not confirm them.
        COMMITS_WAIT,
        /// A process of this primary is waiting for WAL to be written.
        WRITING_WAL,
        /// This primary has not completed a checkpoint since its promotion.
        CHECKPOINT_DUE,
        /// The checkpointer is not waiting, so it may not have processed the last reload. Commits begin to wait for a
        /// synchronous standby only when it has.
        CHECKPOINTER_BUSY,
        /// Its node is in maintenance mode, and does not fence it.
        MAINTENANCE,
        /// Its `backend_failover_priority` is 0, on its own node or on the node that has this report.
        NEVER_PROMOTED,

        /// It is at a site that is not active.
        REMOTE,
        /// The node that has this report has [Evidence] that promoting this standby would harm applications.
        NOT_READY,
        /// This standby has a `recovery_min_apply_delay`.
        DELAYED,
        /// The query for this report has timed out, so the server may only be slow.
        QUERY_TIMED_OUT,
        /// Its node has terminated it during a long crash recovery, so it will not accept connections soon.
        RECOVERY_ABANDONED,
        /// A flag of a later release.
        UNKNOWN,
        /// The node that has this report has [Evidence] that an otherwise equal standby would be the better primary.
        LESS_SUITABLE,
        /// It has [Evidence] that the files of this standby cannot be changed, which is necessary to stop its WAL receiver.
        UNWRITABLE,
        /// This standby has started no WAL receiver yet, because it is still replaying the WAL that it had before its start.
        REPLAYS_FILES,
        /// This standby runs with a recovery target, beyond which it confirms WAL without ever replaying it.
        RECOVERY_TARGET,
        /// At that target it would promote itself or shut down, instead of pausing.
        ENDS_AT_TARGET,
        /// This standby has a `restore_command`.
        USES_ARCHIVE,
        /// Its node has not answered, so this report is from SQL, through which no order with an epoch reaches it.
        NODE_UNREACHABLE,
        /// Its WAL ends in an incomplete record that continues in a later segment, from which it would begin to stream.
        SPLIT_RECORD,
        /// This standby accepts no connections, and its node has stopped its WAL receiver through its files. Its position is final.
        DISCONNECTED,
        /// This server has replayed WAL without files of a tablespace, and has not been rebuilt since.
        LACKS_FILES,
        /// This isolated server was promoted without a command from its node, and has not become the cluster's primary.
        PROMOTED_BY_MISTAKE
    }

    public Details {
        history =
                List.copyOf(
                        history.subList(Math.max(0, history.size() - HISTORY_MAX), history.size()));
        flags = List.copyOf(flags);
        settings = Collections.unmodifiableMap(new TreeMap<>(settings));
        warnings = List.copyOf(warnings);
        logicalSlots = List.copyOf(Objects.requireNonNullElse(logicalSlots, List.of()));
        measurements = Objects.requireNonNullElse(measurements, Measurements.NONE);
    }

    /// Details without measurements.
    public Details(
            List<WalPosition> history,
            int upstream,
            List<Flag> flags,
            Map<String, String> settings,
            List<Trouble> warnings,
            List<LogicalSlots.Slot> logicalSlots) {
        this(history, upstream, flags, settings, warnings, logicalSlots, Measurements.NONE);
    }

    /// The details of a server without logical replication slots.
    public Details(
            List<WalPosition> history,
            int upstream,
            List<Flag> flags,
            Map<String, String> settings,
            List<Trouble> warnings) {
        this(history, upstream, flags, settings, warnings, List.of());
    }

    public Details withHistory(List<WalPosition> other) {
        return new Details(other, upstream, flags, settings, warnings, logicalSlots, measurements);
    }

    public Details with(Measurements other) {
        return new Details(history, upstream, flags, settings, warnings, logicalSlots, other);
    }

    public Details with(Flag flag) {
        List<Flag> more = Stream.concat(flags.stream(), Stream.of(flag)).distinct().toList();
        return new Details(history, upstream, more, settings, warnings, logicalSlots, measurements);
    }

    /// Adds a warning, unless it is [Trouble#NONE].
    public Details with(Trouble warning) {
        if (warning.isNone()) {
            return this;
        }
        List<Trouble> more = Stream.concat(warnings.stream(), Stream.of(warning)).toList();
        return new Details(history, upstream, flags, settings, more, logicalSlots, measurements);
    }

    /// The first warning of this kind.
    public Optional<Trouble> warning(Trouble.Code code) {
        return warnings.stream().filter(one -> one.code() == code).findFirst();
    }

    /// Those of [#LIMITS] that are lower here than on that server.
    List<String> limitsBelow(Details other) {
        return LIMITS.stream()
                .filter(name -> number(name) >= 0 && number(name) < other.number(name))
                .toList();
    }

    private long number(String name) {
        String value = settings.getOrDefault(name, "");
        return value.matches("[0-9]{1,18}") ? Long.parseLong(value) : -1;
    }
}
