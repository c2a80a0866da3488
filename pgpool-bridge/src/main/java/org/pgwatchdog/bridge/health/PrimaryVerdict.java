package org.pgwatchdog.bridge.health;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;

/// Determines the primary by the native rules (`verify_backend_node_status` and `find_primary_node`, pgpool_main.c).
/// Pure.
///
/// @param primary the backend to write to, if there is one; the last of several, as natively
/// @param statuses by backend
public record PrimaryVerdict(OptionalInt primary, SortedMap<Integer, Status> statuses) {
    /// The status of a backend.
    public enum Status {
        PRIMARY,
        STANDBY,
        /// A primary beside the true one, which is to be detached (`detach_false_primary`).
        INVALID,
        /// Neither: the backend is down, does not answer, or is a surplus primary that is not to be detached.
        UNUSED
    }

    private static final int VERSION_9_6 = 90_600;

    public PrimaryVerdict {
        statuses = Collections.unmodifiableSortedMap(new TreeMap<>(statuses));
    }

    /// Determines the statuses.
    ///
    /// | primaries | standbys | `detach_false_primary` | result |
    /// |---|---|---|---|
    /// | 0 or 1 | any | off | as reported |
    /// | several | none | off | the first is primary, the others are unused |
    /// | several | none | on | the first is primary, the others are invalid |
    /// | any | some | off | as reported |
    /// | any | some | on | if all standbys follow one primary, the others are invalid; else as reported |
    ///
    /// @param backends at least those of the sightings
    public static PrimaryVerdict of(
            List<BackendTarget> backends,
            List<BackendSighting> sightings,
            boolean detachFalsePrimary) {
        SortedMap<Integer, Status> statuses = new TreeMap<>();
        List<Integer> primaries = new ArrayList<>();
        List<BackendSighting> standbys = new ArrayList<>();
        boolean recent = false;
        for (BackendSighting sighting : sightings) {
            recent |= sighting.serverVersion() >= VERSION_9_6;
            switch (sighting.role()) {
                case PRIMARY -> {
                    primaries.add(sighting.id());
                    statuses.put(sighting.id(), Status.PRIMARY);
                }
                case STANDBY -> {
                    standbys.add(sighting);
                    statuses.put(sighting.id(), Status.STANDBY);
                }
                case UNKNOWN -> statuses.put(sighting.id(), Status.UNUSED);
            }
        }
        Collections.sort(primaries);
        if (standbys.isEmpty()) {
            for (int id : primaries.subList(Math.min(1, primaries.size()), primaries.size())) {
                statuses.put(id, detachFalsePrimary ? Status.INVALID : Status.UNUSED);
            }
        } else if (detachFalsePrimary && recent) {
            banFalse(backends, primaries, standbys, statuses);
        }
        return new PrimaryVerdict(lastPrimary(statuses), statuses);
    }

    /// The true primary is the one that all standbys follow. Without one, no primary is marked as invalid.
    private static void banFalse(
            List<BackendTarget> backends,
            List<Integer> primaries,
            List<BackendSighting> standbys,
            SortedMap<Integer, Status> statuses) {
        List<Integer> followedByAll =
                backends.stream()
                        .filter(backend -> primaries.contains(backend.id()))
                        .filter(backend ->
                                standbys.stream()
                                        .allMatch(standby ->
                                                standby.receiver()
                                                        .filter(from -> from.leadsTo(backend))
                                                        .isPresent()))
                        .map(BackendTarget::id)
                        .toList();
        if (followedByAll.isEmpty()) {
            return;
        }
        for (int id : primaries) {
            if (!followedByAll.contains(id)) {
                statuses.put(id, Status.INVALID);
            }
        }
    }

    private static OptionalInt lastPrimary(SortedMap<Integer, Status> statuses) {
        OptionalInt last = OptionalInt.empty();
        for (var entry : statuses.entrySet()) {
            if (entry.getValue() == Status.PRIMARY) {
                last = OptionalInt.of(entry.getKey());
            }
        }
        return last;
    }
}
