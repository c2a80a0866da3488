package org.pgwatchdog.replication.rules;

/// A problem that keeps a PostgreSQL server from serving clients, together with the remedy that an operator can apply.
///
/// @param cause one sentence without the backend's name
/// @param remedy one sentence
public record Trouble(Code code, String cause, String remedy) {
    public static final Trouble NONE = new Trouble(Code.NONE, "", "");

    /// The kinds. Their names stand in `status --json`.
    public enum Code {
        NONE,
        NO_ANSWER,
        DISK_BROKEN,
        DISK_FULL,
        STOPPED,
        START_FAILED,
        LOGIN_REFUSED,
        NOT_STREAMING,
        LOG_MISSING,
        OTHER_DATABASE,
        NO_DATABASE,
        AHEAD_OF_PRIMARY,
        SECOND_PRIMARY,
        NEEDS_REWIND,
        REWIND_REFUSED,
        REWIND_FAILED,
        COPY_FAILED,
        NOT_SYNCHRONOUS,
        UNUSED_SLOT,
        STEP_FAILED,
        REPLAY_PAUSED,
        REPLAY_BLOCKED,
        COMMITS_WAIT,
        WAL_STALLED,
        CONFIGURATION_ERROR,
        PENDING_RESTART,
        SETTINGS_DIFFER,
        RECOVERY_TARGET,
        COMMITS_LOCALLY,
        NOT_DURABLE,
        ARCHIVER_FAILING,
        UNARCHIVED_WAL,
        CANNOT_LEAD,
        CANNOT_STORE,
        CANNOT_SERVE,
        HOST_DIFFERS,
        NOT_ENABLED,
        NOT_CHECKED,
        CERTIFICATE_EXPIRY,
        ROLE_EXPIRY,
        LOGICAL_SLOT_AT_RISK,
        LOGICAL_SLOT_LEFT,
        SET_BACK,
        HAS_LOST_COMMITS,
        FOREIGN_STANDBY,
        REPEATED_FAILOVERS,
        UNMANAGED_SLOT,
        SLOT_AT_RISK,
        REPLAY_BACKLOG,
        SETTING_IGNORED,
        CONFIGURATION_MISSED,
        CONFIGURATION_EDITED,
        WAL_DAMAGED,
        COMMITS_DISCARDED
    }

    /// A trouble that only a new copy of the primary ends.
    public static Trouble needsCopy(Code code, int backend, String cause) {
        return new Trouble(
                code,
                cause,
                "rebuild the server from a base backup: pgwatchdog database copy " + backend);
    }

    public boolean isNone() {
        return code == Code.NONE;
    }

    /// In one line.
    @Override
    public String toString() {
        return remedy.isEmpty() ? cause : cause + "; " + remedy;
    }
}
