package org.pgwatchdog.bridge.conf;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Sets single parameters in a configuration file. All other lines stay as they are, byte for byte; a parameter that is
/// not set yet is added at the end.
public final class ConfEdit {
    private final ConfText text;
    private final Path file;
    private final List<Change> changes = new ArrayList<>();

    /// A parameter that got another value.
    ///
    /// @param where its line; the one after the last line if it was not set before
    /// @param before its previous value as it was written; empty if it was not set
    /// @param value its new value, with quotes if it needs them
    public record Change(ConfSource where, String key, Optional<String> before, String value) {}

    /// An edit of `content`.
    ///
    /// @param file the file with this content, for the positions of changes
    public ConfEdit(Path file, byte[] content) {
        this.file = file;
        this.text = new ConfText(file, content);
    }

    /// Sets `key`, unless it has that value already.
    ///
    /// @param value the value that pgpool should read, without quotes
    public void set(String key, String value) {
        String written = written(value);
        Optional<String> before = text.value(key);
        if (before.equals(Optional.of(value))) {
            return;
        }
        int line = text.has(key) ? text.line(key) : 0;
        Optional<String> shown = before.map(_ -> text.written(key));
        if (before.isPresent()) {
            text.set(key, key, written, "");
        } else {
            text.insert(Optional.empty(), key + " = " + written, "");
        }
        changes.add(new Change(new ConfSource(file, line), key, shown, written));
    }

    /// Comments out the lines of `key`. This is not listed among the [#changes].
    public void unset(String key) {
        text.unset(key);
    }

    /// The changes, in the order of the calls.
    public List<Change> changes() {
        return List.copyOf(changes);
    }

    /// The new content.
    public byte[] content() {
        return text.content();
    }

    /// The form in which a value must be written: words and numbers as they are, everything else in quotes.
    public static String written(String value) {
        if (value.matches("on|off|[0-9]{1,9}")) {
            return value;
        }
        return "'" + value.replaceAll("(?<!\\\\)'", "''") + "'";
    }
}
