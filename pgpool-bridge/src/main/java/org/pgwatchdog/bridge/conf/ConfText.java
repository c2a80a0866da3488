package org.pgwatchdog.bridge.conf;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// A configuration file that is being converted: single lines are renamed, set, commented out or added, and all others
/// stay as they are, byte for byte. Records the changes. Works on bytes read as Latin-1 characters. For one thread.
final class ConfText {
    private final Path file;
    private final List<String> lines;
    private final TreeMap<Integer, ConfLine.Setting> settings = new TreeMap<>();
    private final Map<String, List<Integer>> places = new TreeMap<>();
    private final Map<Integer, List<String>> before = new TreeMap<>();
    private final Map<Integer, List<String>> after = new TreeMap<>();
    private final List<ConfChange> changes = new ArrayList<>();

    /// A file's content. Lines that are no settings are kept as they are.
    ConfText(Path file, byte[] content) {
        this.file = file;
        this.lines =
                new ArrayList<>(
                        Arrays.asList(
                                new String(content, StandardCharsets.ISO_8859_1).split("\n", -1)));
        for (int index = 0; index < lines.size(); index++) {
            Optional<ConfLine.Setting> setting = parsed(lines.get(index));
            if (setting.isPresent()) {
                settings.put(index, setting.get());
                places.computeIfAbsent(setting.get().key(), _ -> new ArrayList<>()).add(index);
            }
        }
    }

    /// True if the key is set anywhere.
    boolean has(String key) {
        return places.containsKey(key);
    }

    /// The effective value of `key`.
    Optional<String> value(String key) {
        return has(key) ? Optional.of(setting(key).value()) : Optional.empty();
    }

    /// True if the key is set to the empty text.
    boolean isEmpty(String key) {
        return value(key).equals(Optional.of(""));
    }

    /// The effective value of `key` as it is written, with its quotes, in Latin-1 characters.
    String written(String key) {
        ConfLine.Setting setting = setting(key);
        return lines.get(last(key)).substring(setting.valueStart(), setting.valueEnd());
    }

    /// The line of the effective setting of `key`, from 1.
    int line(String key) {
        return last(key) + 1;
    }

    /// The first of `keys` that is set.
    Optional<String> firstOf(List<String> keys) {
        return keys.stream().filter(this::has).findFirst();
    }

    /// Renames the setting and keeps its value.
    void rename(String key, String newKey) {
        replace(key, setting(key).keyEnd(), newKey);
        note(last(key), key + " is now " + newKey);
    }

    /// Gives the setting another name and value.
    ///
    /// @param value as it is to be written, with quotes
    void set(String key, String newKey, String value, String why) {
        replace(key, setting(key).valueEnd(), newKey + " = " + latin1(value));
        note(last(key), key + " is now " + newKey + ": " + why);
    }

    /// Replaces the effective line of `key` from the key's start to `end`.
    private void replace(String key, int end, String text) {
        dropOverridden(key);
        String line = lines.get(last(key));
        lines.set(
                last(key), line.substring(0, setting(key).keyStart()) + text + line.substring(end));
    }

    /// Comments out all lines of `key` without an explanation.
    void unset(String key) {
        places.getOrDefault(key, List.of())
                .forEach(index -> lines.set(index, "#" + lines.get(index)));
    }

    /// Comments out all lines of `key` and adds the reason above them.
    void commentOut(String key, String reason) {
        for (int index : places.getOrDefault(key, List.of())) {
            off(index, key, reason);
        }
    }

    /// Adds a line below the setting `anchor` and its comment, or at the end of the file.
    ///
    /// @param line as it is to be written
    void insert(Optional<String> anchor, String line, String why) {
        String name = line.substring(0, line.indexOf(' '));
        put(anchor, latin1(line), name + " is added" + (why.isEmpty() ? "" : ": " + why));
    }

    private void put(Optional<String> anchor, String line, String note) {
        int index = anchor.filter(this::has).map(this::last).orElseGet(this::lastLine);
        int place = index;
        while (place + 1 < lines.size() && lines.get(place + 1).matches("[ \\t]+#.*")) {
            place++;
        }
        String ending = lines.get(index).endsWith("\r") ? "\r" : "";
        after.computeIfAbsent(place, _ -> new ArrayList<>()).add(line + ending);
        note(index, note);
    }

    /// Adds a line that gives `name` the value of `source`, at the same place as [#insert].
    void insertCopy(Optional<String> anchor, String name, String source) {
        String value = written(source);
        put(anchor, name + " = " + value, name + " is added, with the value of " + source);
    }

    /// Records a remark about the setting `key`.
    void remark(String key, String text) {
        note(has(key) ? last(key) : -1, text);
    }

    /// The changes, sorted by line; those about the whole file come last.
    List<ConfChange> changes() {
        return changes.stream()
                .sorted(
                        Comparator.comparingInt(change ->
                                change.where().line() == 0
                                        ? Integer.MAX_VALUE
                                        : change.where().line()))
                .toList();
    }

    /// The file's new content.
    byte[] content() {
        List<String> all = new ArrayList<>();
        for (int index = 0; index < lines.size(); index++) {
            all.addAll(before.getOrDefault(index, List.of()));
            all.add(lines.get(index));
            all.addAll(after.getOrDefault(index, List.of()));
        }
        return String.join("\n", all).getBytes(StandardCharsets.ISO_8859_1);
    }

    /// Removes all settings of the key except the last, which natives use: under a new name the others would only
    /// confuse.
    private void dropOverridden(String key) {
        List<Integer> all = places.getOrDefault(key, List.of());
        for (int index : all.subList(0, all.size() - 1)) {
            off(index, key, "overridden by line " + line(key));
        }
    }

    private void off(int index, String key, String reason) {
        String line = lines.get(index);
        String ending = line.endsWith("\r") ? "\r" : "";
        before.computeIfAbsent(index, _ -> new ArrayList<>())
                .add("# " + latin1(reason) + ":" + ending);
        lines.set(index, "#" + line);
        note(index, key + " is commented out: " + reason);
    }

    /// The last line that has content.
    private int lastLine() {
        int last = lines.size() - 1;
        return last > 0 && lines.get(last).isBlank() ? last - 1 : last;
    }

    private int last(String key) {
        return Optional.ofNullable(places.get(key)).orElseThrow().getLast();
    }

    private ConfLine.Setting setting(String key) {
        return Optional.ofNullable(settings.get(last(key))).orElseThrow();
    }

    private void note(int index, String text) {
        changes.add(new ConfChange(new ConfSource(file, index + 1), text));
    }

    private static Optional<ConfLine.Setting> parsed(String line) {
        try {
            // Blanks take the place of a byte-order mark, so that the positions are those of the
            // line.
            boolean isMarked = line.startsWith("\u00ef\u00bb\u00bf");
            return ConfLine.parse(isMarked ? "   " + line.substring(3) : line);
        } catch (ConfLine.SyntaxError _) {
            return Optional.empty();
        }
    }

    private static String latin1(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }
}
