package org.pgwatchdog.replication;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.pgwatchdog.command.time.PeriodicWatch;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.database.StoredWal;
import org.pgwatchdog.replication.observation.CrashRecoveryProgress;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.Forecast;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.step.StepFailure;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Terminates the primary of this host if its crash recovery exceeds `replication_crash_recovery_timeout` and [CrashFailover] has
/// no objection. The cluster then replaces it like any primary that has exited. It also checks for an [UnrequestedShutdown].
///
/// It is a watch of its own, because the [StandbySupervisor] looks too seldom and can be waiting for the server.
final class CrashRecoveryWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CrashRecoveryWatch.class);

    private static final Duration SHORT_INTERVAL = Duration.ofMillis(250);
    private static final Duration LONG_INTERVAL = Duration.ofSeconds(2);

    /// The time between two decisions, each of which asks all servers.
    private static final Duration DECISION_INTERVAL = Duration.ofMillis(500);

    /// How long a decision waits for the reports of the recovering server and of detached backends.
    private static final Duration GRACE = Duration.ofMillis(100);

    private final ManagedServer database;
    private final LocalServer server;
    private final ClusterServers databases;
    private final Cluster cluster;
    private final Supplier<Duration> timeout;
    private final int backend;
    private final CrashRecoveryProgress progress;
    private final UnrequestedShutdown shutdown;
    private final PeriodicWatch watch;
    private TimeLimit decision = new TimeLimit(Duration.ZERO);
    private String loggedObjection = "";

    /// @param database a server of this host
    CrashRecoveryWatch(
            ManagedServer database,
            ClusterServers databases,
            Cluster cluster,
            Supplier<Duration> timeout) {
        this.database = database;
        this.server = database.installed().orElseThrow();
        this.databases = databases;
        this.cluster = cluster;
        this.timeout = timeout;
        this.backend = database.member().backend();
        this.progress = new CrashRecoveryProgress(server, this::hurry);
        this.shutdown = new UnrequestedShutdown(backend, server, cluster);
        this.watch =
                new PeriodicWatch(
                                "crash-recovery-" + backend,
                                this::check,
                                () -> progress.needsPolling() ? SHORT_INTERVAL : LONG_INTERVAL)
                        .atEnd(progress::close);
    }

    void start() {
        watch.start();
    }

    private void hurry() {
        watch.lookNow();
    }

    private void check() {
        try {
            Optional<Duration> elapsed = progress.update();
            if (elapsed.isEmpty()) {
                loggedObjection = "";
                shutdown.check();
                return;
            }
            database.lastAnswer().invalidate();
            boolean repeated = databases.repeatedFailovers().noteCrash();
            if (decision.spent()
                    && CrashFailover.exceeds(timeout.get(), elapsed.get(), walSinceCheckpoint())) {
                decision = new TimeLimit(DECISION_INTERVAL);
                decide(elapsed.get(), repeated);
            }
        } catch (IOException e) {
            progress.close();
            LOG.debug("the files of backend {} cannot be read", backend, e);
        } catch (StepFailure e) {
            logObjection(e.trouble().cause());
        }
    }

    /// A lower bound, because the last answer can be a few seconds old.
    private long walSinceCheckpoint() throws IOException {
        Report last = database.lastAnswer().get();
        return last.is(Report.State.PRIMARY)
                ? last.position().offset() - server.data().control().checkpoint().offset()
                : 0;
    }

    private void decide(Duration elapsed, boolean repeated) throws StepFailure, IOException {
        ClusterView view = cluster.view();
        if (view.primary() != backend || server.awaitsRestart()) {
            return;
        }
        long failoverOrders = database.failoverOrders();
        SortedMap<Integer, Report> reports =
                databases.lookAtAll(id -> id == backend || !view.isAttached(id), GRACE);
        if (reports.getOrDefault(backend, Report.unknown(backend)).answers()) {
            return;
        }
        Report primary = beforeCrash();
        reports.put(backend, primary);
        Forecast forecast = databases.forecast(reports.values(), false);
        Report successor = reports.getOrDefault(forecast.successor(), Report.unknown(-1));
        Optional<String> objection =
                new CrashFailover(view, forecast, primary, successor, repeated).objection(elapsed);
        if (objection.isPresent()) {
            logObjection(objection.get());
            return;
        }
        database.change(() -> {
            if (database.failoverOrders() == failoverOrders && progress.isRecovering()) {
                terminate(successor.backend());
            }
        });
    }

    /// The settings and slots of the primary are known only from an earlier answer, to this node or to another one.
    private Report beforeCrash() throws IOException {
        StoredWal wal = server.storedWal();
        Report stored =
                RebuildRules.ofFiles(backend, server.data().control().systemId(), wal)
                        .with(Report.State.PRIMARY);
        return Stream.of(database.lastAnswer().get(), databases.lastPrimary())
                .filter(one ->
                        one.backend() == backend
                                && one.is(Report.State.PRIMARY)
                                && one.timeline() == stored.timeline())
                .map(one -> one.advancedTo(stored))
                .findFirst()
                .orElse(stored);
    }

    /// The step ends first, because the leader keeps a primary whose recovery makes progress.
    private void terminate(int successor) throws IOException {
        progress.close();
        database.abandonRecovery();
        server.terminate();
        databases.repeatedFailovers().countEverywhere();
        cluster.tell(
                true,
                "backend "
                        + backend
                        + " was terminated, because its crash recovery takes longer than replication_crash_recovery_timeout and backend "
                        + successor
                        + " can take over");
    }

    private void logObjection(String objection) {
        if (!objection.equals(loggedObjection)) {
            loggedObjection = objection;
            cluster.tell(
                    true,
                    "backend " + backend + " continues its crash recovery, because " + objection);
        }
    }

    @Override
    public void close() {
        watch.close();
    }
}
