package org.pgwatchdog.replication;

import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.progress.LongStep;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.replication.rules.ClusterView;

/// Completes a shutdown of an attached server that pgwatchdog has not requested. PostgreSQL refuses all logins during a shutdown, and
/// can wait without a limit: for a session in a smart shutdown, and for a standby or the archive in a fast one. When the server has
/// exited, the cluster replaces or detaches it as usual. Used by one thread, which may block.
final class UnrequestedShutdown {
    /// How long the shutdown is left alone, so that short transactions can finish.
    private static final Duration GRACE = Duration.ofSeconds(5);

    private final int backend;
    private final LocalServer server;
    private final Cluster cluster;
    private @Nullable TimeLimit grace;

    UnrequestedShutdown(int backend, LocalServer server, Cluster cluster) {
        this.backend = backend;
        this.server = server;
        this.cluster = cluster;
    }

    /// Examines the server. Call it every few seconds.
    void check() throws IOException {
        if (!isInProgress()) {
            grace = null;
        } else if (mayIntervene() && server.isShutdownStuck()) {
            cluster.tell(
                    true,
                    "the shutdown of backend "
                            + backend
                            + " seems stuck, as after a request during crash recovery; completing it");
            server.completeShutdown();
        } else if (!canBeReplaced()) {
            grace = null;
        } else if (grace == null) {
            grace = new TimeLimit(GRACE);
        } else if (grace.spent()) {
            grace = null;
            cluster.tell(
                    true,
                    "backend "
                            + backend
                            + " refuses logins, because a shutdown was requested outside maintenance mode; ending its sessions so that the other servers can take over");
            server.completeShutdown();
        }
    }

    private boolean isInProgress() throws IOException {
        return server.data().isShuttingDown()
                && server.runs()
                && LongStep.runningIn(server.data().path()).stream()
                        .noneMatch(step -> step.is(LongStep.Kind.SHUTDOWN));
    }

    private boolean canBeReplaced() {
        ClusterView view = cluster.view();
        return view.inTouch()
                && mayIntervene()
                && view.isAttached(backend)
                && view.attached().size() > 1;
    }

    private boolean mayIntervene() {
        return !cluster.view().paused() && !cluster.isInMaintenance();
    }
}
