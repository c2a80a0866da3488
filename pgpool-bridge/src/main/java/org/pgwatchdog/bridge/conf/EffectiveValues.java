package org.pgwatchdog.bridge.conf;

import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/// The values from which a [WatchdogSettings] was built: what was written, in canonical spelling, with secrets read
/// from their files. Prints no values.
public final class EffectiveValues {
    private final Map<String, ConfEntry> entries;
    private final Path directory;
    private final int nodeId;

    /// Holds checked values.
    ///
    /// @param entries by canonical key
    /// @param directory of the first file
    /// @param nodeId this node, -1 if that could not be found out
    EffectiveValues(Map<String, ConfEntry> entries, Path directory, int nodeId) {
        this.entries = new TreeMap<>(entries);
        this.directory = directory;
        this.nodeId = nodeId;
    }

    Map<String, ConfEntry> entries() {
        return entries;
    }

    /// These values after a change. A new value has no line in any file.
    EffectiveValues with(UnaryOperator<Map<String, String>> change) {
        Map<String, String> values = new TreeMap<>();
        entries.forEach((key, entry) -> values.put(key, entry.value()));
        Map<String, ConfEntry> changed = new TreeMap<>();
        change.apply(values)
                .forEach((key, value) -> {
                    ConfEntry before = entries.get(key);
                    changed.put(
                            key,
                            new ConfEntry(
                                    key,
                                    value,
                                    before == null
                                            ? new ConfSource(directory, 0)
                                            : before.source()));
                });
        return new EffectiveValues(changed, directory, nodeId);
    }

    Path directory() {
        return directory;
    }

    int nodeId() {
        return nodeId;
    }

    @Override
    public String toString() {
        return entries.size() + " settings";
    }
}
