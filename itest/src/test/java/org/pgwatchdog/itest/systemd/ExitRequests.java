package org.pgwatchdog.itest.systemd;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.systemd.BootJournal.Exit;

/// Knows which exits of the daemon on one host the test has asked for. A stop job counts as requested if it began while the test
/// was running a command there that can cause one. Any other exit must have been announced with [#expectExit]. Thread-safe.
final class ExitRequests {
    /// Tests run these programs all the time while they wait, and none of them may stop the service.
    private static final Set<String> OBSERVERS =
            Set.of("pgwatchdog", "journalctl", "psql", "curl", "cat", "test");

    private record Span(Instant begin, Instant end) {
        boolean contains(Instant time) {
            return !time.isBefore(begin) && !time.isAfter(end);
        }
    }

    private final List<Span> commands = new ArrayList<>();
    private int expectedExits;

    /// Runs a command that has these words, and notes its time.
    Command during(List<String> words, Supplier<Command> command) {
        Instant begin = Instant.now();
        Command result = command.get();
        if (!OBSERVERS.contains(words.getFirst()) && !words.contains("show")) {
            add(new Span(begin, Instant.now()));
        }
        return result;
    }

    /// Accepts all later stop jobs.
    void beginShutdown() {
        add(new Span(Instant.now(), Instant.MAX));
    }

    synchronized void expectExit() {
        expectedExits++;
    }

    /// If there are too many exits, the result includes the announced ones, because nothing shows which those are.
    synchronized List<Exit> unrequested(List<Exit> exits) {
        List<Exit> others =
                exits.stream()
                        .filter(exit -> exit.stopJob().filter(this::isDuringCommand).isEmpty())
                        .toList();
        return others.size() > expectedExits ? others : List.of();
    }

    private synchronized void add(Span span) {
        commands.add(span);
    }

    private boolean isDuringCommand(Instant time) {
        return commands.stream().anyMatch(span -> span.contains(time));
    }
}
