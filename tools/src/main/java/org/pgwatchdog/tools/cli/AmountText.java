package org.pgwatchdog.tools.cli;

import java.util.List;
import org.pgwatchdog.tools.client.Status;

/// Sizes, durations and the progress of long steps as text for people.
final class AmountText {
    private static final List<String> UNITS = List.of("B", "kB", "MB", "GB", "TB");

    /// A shorter time without progress is normal, and is not mentioned.
    private static final long IDLE_MILLIS = 15_000;

    private AmountText() {}

    static String bytes(long count) {
        int unit = 0;
        long rest = count;
        while (rest >= 10_240 && unit < UNITS.size() - 1) {
            rest >>= 10;
            unit++;
        }
        return rest + " " + UNITS.get(unit);
    }

    static String duration(long millis) {
        long seconds = Math.round(millis / 1e3);
        if (seconds < 120) {
            return seconds + " s";
        }
        long minutes = Math.round(millis / 60e3);
        return minutes < 120 ? minutes + " min" : minutes / 60 + " h " + minutes % 60 + " min";
    }

    /// For example, "base backup running for 3 min, 20 GB of 80 GB (25%), about 9 min left".
    static String progress(Status.Step step) {
        StringBuilder text = new StringBuilder(step.name().replace('-', ' '));
        text.append(" running for ").append(duration(step.elapsedMs()));
        if (step.totalBytes() != null) {
            text.append(
                    ", %s of %s (%d%%)"
                            .formatted(
                                    bytes(step.doneBytes()),
                                    bytes(step.totalBytes()),
                                    step.percent()));
        } else if (step.doneBytes() > 0) {
            text.append(", ").append(bytes(step.doneBytes())).append(" so far");
        }
        if (step.idleMs() >= IDLE_MILLIS) {
            text.append(", no progress for ").append(duration(step.idleMs()));
        } else if (step.remainingMs() != null) {
            text.append(timeLeft(step.remainingMs()));
        }
        return text.toString();
    }

    static String timeLeft(long millis) {
        return ", about " + duration(millis) + " left";
    }
}
