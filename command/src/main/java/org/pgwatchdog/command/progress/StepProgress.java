package org.pgwatchdog.command.progress;

import java.time.Duration;
import java.util.Objects;

/// The state of a long step at one moment. It is sent to other nodes, so the names of its components must not change.
///
/// @param name the [label][LongStep.Kind#label] of its kind; a later release may have further kinds
/// @param doneBytes zero if unknown
/// @param totalBytes an estimate; zero if unknown
/// @param remainingMillis an estimate; [#UNKNOWN] if there is none
/// @param idleMillis the time since it last made progress
public record StepProgress(
        String name,
        long doneBytes,
        long totalBytes,
        long elapsedMillis,
        long remainingMillis,
        long idleMillis) {
    public static final long UNKNOWN = -1;

    public StepProgress {
        if (!Objects.requireNonNull(name).matches("[a-z0-9-]{1,40}")) {
            throw new IllegalArgumentException("invalid name of a step");
        }
    }

    public boolean is(LongStep.Kind kind) {
        return name.equals(kind.label());
    }

    /// Whether it has made no progress for [LongStep#STALL_LIMIT].
    public boolean isStalled() {
        return isStall(idleMillis);
    }

    /// Whether this time without progress is a stall.
    public static boolean isStall(long idleMillis) {
        return Duration.ofMillis(idleMillis).compareTo(LongStep.STALL_LIMIT) >= 0;
    }
}
