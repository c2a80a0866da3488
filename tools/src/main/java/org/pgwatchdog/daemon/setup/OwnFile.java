package org.pgwatchdog.daemon.setup;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.bridge.conf.ConfEdit;
import org.pgwatchdog.bridge.conf.ConfEntry;

/// Adds lines to `/etc/pgwatchdog/pgwatchdog.conf`. An existing line stays, unless an option requires another value.
/// Both cases are reported.
final class OwnFile {
    private static final String HEAD =
            """
            # What pgwatchdog reads over pgpool.conf. "pgwatchdog setup" adds what is missing, and
            # leaves alone what is here.
            """;

    private final Configuration conf;
    private final ConfEdit edit;
    private final StringBuilder added = new StringBuilder();
    private final List<String> told = new ArrayList<>();
    private String reason = "";

    /// @param content the current content; empty if there is no file
    OwnFile(Configuration conf, byte[] content) {
        this.conf = conf;
        this.edit = new ConfEdit(conf.ownFile(), content);
    }

    void put(Line line) {
        Optional<ConfEntry> present = conf.own().flatMap(own -> own.find(line.key()));
        String text = line.key() + " = " + ConfEdit.written(line.value());
        if (present.isEmpty()) {
            if (!line.reason().isEmpty() && !line.reason().equals(reason)) {
                added.append("\n# ").append(line.reason()).append('\n');
            }
            added.append(text).append('\n');
            reason = line.reason();
        } else if (!present.get().value().equals(line.value())) {
            String now = present.get().source() + ": " + line.key() + " = ";
            if (line.isAsked()) {
                edit.set(line.key(), line.value());
                told.add(
                        now + ConfEdit.written(line.value()) + " (changed, " + line.reason() + ")");
            } else {
                told.add(
                        now
                                + ConfEdit.written(present.get().value())
                                + " stays; setup would say "
                                + ConfEdit.written(line.value()));
            }
        }
    }

    /// The added lines, each with its reason above it; empty if nothing was missing.
    String added() {
        return added.toString();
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
