package org.pgwatchdog.tools.setup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.pgwatchdog.bridge.conf.ConfEdit;
import org.pgwatchdog.bridge.conf.ConfEntry;
import org.pgwatchdog.daemon.parameters.NodeParameters;

/// Adds lines to `/etc/pgwatchdog/pgwatchdog.conf`. An existing line stays, unless an option requires another value.
/// Both cases are reported.
final class OwnFile {
    private static final String HEAD =
            """
            # What pgwatchdog reads over pgpool.conf. "pgwatchdog setup" adds what is missing, and
            # leaves alone what is here.
            """;

    private static final String HIDDEN = "...";

    private final Configuration conf;
    private final ConfEdit edit;
    private final StringBuilder added = new StringBuilder();
    private final List<String> told = new ArrayList<>();
    private final Set<String> addedKeys = new HashSet<>();
    private String lastReason = "";

    /// Begins with the present content, if there is any.
    OwnFile(Configuration conf) throws IOException {
        this(conf, conf.own().isPresent() ? Files.readAllBytes(conf.presentOwn()) : new byte[0]);
    }

    /// Begins with a changed content, in which only other parameters differ than those that will be added.
    OwnFile(Configuration conf, byte[] content) {
        this.conf = conf;
        this.edit = new ConfEdit(conf.ownFile(), content);
    }

    /// Adds a line, unless the file or the cluster has a value for this key.
    void add(String key, String value, String reason) {
        if (!conf.inherited().has(key)) {
            put(key, value, reason, false);
        }
    }

    /// Adds a line, unless pgpool.conf, this file or the cluster has a value for this key.
    void addIfUnset(String key, String value, String reason) {
        if (conf.value(key).isEmpty()) {
            add(key, value, reason);
        }
    }

    /// Adds a line that an option requires, or replaces the one that is there.
    void require(String key, String value, String reason) {
        put(key, value, reason, true);
    }

    /// @param value without quotes
    /// @param reason why the line is needed; empty if the reason of the line before applies
    /// @param isAsked whether an option requires it
    void put(String key, String value, String reason, boolean isAsked) {
        Optional<ConfEntry> present = conf.own().flatMap(own -> own.find(key));
        String written = ConfEdit.written(value);
        if (present.isEmpty()) {
            if (!addedKeys.add(key)) {
                return;
            }
            if (!reason.isEmpty() && !reason.equals(lastReason)) {
                added.append("\n# ").append(reason).append('\n');
            }
            added.append(key + " = " + written + "\n");
            lastReason = reason;
        } else if (!present.get().value().equals(value)) {
            String now = present.get().source() + ": " + key + " = ";
            if (isAsked) {
                edit.set(key, value);
                told.add(
                        now
                                + (NodeParameters.isConfidential(key) ? HIDDEN : written)
                                + " (changed, "
                                + reason
                                + ")");
            } else {
                told.add(
                        now
                                + ConfEdit.written(present.get().value())
                                + " is kept; setup would write "
                                + written);
            }
        }
    }

    /// The added lines for the report, each with its reason above it; empty if nothing was missing.
    String added() {
        return added.toString().lines().map(OwnFile::shown).collect(Collectors.joining("\n"));
    }

    private static String shown(String line) {
        String key = line.replaceFirst(" = .*", "");
        return NodeParameters.isConfidential(key) ? key + " = " + HIDDEN : line;
    }

    /// What happened to existing lines with other values.
    List<String> told() {
        return List.copyOf(told);
    }

    boolean isChanged() {
        return !added.isEmpty() || !edit.changes().isEmpty();
    }

    byte[] content() {
        String before = new String(edit.content(), StandardCharsets.ISO_8859_1);
        String head = before.isBlank() ? HEAD : "";
        String gap = before.isEmpty() || before.endsWith("\n") ? "" : "\n";
        byte[] utf8 = (gap + head + added).getBytes(StandardCharsets.UTF_8);
        return (before + new String(utf8, StandardCharsets.ISO_8859_1))
                .getBytes(StandardCharsets.ISO_8859_1);
    }
}
