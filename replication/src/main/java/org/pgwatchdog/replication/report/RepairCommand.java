package org.pgwatchdog.replication.report;

import org.pgwatchdog.replication.rules.Trouble;

/// The command that the remedy of a [Trouble] names. It follows from the code, which every release sends.
public enum RepairCommand {
    NONE,
    /// `pgwatchdog database follow`.
    FOLLOW,
    /// `pgwatchdog database copy`.
    COPY;

    private static final String PRECONDITION = "this command needs a quorum and a running primary";

    public static RepairCommand advisedFor(Trouble.Code code) {
        return switch (code) {
            case STOPPED, NEEDS_REWIND -> FOLLOW;
            case DISK_BROKEN,
                    START_FAILED,
                    NOT_STREAMING,
                    LOG_MISSING,
                    OTHER_DATABASE,
                    NO_DATABASE,
                    AHEAD_OF_PRIMARY,
                    SECOND_PRIMARY,
                    REWIND_REFUSED,
                    REWIND_FAILED,
                    COPY_FAILED,
                    WAL_DAMAGED ->
                    COPY;
            default -> NONE;
        };
    }

    /// Whether the advised command needs a primary. A stopped server can be started without one.
    public static boolean needsPrimary(Trouble.Code code) {
        return advisedFor(code) != NONE && code != Trouble.Code.STOPPED;
    }

    /// Returns the problem that remains after this command has failed. It advises the same command only if it says what to do first.
    public Trouble afterFailure(Trouble trouble) {
        String advice =
                switch (trouble.code()) {
                    case NEEDS_REWIND, COPY_FAILED -> "";
                    case DISK_BROKEN -> "check the disk and the directory";
                    case WAL_DAMAGED -> "check its disk";
                    case START_FAILED, NOT_STREAMING -> "see its server log";
                    // The remedy can begin with a way to make the rewind possible.
                    case REWIND_REFUSED -> trouble.remedy() + "; " + PRECONDITION;
                    default -> PRECONDITION;
                };
        return advisedFor(trouble.code()) != this || advice.isEmpty()
                ? trouble
                : new Trouble(trouble.code(), trouble.cause(), advice + "; see pgwatchdog status");
    }
}
