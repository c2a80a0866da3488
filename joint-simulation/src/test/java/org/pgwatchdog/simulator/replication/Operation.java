package org.pgwatchdog.simulator.replication;

import java.util.List;
import java.util.stream.Stream;

/// One operation of a conformance test, on one of three servers. Server 0 begins as the primary, and the others stream from it. On each
/// server, commits wait for one of the other two.
public record Operation(Kind kind, int server) {
    /// What is done.
    public enum Kind {
        /// Begins a commit, and does not wait for its confirmation.
        COMMIT,
        SWITCH_WAL,
        CRASH,
        /// Crashes a standby and starts it again.
        RESTART,
        /// The same with a recovery target at the next commit that it has to replay.
        RESTART_WITH_TARGET,
        PAUSE,
        RESUME,
        /// Destroys a WAL page of the next commit that it has to replay.
        DAMAGE,
        /// Empties `primary_conninfo`.
        CUT_OFF,
        /// Points a standby at the primary, without any comparison.
        FOLLOW,
        PROMOTE,
        /// Makes `archive_command` fail on all servers.
        BREAK_ARCHIVE,
        /// `ALTER SYSTEM RESET ALL`.
        RESET_ALL,
        RELOAD,
        /// Starts a standby that has crashed, and does not wait for it to accept connections.
        START,
        /// Crashes a primary when it and its standbys have a record up to the end of a segment.
        CRASH_WITHIN_RECORD,
        /// Switches to the next segment, and writes a record there that is not a commit.
        WRITE_NEXT_SEGMENT,
        /// Restarts a standby without its incomplete record.
        TRUNCATE,
        /// Makes a standby request a replication slot that no server has.
        HOLD,
        /// Copies this server's segment with the last commit to the archive, whether it is finished or not.
        ARCHIVE,
        SUSPEND_ARCHIVE,
        /// Opens a transaction with many subtransactions, and has all servers write a checkpoint or a restartpoint.
        OPEN_SUBTRANSACTIONS,
        END_SUBTRANSACTIONS
    }

    /// Reads a list such as `COMMIT 0, CRASH 0`.
    static List<Operation> parse(String list) {
        return Stream.of(list.split(",\\s*", -1))
                .map(one -> one.strip().split(" ", -1))
                .map(words -> new Operation(Kind.valueOf(words[0]), Integer.parseInt(words[1])))
                .toList();
    }

    @Override
    public String toString() {
        return kind + " " + server;
    }
}
