package org.pgwatchdog.replication.configuration;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pgwatchdog.replication.ConfigurationChange;

/// The changes that the cluster remembers: for each parameter and for the access rules, the one with the highest version.
/// Copies can be merged in any order with the same result, so the nodes need no leader to agree on them.
///
/// @param changes the oldest first
public record StoredChanges(List<StoredChange> changes) {
    public static final StoredChanges NONE = new StoredChanges(List.of());

    public StoredChanges {
        Map<String, StoredChange> latest = new TreeMap<>();
        changes.forEach(one ->
                latest.merge(
                        one.change().name(), one, (a, b) -> b.version() > a.version() ? b : a));
        changes =
                latest.values().stream()
                        .sorted(Comparator.comparingLong(StoredChange::version))
                        .toList();
    }

    public StoredChanges with(List<StoredChange> others) {
        return new StoredChanges(Stream.concat(changes.stream(), others.stream()).toList());
    }

    /// The stored change that this one would replace.
    public Optional<StoredChange> replacedBy(ConfigurationChange change) {
        return changes.stream()
                .filter(one -> one.change().name().equals(change.name()))
                .findFirst();
    }

    /// Zero if there are no changes.
    public long highestVersion() {
        return changes.isEmpty() ? 0 : changes.getLast().version();
    }

    /// Identifies this copy, without revealing a value.
    public String digest() {
        return StoredChange.digest(
                changes.stream()
                        .map(one -> Long.toString(one.version()))
                        .collect(Collectors.joining(",")));
    }
}
