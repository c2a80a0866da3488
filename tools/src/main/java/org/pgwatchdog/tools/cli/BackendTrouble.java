package org.pgwatchdog.tools.cli;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.pgwatchdog.daemon.status.HistoryEntry;
import org.pgwatchdog.tools.client.Status.Backend;

/// How bad the backends of a status document are, and so which errors of any node may still explain it.
enum BackendTrouble {
    /// All are attached and answer.
    NONE,
    /// One is detached or does not answer, but clients can write.
    SOME,
    /// The primary does not answer, or there is none.
    NO_PRIMARY;

    /// Who is called because nothing can be written may come hours later.
    private static final Duration OUTAGE_MAX = Duration.ofHours(12);

    static BackendTrouble in(List<Backend> backends, BackendAnswers answers) {
        boolean needsPrimary =
                backends.stream().anyMatch(one -> one.isPrimary() || one.role().equals("standby"));
        if (needsPrimary && backends.stream().filter(Backend::isPrimary).allMatch(answers::isBad)) {
            return NO_PRIMARY;
        }
        return backends.stream().anyMatch(answers::isBad) ? SOME : NONE;
    }

    /// This node's warnings together with the latest errors that may explain the trouble, the oldest first.
    ///
    /// @param errors those of all nodes, the oldest first
    List<HistoryEntry> explained(List<HistoryEntry> own, List<HistoryEntry> errors, Instant now) {
        Instant since = now.minus(this == NO_PRIMARY ? OUTAGE_MAX : LatestWarnings.AGE_MAX);
        Map<String, HistoryEntry> latest = new LinkedHashMap<>();
        for (HistoryEntry error : errors.reversed()) {
            if (error.at().isAfter(since) && latest.size() < LatestWarnings.COUNT_MAX) {
                // A command that fails again says the same, but for the number of its event.
                latest.putIfAbsent(error.text().replaceAll("event \\S+", ""), error);
            }
        }
        return Stream.concat(own.stream(), latest.values().stream())
                .distinct()
                .sorted(Comparator.comparing(HistoryEntry::at))
                .toList();
    }
}
