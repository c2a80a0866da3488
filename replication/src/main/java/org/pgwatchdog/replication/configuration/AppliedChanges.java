package org.pgwatchdog.replication.configuration;

import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// The stored changes that a server has applied. They distinguish a missed change from a later manual edit.
///
/// The file lies beside `postgresql.auto.conf`, and is kept, copied and restored with it. After the line
/// `pgwatchdog applied 1`, each line has a key, a version and a digest. The access rules may lie outside the data directory,
/// so their key contains the number of the backend.
final class AppliedChanges {
    private static final String HEADER = "pgwatchdog applied 1\n";
    private static final String RULES = "rules-";
    private static final Pattern LINE = Pattern.compile("(?m)^(\\S+) ([0-9]{1,18}) (\\w*)$");

    private final int backend;
    private final Map<String, Mark> marks = new TreeMap<>();

    /// @param digest of the value that pgwatchdog has left in the files; empty for none
    record Mark(long version, String digest) {}

    /// A text in another format counts as empty.
    AppliedChanges(int backend, String text) {
        this.backend = backend;
        LINE.matcher(text.startsWith(HEADER) ? text : "")
                .results()
                .forEach(line ->
                        marks.put(
                                line.group(1),
                                new Mark(Long.parseLong(line.group(2)), line.group(3))));
    }

    Mark of(StoredChange stored) {
        return marks.getOrDefault(key(stored), new Mark(0, ""));
    }

    /// Whether the data directory was copied from a server that had already applied these rules.
    boolean wasCopiedAfter(StoredChange stored) {
        return stored.isOfRules()
                && marks.entrySet().stream()
                        .anyMatch(one ->
                                one.getKey().startsWith(RULES)
                                        && one.getValue().version() >= stored.version());
    }

    void put(StoredChange stored, Mark mark) {
        marks.put(key(stored), mark);
    }

    private String key(StoredChange stored) {
        return stored.isOfRules() ? RULES + backend : stored.change().name();
    }

    String text() {
        var text = new StringBuilder(HEADER);
        marks.forEach((key, mark) ->
                text.append(key + " " + mark.version() + " " + mark.digest() + "\n"));
        return text.toString();
    }
}
