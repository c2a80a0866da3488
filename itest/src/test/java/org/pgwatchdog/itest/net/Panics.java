package org.pgwatchdog.itest.net;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/// The PANICs in the logs of the PostgreSQL servers of one network. An unexpected one is an incident, so the test fails when it
/// closes the network. Hosts are identified by their names, which they keep when they boot again.
public final class Panics {
    private static final String LEVEL = "PANIC:  ";

    /// The time and the process, as PostgreSQL's default `log_line_prefix` has them. They identify a message that another program quotes.
    private static final Pattern ORIGIN =
            Pattern.compile("\\d\\d:\\d\\d:\\d\\d\\.\\d{3} \\w+ \\[\\d+]");

    private final List<Expected> expected = new ArrayList<>();
    private final Set<String> seen = new HashSet<>();
    private final List<String> unexpected = new ArrayList<>();

    private record Expected(String host, String words) {}

    Panics() {}

    synchronized void expect(String host, String words) {
        expected.add(new Expected(host, words));
    }

    /// Records the PANICs that have not been seen before, and keeps the log if one is unexpected.
    synchronized void search(String host, String log) {
        for (String line : log.lines().filter(one -> one.contains(LEVEL)).toList()) {
            if (seen.add(host + " " + identity(line)) && !isExpected(host, line)) {
                String name = "%s_panic%d.log".formatted(host, seen.size());
                unexpected.add(
                        "%s, but %s has logged '%s'; see %s"
                                .formatted(
                                        Safety.NO_PANIC, host, line, FailureLogs.keep(name, log)));
            }
        }
    }

    /// Returns the unexpected PANICs since the last call. They are no longer incidents, so the caller must report them.
    public synchronized List<String> take() {
        List<String> taken = List.copyOf(unexpected);
        unexpected.clear();
        return taken;
    }

    private boolean isExpected(String host, String line) {
        return expected.stream()
                .anyMatch(one -> one.host().equals(host) && line.contains(one.words()));
    }

    private static String identity(String line) {
        return ORIGIN.matcher(line.substring(0, line.indexOf(LEVEL)))
                .results()
                .reduce((_, later) -> later)
                .map(origin -> origin.group())
                .orElse(line);
    }
}
