package org.pgwatchdog.simulator.replication;

import java.time.Duration;
import java.util.Optional;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.Confirmations;
import org.pgwatchdog.replication.rules.SenderCheck;
import org.pgwatchdog.replication.rules.SynchronousSet;
import org.pgwatchdog.replication.rules.SynchronousSet.Step;

/// Runs the real [SynchronousSet] for one database, as `SynchronousKeeper` does.
final class SimSynchronousKeeper {
    private static final long CALM = 2000;
    private static final long BRIEF = 100;

    /// How long `BlockedPort` waits for a node that does not answer.
    private static final long PORT_ANSWER = 1200;

    private final World world;
    private final SimDaemon daemon;
    private final SimPostgres database;
    private Optional<SynchronousSet> rules = Optional.empty();
    private ClusterView refreshedFor = ClusterView.OUT_OF_TOUCH;

    /// Counts the pauses, so that one which was cut short does not start a second round.
    private long pauses;

    private boolean pausing;
    private long alertUntil;

    SimSynchronousKeeper(World world, SimDaemon daemon) {
        this.world = world;
        this.daemon = daemon;
        this.database = world.databases.get(daemon.host.id);
        again(0);
    }

    void hurry() {
        alertUntil = world.now() + CALM;
        if (pausing) {
            again(0);
        }
    }

    private void again(long pause) {
        long number = ++pauses;
        pausing = true;
        boolean alert = rules.isEmpty() && world.now() < alertUntil;
        daemon.after(
                alert ? Math.min(pause, BRIEF) : pause,
                () -> {
                    if (number == pauses) {
                        pausing = false;
                        round();
                    }
                });
    }

    private void round() {
        ClusterView view = daemon.host.view();
        if (view.inTouch() && !view.equals(refreshedFor)) {
            daemon.record.read(_ -> {});
        }
        refreshedFor = view;
        if ((view.inTouch() && view.primary() != database.id) || !database.isPrimary()) {
            rules = Optional.empty();
            asStandby(view);
            again(CALM);
            return;
        }
        if (!database.answers() || (!view.inTouch() && rules.isEmpty())) {
            again(CALM);
            return;
        }
        Confirmations own = world.mutant.forSynchronousSet(database.synchronous.observe());
        Duration now = Duration.ofMillis(world.now());
        SynchronousSet current =
                rules.filter(one -> one.timeline() == own.timeline())
                        .orElseGet(() ->
                                new SynchronousSet(
                                        database.id,
                                        world.plan.limits(),
                                        world.plan.names(),
                                        now,
                                        own));
        rules = Optional.of(current);
        if (world.mutant != Mutant.WRITES_THE_RECORD_WITHOUT_COMPARISON) {
            current.noteCopy(daemon.host.copy.record());
        }
        current.evidenceIs(daemon.evidence);
        Step step = current.next(now, view, own);
        SenderCheck senders = current.senders();
        world.checker.reported(database.id, senders.warning());
        if (world.mutant != Mutant.TRUSTS_THE_NAME_OF_A_WAL_SENDER) {
            senders.reportsToRequest()
                    .forEach(id -> daemon.look(id, report -> senders.answered(id, report)));
        }
        take(current, step);
    }

    private void asStandby(ClusterView view) {
        ClusterRecord record = daemon.host.copy.record();
        if (record.isInUse()
                && record.primary() != database.id
                && view.primary() >= 0
                && database.streamsFrom(view.primary())) {
            database.synchronous.configure(
                    SynchronousSet.standbySetting(
                            database.id, world.plan.limits(), world.plan.names()));
        }
    }

    private void take(SynchronousSet current, Step step) {
        if (!(step instanceof Step.Rest)) {
            world.log(
                    "primary "
                            + database.id
                            + ": "
                            + (step instanceof Step.Store store ? "stores " + store.next() : step));
        }
        switch (step) {
            case Step.Rest(boolean briefly) -> again(briefly ? BRIEF : CALM);
            case Step.Store(ClusterRecord expected, ClusterRecord next) -> {
                if (isSkipped(expected, next)) {
                    current.stored(next);
                    again(0);
                    return;
                }
                daemon.after(portCheck(expected, next), () -> store(current, expected, next));
            }
            case Step.Configure(String setting) -> {
                database.synchronous.configure(setting);
                again(BRIEF);
            }
            case Step.Checkpoint _, Step.Release _ -> again(BRIEF);
        }
    }

    /// The time that `BlockedPort` takes. It never expects a failover here, because no fault blocks only PostgreSQL's port.
    private long portCheck(ClusterRecord expected, ClusterRecord next) {
        boolean asks =
                next.standbys().isEmpty()
                        && !expected.standbys().isEmpty()
                        && daemon.host.view().attached().size() > 1;
        return asks && !world.databases.stream().allMatch(one -> daemon.host.reaches(one.host))
                ? PORT_ANSWER
                : 0;
    }

    private void store(SynchronousSet current, ClusterRecord expected, ClusterRecord next) {
        daemon.record.replace(
                expected,
                next,
                result -> {
                    if (!result.equals(next)) {
                        world.log("primary " + database.id + " has " + result);
                    }
                    current.stored(result);
                    again(result.isUnknown() ? CALM : 0);
                });
    }

    /// These mutants continue without storing the record.
    private boolean isSkipped(ClusterRecord expected, ClusterRecord next) {
        if (!next.forked().equals(expected.forked())) {
            return world.mutant.overlooksForks();
        }
        if (expected.standbys().isEmpty()) {
            return false;
        }
        if (world.mutant == Mutant.LOWERS_THE_COUNT_IN_THE_SETTING_FIRST) {
            return next.confirmations() < expected.confirmations();
        }
        return next.standbys().isEmpty()
                ? world.mutant == Mutant.COMMITS_ALONE_WITHOUT_THE_RECORD
                : world.mutant == Mutant.ADDS_A_STANDBY_WITHOUT_THE_RECORD
                        && !expected.standbys().containsAll(next.standbys());
    }
}
