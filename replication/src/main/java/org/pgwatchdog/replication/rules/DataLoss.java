package org.pgwatchdog.replication.rules;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.Lineage.Relation;
import org.pgwatchdog.replication.rules.Report.State;

/// What would be lost if the cluster went on from the most advanced standby.
///
/// @param names the `application_name` of each backend
/// @param standbys the servers whose positions are final, because they receive nothing any more
/// @param unknown the other servers that may have WAL which the standbys lack
/// @param furthest the most advanced of the standbys
/// @param record the cluster record, which may not be in use
/// @param compared the backends that are known to have no commit that `furthest` lacks
record DataLoss(
        Map<Integer, String> names,
        Succession.Wish wish,
        List<Report> standbys,
        List<Report> unknown,
        Report furthest,
        ClusterRecord record,
        Set<Integer> compared) {
    /// The most WAL that any server is known to have had beyond the standbys.
    long bytes() {
        Stream<Report> last =
                Stream.of(wish.lastPrimary())
                        .filter(one -> isLost(one) && standbys.stream().noneMatch(this::isLost));
        return Stream.concat(last, unknown.stream()).mapToLong(this::bytesOnlyOn).max().orElse(0);
    }

    /// How much of the cluster's WAL this server has beyond the standbys.
    long bytesOnlyOn(Report one) {
        if (one.timeline() == 0) {
            return 0;
        }
        Relation relation = Timelines.relation(one, furthest);
        boolean counts =
                relation == Relation.SAME_TIMELINE
                        || (isLost(one) && relation != Relation.ANCESTOR);
        return counts ? Lineage.of(one).bytesMissingIn(Lineage.of(furthest)) : 0;
    }

    private boolean isLost(Report one) {
        return one.backend() == wish.lost();
    }

    /// Whether the lost primary acknowledged commits only after a standby had confirmed them.
    boolean isSynchronous() {
        return isRecorded() || isSynchronous(sourceOfSettings());
    }

    /// Whether the record tells where every commit of the lost primary is.
    boolean isRecorded() {
        int lost = wish.lost();
        return record.isInUse()
                && (lost < 0 || lost == record.primary() || record.replaced().contains(lost))
                && !sourceOfSettings().has(Flag.COMMITS_LOCALLY);
    }

    private Report sourceOfSettings() {
        return wish.lastPrimary().is(State.PRIMARY) ? wish.lastPrimary() : furthest;
    }

    static boolean isSynchronous(Report server) {
        return SynchronousStandbys.of(server.server().synchronousNames()).count() > 0
                && !server.has(Flag.COMMITS_LOCALLY);
    }

    /// Why a commit that was acknowledged synchronously may be on none of the standbys.
    Optional<String> missingCommit() {
        return missingByRecord().or(() -> isRecorded() ? Optional.empty() : missingBySettings());
    }

    private Optional<String> missingByRecord() {
        if (!record.isInUse()
                || standbys.stream().anyMatch(one -> one.backend() == record.primary())) {
            return Optional.empty();
        }
        if (record.standbys().isEmpty()) {
            return Optional.of(
                    "backend "
                            + record.primary()
                            + " has no synchronous standby, so a committed row may be only there");
        }
        return record.standbys().stream()
                .filter(id -> !compared.contains(id))
                .findFirst()
                .map(id ->
                        "a committed row may be only on the synchronous standby " + describe(id));
    }

    private Optional<String> missingBySettings() {
        if (standbys.stream().anyMatch(this::isLost)) {
            // The old primary has everything that it acknowledged.
            return Optional.empty();
        }
        List<Integer> missing =
                unknown.stream().map(Report::backend).filter(id -> id != wish.lost()).toList();
        // Suppose A was the primary, B alone confirmed its last commits, B was promoted, and now B
        // is lost while A is away. Unless C has reached B's timeline, it may lack those commits.
        List<Integer> writers =
                hasReachedLostPrimary()
                        ? List.of(wish.lost())
                        : Stream.concat(Stream.of(wish.lost()), missing.stream()).toList();
        return Stream.concat(Stream.of(wish.lastPrimary()), standbys.stream())
                .map(one -> one.server().synchronousNames())
                .filter(setting ->
                        writers.stream().anyMatch(writer -> mayBeLost(setting, writer, missing)))
                .findFirst()
                .map(setting ->
                        "with synchronous_standby_names = '"
                                + setting
                                + "', a committed row may be only on "
                                + (missing.isEmpty()
                                        ? "a standby that is not a backend"
                                        : describe(missing.getFirst())));
    }

    private String describe(int backend) {
        return unknown.stream()
                .filter(one -> one.backend() == backend && one.answers())
                .findFirst()
                .map(one ->
                        "backend "
                                + backend
                                + ", which cannot take part in the failover: "
                                + Fitness.whyNotComparable(one))
                .orElse("backend " + backend + ", which does not answer");
    }

    private boolean hasReachedLostPrimary() {
        List<Relation> relations =
                Stream.concat(Stream.of(wish.lastPrimary()), unknown.stream())
                        .filter(one -> isLost(one) && one.timeline() > 0)
                        .map(one -> Timelines.relation(one, furthest))
                        .toList();
        return !relations.isEmpty()
                && relations.stream()
                        .allMatch(it -> it == Relation.SAME_TIMELINE || it == Relation.ANCESTOR);
    }

    /// Whether the lost primary and the missing backends were enough to confirm a commit to that one of them.
    private boolean mayBeLost(String setting, int writer, List<Integer> missing) {
        List<String> confirmers =
                Stream.concat(Stream.of(wish.lost()), missing.stream())
                        .filter(id -> id != writer)
                        .map(id -> names.getOrDefault(id, ""))
                        .toList();
        return SynchronousStandbys.of(setting).mayBeLost(names.values(), confirmers);
    }

    /// An amount of WAL in the units of `pg_size_pretty`.
    static String size(long bytes) {
        if (bytes < 1 << 10) {
            return bytes + " bytes";
        }
        return bytes < 1 << 20
                ? (bytes >> 10) + " kB"
                : String.format(Locale.ROOT, "%.1f MB", bytes / (double) (1 << 20));
    }
}
