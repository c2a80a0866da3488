package org.pgwatchdog.replication;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.pgwatchdog.replication.epoch.FullRecord;
import org.pgwatchdog.replication.epoch.RecordAuthority;
import org.pgwatchdog.replication.report.Outage;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Rollback;

/// Makes the cluster record the authority on which server is the primary (docs/development/invariants.md). A server that has become a
/// primary outside a failover either enters the record, or is terminated and compared with the others as a standby.
record RecordedPrimary(ClusterServers databases, Cluster cluster) implements RecordAuthority {
    /// How long a suspended primary waits for a record that cannot be read.
    private static final Duration RECORD_MAX = Duration.ofSeconds(10);

    @Override
    public Optional<Decision> decide(boolean elected, List<Integer> running) {
        FullRecord record = databases.records().readFromMajority().orElse(null);
        if (record == null) {
            return Optional.empty();
        }
        if (!record.base().isInUse()) {
            return Optional.of(withoutRecord());
        }
        if (elected) {
            record = claim(record).orElse(record);
        }
        return judge(record, running);
    }

    private Decision withoutRecord() {
        return new Decision(databases.records().known().base().version(), -1, List.of());
    }

    /// Stores a new version, so that a former leader can no longer store a choice that rests on what it has seen before.
    ///
    /// @return empty if the record could not be written
    private Optional<FullRecord> claim(FullRecord record) {
        return Optional.of(databases.records().change(record.base(), FullRecord::renewed))
                .filter(stored -> !stored.base().isUnknown());
    }

    private Optional<Decision> judge(FullRecord record, List<Integer> running) {
        ClusterRecord base = record.base();
        List<Integer> others = running.stream().filter(id -> id != base.primary()).toList();
        ClusterView view = others.isEmpty() ? ClusterView.OUT_OF_TOUCH : cluster.view();
        if (!view.inTouch() || cluster.isInMaintenance()) {
            return Optional.of(naming(record, List.of()));
        }
        for (int id : others) {
            // A failover that waits for an operator has disconnected the standbys, so a promotion
            // by hand is that operator's choice.
            boolean fillsVacancy = databases.isCutOff(id) && !running.contains(base.primary());
            if ((fillsVacancy || id == view.primary()) && !base.replaced().contains(id)) {
                Report server = databases.look(id);
                if (record.mayAdopt(server, databases.names())) {
                    return adopt(record, server, fillsVacancy).or(() -> afterFailedWrite(record));
                }
            }
        }
        return Optional.of(naming(record, others));
    }

    /// The backend status names an unrecorded primary after maintenance mode, and after a forced promotion that could not be recorded.
    ///
    /// @return empty if the record could not be written
    private Optional<Decision> adopt(FullRecord record, Report server, boolean fillsVacancy) {
        if (!fillsVacancy && !record.base().bound().isReachedBy(server)) {
            return claim(record).map(stored -> naming(stored, List.of(server.backend())));
        }
        return Optional.of(enter(record, server))
                .filter(stored -> !stored.base().isUnknown())
                .map(stored -> naming(stored, List.of()));
    }

    /// With stored members, no promotion bypasses the record, so the leader asks again.
    private Optional<Decision> afterFailedWrite(FullRecord record) {
        return record.members().isStored() ? Optional.empty() : Optional.of(withoutRecord());
    }

    /// Stores this server as the primary, with the outcomes of `RecordStore.replace`.
    FullRecord enter(FullRecord record, Report server) {
        FullRecord next = record.adopting(server);
        FullRecord stored = databases.records().replace(record, next);
        if (stored.equals(next)) {
            cluster.tell(
                    true,
                    "backend "
                            + server.backend()
                            + " was promoted outside a failover, and is now the primary in the cluster record");
        }
        return stored;
    }

    private static Decision naming(FullRecord record, List<Integer> rejected) {
        return new Decision(record.base().version(), record.base().primary(), rejected);
    }

    /// Whether the backend status names another primary than the record, so that the leader must correct it. Returns at once.
    boolean contradicts(ClusterView view) {
        return contradicts(databases.records().known().base(), view);
    }

    /// A failover waits until each lost server that the record names as the primary or as a former one is detached. If the backend
    /// status takes such a server for a standby, no node votes on it soon. Neither does any while no attached standby accepts connections.
    void detachIfLost(ClusterView view) {
        ClusterRecord record = databases.records().known().base();
        if (!record.isInUse() || cluster.isInMaintenance()) {
            return;
        }
        for (int id : view.attached()) {
            boolean named = id == record.primary() || record.replaced().contains(id);
            boolean isTakenForStandby =
                    !view.paused() && view.primary() >= 0 && id != view.primary();
            if (named && (isTakenForStandby || lacksVotes(record, view)) && isLost(id)) {
                cluster.setAttached(id, false)
                        .ifPresent(why ->
                                cluster.tell(true, "could not detach backend " + id + ": " + why));
            }
        }
    }

    /// The nodes vote only if another attached backend answers, and a standby that accepts no connections cannot be attached.
    private boolean lacksVotes(ClusterRecord record, ClusterView view) {
        List<Report> servers =
                Stream.concat(record.standbys().stream(), view.attached().stream())
                        .flatMap(id -> databases.recent(id, RECORD_MAX).stream())
                        .toList();
        return servers.stream().anyMatch(Outage::staysStarting)
                && servers.stream()
                        .noneMatch(one -> one.answers() && view.isAttached(one.backend()));
    }

    private boolean isLost(int backend) {
        return !cluster.isHostAlive(backend)
                && databases
                        .recent(backend, RECORD_MAX)
                        .filter(one -> one.is(Report.State.UNKNOWN))
                        .isPresent();
    }

    boolean contradicts(ClusterRecord record, ClusterView view) {
        return record.isInUse()
                && view.primary() >= 0
                && view.primary() != record.primary()
                && !cluster.isInMaintenance();
    }

    @Override
    public boolean mayResume(int backend) {
        ClusterRecord record = databases.records().read();
        return record.permitsResuming(backend)
                && (record.isInUse() || !new UnrecordedFailover(databases).isReplacing(backend));
    }

    @Override
    public <T> T whileResuming(int backend, Supplier<T> promotion) {
        return databases.whileResuming(backend, promotion);
    }

    @Override
    public boolean wasReplaced(int backend) {
        ClusterRecord record = databases.records().readOrLocal(RECORD_MAX);
        if (!record.isInUse() && !record.isUnknown()) {
            return new UnrecordedFailover(databases).hasReplaced(backend);
        }
        return !record.permitsResuming(backend)
                && !Rollback.mayBeLaterPrimary(record, databases.look(backend), databases.names());
    }

    @Override
    public void promotedByMistake(int backend, boolean mistaken) {
        databases.local().stream()
                .filter(one -> one.member().backend() == backend)
                .forEach(one -> one.promotedByMistake(mistaken));
    }
}
