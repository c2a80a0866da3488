package org.pgwatchdog.tools.demo;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/// Events from several sources, ordered by time and shown relative to one moment.
final class DemoTimeline {
    private final Instant origin;
    private final List<Fact> facts = new ArrayList<>();

    private record Fact(Instant at, String source, String text) {}

    DemoTimeline(Instant origin) {
        this.origin = origin;
    }

    /// Adds an event, unless it is older than that moment.
    void add(Instant at, String source, String text) {
        if (!at.isBefore(origin)) {
            facts.add(new Fact(at, source, text));
        }
    }

    /// The timeline, one line per event, oldest first.
    List<String> lines() {
        return facts.stream()
                .sorted(Comparator.comparing(Fact::at))
                .map(fact ->
                        String.format(
                                Locale.ROOT,
                                "  +%5d ms  %-7s %s",
                                Duration.between(origin, fact.at()).toMillis(),
                                fact.source(),
                                fact.text()))
                .toList();
    }
}
