package org.pgwatchdog.bridge.conf;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Typed access to the values of a configuration that is being loaded, and the list of its problems. For one thread.
final class ConfigValues {
    private final EffectiveValues effective;
    private final Set<String> rejected;
    private final ConfProblems problems;
    private final ConfProblems warnings;

    /// Access to checked values.
    ///
    /// @param rejected keys whose written value is invalid
    ConfigValues(
            EffectiveValues effective,
            Set<String> rejected,
            ConfProblems problems,
            ConfProblems warnings) {
        this.effective = effective;
        this.rejected = Set.copyOf(rejected);
        this.problems = problems;
        this.warnings = warnings;
    }

    /// Access to values that were accepted before.
    ConfigValues(EffectiveValues effective) {
        this(effective, Set.of(), new ConfProblems(), new ConfProblems());
    }

    EffectiveValues effective() {
        return effective;
    }

    /// True with `watchdog_protocol = '3'`.
    boolean isLegacy() {
        ConfEntry protocol = effective.entries().get("watchdog_protocol");
        return protocol != null && protocol.value().equals("3");
    }

    /// Whether the nodes are described by the names of 3.x.
    boolean hasOldNames() {
        return isLegacy() && todaysNodeKeys().isEmpty();
    }

    /// The written keys that describe nodes by the names of today.
    List<String> todaysNodeKeys() {
        List<String> keys = new ArrayList<>();
        for (NodeKey key : NodeKey.values()) {
            indexes(key.today()).forEach(index -> keys.add(key.today() + index));
        }
        return keys;
    }

    /// The key by which this configuration gives a node's host or port.
    String key(NodeKey key, int node) {
        return hasOldNames() ? key.old(node) : key.today() + node;
    }

    /// True if the key was written, validly or not.
    boolean isWritten(String key) {
        return effective.entries().containsKey(key) || rejected.contains(key);
    }

    /// Whether a problem with the key's value has been reported already.
    boolean isRejected(String key) {
        return rejected.contains(key);
    }

    /// Whether a parameter is empty, and not because its value was refused.
    boolean isMissing(String name) {
        return text(name).isEmpty() && !isRejected(name);
    }

    /// The canonical text of a key. If it is not written, that of the same parameter without an index, if there is one;
    /// otherwise the default.
    String text(String key) {
        Parameter parameter = Parameters.of(key);
        boolean fallsBack = parameter.index() == Parameter.Index.OPTIONAL && !isWritten(key);
        ConfEntry entry = effective.entries().get(fallsBack ? parameter.name() : key);
        return entry == null ? defaultOf(parameter) : entry.value();
    }

    /// The canonical default, which 4.x has changed for some parameters.
    String defaultOf(Parameter parameter) {
        String text =
                isLegacy() ? LegacyParameters.defaultText(parameter) : parameter.defaultText();
        return parameter.kind().canonical(text).orElseThrow();
    }

    boolean flag(String name) {
        return text(name).equals("on");
    }

    int whole(String name) {
        return Integer.parseInt(text(name));
    }

    Duration time(String name) {
        return nanos(text(name));
    }

    /// The enum constant whose name is the value in upper case.
    <E extends Enum<E>> E choice(String name, Class<E> type) {
        return Enum.valueOf(type, text(name).toUpperCase(Locale.ROOT).replace('-', '_'));
    }

    /// The text of a parameter, or nothing if it is empty.
    Optional<String> optional(String name) {
        return Optional.of(text(name)).filter(text -> !text.isEmpty());
    }

    List<String> list(String name, char separator) {
        return ValueText.list(text(name), separator);
    }

    /// A path; relative ones start at the first file's directory.
    Path path(String name, Path fallback) {
        String text = text(name);
        if (text.isEmpty()) {
            return fallback;
        }
        try {
            return effective.directory().resolve(text).normalize();
        } catch (InvalidPathException impossible) {
            problem(name, "is not a valid path", "a path");
            return fallback;
        }
    }

    /// The same for a path that may be switched off by the empty text.
    Optional<Path> optionalPath(String name) {
        return optional(name).map(_ -> path(name, effective.directory()));
    }

    /// The indexes that occur in written keys of the parameter, in order.
    NavigableSet<Integer> indexes(String name) {
        TreeSet<Integer> indexes = new TreeSet<>();
        TreeSet<String> keys = new TreeSet<>(effective.entries().keySet());
        keys.addAll(rejected);
        for (String key : keys.tailSet(name, false)) {
            if (!key.startsWith(name)) {
                break;
            }
            if (Parameters.stem(key).equals(name) && key.length() > name.length()) {
                indexes.add(Integer.parseInt(key.substring(name.length())));
            }
        }
        return indexes;
    }

    /// The written keys of an indexed or plain parameter, in order.
    List<String> keys(String name) {
        List<String> keys = new ArrayList<>();
        if (isWritten(name)) {
            keys.add(name);
        }
        indexes(name).forEach(index -> keys.add(name + index));
        return keys;
    }

    /// The position of a key; empty if it is not written, or has an invalid value.
    Optional<ConfSource> source(String key) {
        return Optional.ofNullable(effective.entries().get(key)).map(ConfEntry::source);
    }

    /// Reports a problem with a key, at its position if it is written.
    void problem(String key, String wrong, String valid) {
        problems.add(about(key, wrong, valid));
    }

    void warning(String key, String wrong, String valid) {
        warnings.add(about(key, wrong, valid));
    }

    boolean hasProblems() {
        return !problems.isEmpty();
    }

    private ConfProblem about(String key, String wrong, String valid) {
        Optional<ConfEntry> entry = Optional.ofNullable(effective.entries().get(key));
        boolean secret = Parameters.find(key).map(Parameter::secret).orElse(false);
        return new ConfProblem(
                entry.map(ConfEntry::source),
                key,
                entry.map(found -> secret ? "***" : shown(found)),
                wrong,
                valid);
    }

    /// Shows times in seconds; they are stored in nanoseconds.
    private static String shown(ConfEntry entry) {
        boolean isTime =
                Parameters.find(entry.key())
                        .map(parameter -> parameter.kind() instanceof Kind.Time)
                        .orElse(false);
        return isTime && !entry.value().isEmpty()
                ? ValueText.shown(nanos(entry.value()))
                : entry.value();
    }

    private static Duration nanos(String text) {
        return Duration.ofNanos(Long.parseLong(text));
    }
}
