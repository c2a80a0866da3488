package org.pgwatchdog.awsstandin.world;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The rules for changing the records of a hosted zone: in batches, all or nothing.
public final class ZoneRules {
    /// Resource records in one batch, UPSERTs counted twice.
    public static final int BATCH_RECORDS_MAX = 1000;

    private ZoneRules() {}

    /// What a change does with its record set.
    public enum Action {
        CREATE,
        DELETE,
        UPSERT
    }

    /// One change of a batch.
    public record Edit(Action action, RecordSet records) {}

    /// The times of a change.
    ///
    /// @param now when the batch arrived
    /// @param propagation from then until INSYNC
    /// @param processing how long a second batch for the zone is refused
    public record Timing(Instant now, Duration propagation, Duration processing) {}

    public static HostedZone zone(World world, String id) {
        HostedZone zone = world.hostedZones().get(id);
        if (zone == null) {
            throw new Refusal(404, "NoSuchHostedZone", "No hosted zone found with ID: " + id);
        }
        return zone;
    }

    /// ChangeResourceRecordSets. Each edit sees the results of the edits before it. If any is impossible, the whole
    /// batch is refused, with one text for each problem.
    public static ZoneChange change(
            World world, HostedZone zone, List<Edit> edits, String comment, Timing timing) {
        boolean busy =
                world.changes().values().stream()
                        .filter(one -> one.zoneId().equals(zone.id()))
                        .anyMatch(one ->
                                timing.now().isBefore(one.submittedAt().plus(timing.processing())));
        if (busy) {
            throw Refusal.bad(
                    "PriorRequestNotComplete",
                    "The request was rejected because Route 53 was still processing a prior"
                            + " request.");
        }
        checkSize(edits);
        SortedMap<RecordSet.Key, RecordSet> records = new TreeMap<>(zone.records());
        List<String> errors = new ArrayList<>();
        for (Edit edit : edits) {
            edit(zone, records, edit, errors);
        }
        if (!errors.isEmpty()) {
            throw invalid(errors);
        }
        world.hostedZones().put(zone.id(), zone.with(records));
        ZoneChange change =
                new ZoneChange(
                        world.newId("C0"),
                        zone.id(),
                        comment,
                        timing.now(),
                        timing.now().plus(timing.propagation()));
        world.changes().put(change.id(), change);
        return change;
    }

    private static void edit(
            HostedZone zone,
            SortedMap<RecordSet.Key, RecordSet> records,
            Edit edit,
            List<String> errors) {
        RecordSet wanted = edit.records();
        RecordSet present = records.get(wanted.key());
        if (!DnsName.isIn(wanted.key().name(), zone.name())) {
            errors.add(
                    "RRSet with DNS name "
                            + wanted.key().name()
                            + " is not permitted in zone "
                            + zone.name());
            return;
        }
        switch (edit.action()) {
            case CREATE, UPSERT -> {
                if (edit.action() == Action.CREATE && present != null) {
                    errors.add(
                            "Tried to create resource record set "
                                    + wanted.key()
                                    + " but it already exists");
                }
                conflict(zone, records, wanted).ifPresent(errors::add);
                records.put(wanted.key(), wanted);
            }
            case DELETE -> {
                if (present == null) {
                    errors.add(
                            "Tried to delete resource record set "
                                    + wanted.key()
                                    + " but it was not found");
                } else if (!present.sameAs(wanted)) {
                    errors.add(
                            "Tried to delete resource record set "
                                    + wanted.key()
                                    + " but the values provided do not match the current values");
                }
                records.remove(wanted.key());
            }
        }
    }

    /// The conflict of a new set with existing ones, if there is one: sets with and without an identifier for the same
    /// name and type, or a CNAME beside another type.
    private static Optional<String> conflict(
            HostedZone zone, SortedMap<RecordSet.Key, RecordSet> records, RecordSet wanted) {
        RecordSet.Key key = wanted.key();
        List<RecordSet.Key> sameName =
                records.keySet().stream().filter(one -> one.name().equals(key.name())).toList();
        boolean mixed =
                sameName.stream()
                        .filter(one -> one.type().equals(key.type()))
                        .anyMatch(one -> one.identifier().isEmpty() != key.identifier().isEmpty());
        if (mixed) {
            return Optional.of(
                    "RRSet with DNS name "
                            + key.name()
                            + ", type "
                            + key.type()
                            + (key.identifier().isEmpty()
                                    ? " cannot be created as other RRSets exist"
                                    : ", SetIdentifier "
                                            + key.identifier()
                                            + " cannot be created as a non-weighted set exists")
                            + " with the same name and type.");
        }
        return sameName.stream()
                .map(RecordSet.Key::type)
                .filter(type -> !type.equals(key.type()))
                .filter(type -> type.equals("CNAME") || key.type().equals("CNAME"))
                .findFirst()
                .map(type ->
                        "RRSet of type "
                                + key.type()
                                + " with DNS name "
                                + key.name()
                                + " is not permitted because a conflicting RRSet of type "
                                + type
                                + " with the same DNS name already exists in zone "
                                + zone.name());
    }

    private static void checkSize(List<Edit> edits) {
        long weight =
                edits.stream()
                        .mapToLong(edit ->
                                edit.records().values().size()
                                        * (edit.action() == Action.UPSERT ? 2L : 1L))
                        .sum();
        if (weight > BATCH_RECORDS_MAX) {
            throw invalid(
                    List.of("Number of records limit of " + BATCH_RECORDS_MAX + " exceeded."));
        }
    }

    private static Refusal invalid(List<String> errors) {
        return Refusal.bad("InvalidChangeBatch", "[" + String.join(", ", errors) + "]");
    }
}
