package org.pgwatchdog.replication;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.replication.order.Request;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.MaintenanceMode;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.rules.Upkeep;
import org.pgwatchdog.replication.sql.Sql;
import org.pgwatchdog.replication.step.Polling;
import org.pgwatchdog.replication.step.StepFailure;
import org.pgwatchdog.session.SessionException;

/// The nodes' part of a [RollingRestart]. Blocks, with a limit.
record Restarts(ClusterServers databases, Cluster cluster) {
    /// How long a primary that has completed its start may take to accept writes, and the cluster to use it again.
    private static final Duration RETURN = Duration.ofSeconds(60);

    /// The parameters that only a restart changes, without those that describe one host or one role.
    private static final String SETTINGS =
            """
            SELECT lower(name), setting, pending_restart FROM pg_settings
            WHERE (context = 'postmaster' OR name = 'server_version') AND name !~
                '_file$|^(data_directory|listen_addresses|cluster_name|restore_command)$|^(unix_socket|primary|recovery)_'\
            """;

    /// Answers [Order.Kind#SETTINGS].
    static Reply settings(ManagedServer database, Sql sql) throws StepFailure, SessionException {
        Report report = database.session().freshReport();
        Map<String, String> values = new TreeMap<>();
        List<String> changes = new ArrayList<>();
        // This query brings pending_restart up to date in the session, even if the server has not
        // been reloaded.
        sql.ask("SELECT count(*) FROM pg_file_settings");
        try {
            for (List<String> row : sql.ask(SETTINGS)) {
                String name = row.getFirst();
                boolean pending = row.getLast().equals("t");
                String value =
                        name.equals("server_version")
                                ? database.installedServer().installedVersion()
                                : pending
                                        ? database.installedServer().configuredValue(name)
                                        : row.get(1);
                values.put(name, value);
                if (!value.equals(row.get(1))) {
                    changes.add(name);
                }
            }
        } catch (IOException e) {
            throw StepFailure.of(e);
        }
        if (report.details().warning(Trouble.Code.CONFIGURATION_ERROR).isEmpty()) {
            requireStartable(database);
        }
        return Reply.of(withSettings(report, values)).withText(String.join(" ", changes));
    }

    /// The same report with these settings, and without its measurements.
    static Report withSettings(Report report, Map<String, String> values) {
        Details details = report.details();
        return report.with(
                new Details(
                        details.history(),
                        details.upstream(),
                        details.flags(),
                        values,
                        details.warnings(),
                        details.logicalSlots()));
    }

    /// The files may have been edited by hand, or a slot may have been created since `database set` checked them.
    private static void requireStartable(ManagedServer database) throws StepFailure {
        Optional<String> error = database.installedServer().startupError();
        if (error.isPresent()) {
            throw StepFailure.of("PostgreSQL would not start again: " + error.get());
        }
    }

    /// Restarts a server of this host.
    ///
    /// @param asPrimary whether the sender expects it to be the primary
    Reply here(ManagedServer database, StandbySupervisor supervisor, boolean asPrimary) {
        int backend = database.member().backend();
        try {
            boolean isPrimary = database.report().is(Report.State.PRIMARY);
            if (isPrimary && (asPrimary || cluster.isInMaintenance())) {
                Reply _ =
                        cluster.announceRestart(backend, () -> restartPrimary(database)).orThrow();
            } else if (isPrimary) {
                throw StepFailure.of("backend " + backend + " has become the primary");
            } else if (asPrimary) {
                throw StepFailure.of("backend " + backend + " is no longer the primary");
            } else {
                restartStandby(database, supervisor);
            }
        } catch (StepFailure e) {
            return Reply.failed(backend, e.trouble());
        }
        cluster.tell(false, "backend " + backend + " is restarted at an operator's request");
        return Reply.of(database.report());
    }

    private static Reply restartPrimary(ManagedServer database) {
        int backend = database.member().backend();
        try {
            database.change(() -> database.installedServer().restartAsPrimary());
            // The state of a primary is unknown until it accepts connections.
            boolean _ = Polling.until(RETURN, () -> !database.report().is(Report.State.UNKNOWN));
            if (!database.report().is(Report.State.PRIMARY)) {
                throw StepFailure.of("it has not started as the primary; see pgwatchdog status");
            }
            database.change(() -> database.installedServer().tidyAfterStart());
            return Reply.done(backend, "");
        } catch (StepFailure e) {
            return Reply.failed(backend, e.trouble());
        }
    }

    private void restartStandby(ManagedServer database, StandbySupervisor supervisor)
            throws StepFailure {
        int backend = database.member().backend();
        long failoverOrders = database.failoverOrders();
        ClusterView view = cluster.view();
        if (view.primary() < 0 || view.primary() == backend) {
            throw StepFailure.of("the cluster has no other primary");
        }
        database.setLeaving(true);
        try {
            if (view.isAttached(backend)) {
                Optional<String> refusal = cluster.setAttached(backend, false);
                if (refusal.isPresent()) {
                    throw StepFailure.of(
                            "backend " + backend + " cannot be detached: " + refusal.get());
                }
                boolean _ = Waits.sleep(HostDrain.POOLS);
            }
            database.change(() -> {
                if (database.failoverOrders() != failoverOrders) {
                    throw StepFailure.of("a failover has begun");
                }
                database.installedServer().stop();
                database.installedServer().start(false);
            });
        } finally {
            database.setLeaving(false);
            if (view.isAttached(backend)) {
                supervisor.order(Upkeep.Order.FOLLOW);
            }
        }
    }

    /// Restarts the primary without a switchover. Runs on the leader. The server stays fenced and keeps its permit, so a
    /// standby takes over if it does not start or if its host is lost.
    Reply ofPrimary(int backend) throws StepFailure {
        if (cluster.isInMaintenance()) {
            throw StepFailure.of(MaintenanceMode.OBSTACLE);
        }
        if (cluster.view().primary() != backend) {
            throw StepFailure.of("backend " + backend + " is no longer the primary");
        }
        return cluster.leadRestart(backend, () -> restartAndWait(backend));
    }

    private Reply restartAndWait(int backend) {
        Reply reply = databases.send(new Request.Restart(backend, true).order());
        if (!reply.succeeded()) {
            return reply;
        }
        boolean _ = Polling.until(RETURN, () -> isReplaced(backend) || serves(backend));
        return !isReplaced(backend) && serves(backend)
                ? reply
                : Reply.failed(
                        backend,
                        "backend " + backend + " does not accept writes after its restart");
    }

    private boolean isReplaced(int backend) {
        int primary = cluster.view().primary();
        return primary >= 0 && primary != backend;
    }

    /// Nodes of an earlier release may have detached it during the restart.
    private boolean serves(int backend) {
        if (!databases.look(backend).is(Report.State.PRIMARY)) {
            return false;
        }
        if (!cluster.view().isAttached(backend)) {
            Optional<String> _ = cluster.setAttached(backend, true);
        }
        return cluster.view().primary() == backend;
    }
}
