package org.pgwatchdog.replication;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.DivergedWal;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.database.StoredWal;
import org.pgwatchdog.database.Upstream;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.database.control.ServerControl;
import org.pgwatchdog.database.rebuild.NoSpaceException;
import org.pgwatchdog.database.rebuild.ProgramContinues;
import org.pgwatchdog.database.rebuild.RebuildMethod;
import org.pgwatchdog.database.rebuild.ServerRebuild;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Slots;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.step.StepFailure;
import org.pgwatchdog.session.SessionException;

/// Replaces the files of a server with a base backup of the primary or with a restored backup. One thread.
record Rebuild(
        StandbyActions actions, ManagedServer database, ClusterServers databases, Cluster cluster) {
    /// How long a complete backup waits for a primary if the old database still exists. A failover may need that database.
    private static final Duration PRIMARY_WAIT = Duration.ofSeconds(3);

    /// The same on a node that has just started.
    private static final Duration PRIMARY_WAIT_AFTER_START = Duration.ofSeconds(30);

    private interface Work {
        Optional<Path> run() throws IOException;
    }

    void run(StandbyActions.Basis basis, RebuildRequest request) throws StepFailure {
        int primary = basis.primary().backend();
        ServerControl server = database.server();
        if (server.diskHangs()) {
            throw failure(
                    "the rebuild failed, and the data directory is unchanged: the disk does not answer",
                    "");
        }
        DiscardPrecautions precautions =
                new DiscardPrecautions(database, databases, cluster, basis, request.forced());
        if (request.method() != RebuildMethod.COPY && !server.rebuild().isDiscarded()) {
            precautions.checkRunning(databases.plan().names());
        }
        Upstream upstream = actions.admitted(basis);
        boolean restores = request.method().usesCommand();
        if (!restores) {
            actions.awaitCheckpoint(basis);
        }
        var source = new ServerRebuild.Source(upstream, basis.primary().server().version(), 0);
        var supervision = new Supervision(server, Optional.of(precautions), PRIMARY_WAIT);
        rebuild(
                server,
                () -> {
                    if (database.failoverOrders() != basis.failoverOrders()) {
                        throw new IOException(
                                StepFailure.of(
                                        "the server was not rebuilt, because a failover has begun"));
                    }
                    actions.tell(
                            false,
                            restores
                                    ? "is being rebuilt by replication_rebuild_command"
                                    : "is being rebuilt from a base backup of backend " + primary);
                    Optional<Path> old =
                            server.rebuild().run(request.method(), source, supervision);
                    actions.forgetReplacedSource(basis);
                    return old;
                });
    }

    /// Completes the rebuild that an earlier process has begun.
    void resume() throws StepFailure {
        ServerControl server = database.server();
        actions.tell(false, "was being rebuilt when pgwatchdog ended: resuming");
        var supervision = new Supervision(server, Optional.empty(), PRIMARY_WAIT_AFTER_START);
        rebuild(server, () -> server.rebuild().resume(supervision));
    }

    /// A failed backup is removed last and without the lock, because a failover must not wait for that.
    private void rebuild(ServerControl server, Work work) throws StepFailure {
        try {
            database.change(() -> replaceAndStart(server, work));
        } finally {
            database.setRebuiltWhileRunning(false);
            server.rebuild().removeFailedBackup();
        }
    }

    private void replaceAndStart(ServerControl server, Work work)
            throws StepFailure, SessionException {
        boolean wasRunning = server.runs();
        try {
            database.setRebuiltWhileRunning(
                    wasRunning && server.data().role() == DataDirectory.Role.STANDBY);
            database.repair(() -> {
                Optional<Path> old = work.run();
                Optional<LocalServer> local = database.installed();
                if (local.isPresent()) {
                    new MissingFilesMark(local.get().data().path()).remove();
                }
                actions.tell(
                        false,
                        "has been rebuilt" + (old.isPresent() ? describeOldFiles(old.get()) : ""));
            });
        } catch (ProgramContinues e) {
            throw StepFailure.of(e);
        } catch (IOException e) {
            if (wasRunning && !server.isHalfReplaced() && !server.rebuild().isDiscarded()) {
                actions.startAfterFailure();
            }
            throw e.getCause() instanceof StepFailure refusal ? refusal : failure(server, e);
        }
        actions.start(false);
    }

    private static String describeOldFiles(Path old) throws IOException {
        return new DataDirectory(old)
                .directories().stream()
                        .map(Path::toString)
                        .collect(
                                Collectors.joining(
                                        ", ", "; its old files are in ", " until you remove them"));
    }

    private StepFailure failure(ServerControl server, IOException e) {
        String reason = StepFailure.reason(e);
        if (server.isHalfReplaced()) {
            return failure(
                    "the base backup is complete, but could not be moved into place: " + reason,
                    "");
        }
        if (server.rebuild().isDiscarded()) {
            return failure(
                    "the rebuild failed, and the old database has been discarded: " + reason,
                    server.rebuild().hasCommand() ? " (with or without --from-backup)" : "");
        }
        return failure(
                "the rebuild failed, and the data directory is unchanged: " + reason,
                e instanceof NoSpaceException
                        ? " (with --discard, the old files are deleted first)"
                        : "");
    }

    private StepFailure failure(String cause, String options) {
        return new StepFailure(
                Trouble.Code.COPY_FAILED,
                cause,
                "correct the cause on host %s, then run: pgwatchdog database copy %d%s"
                        .formatted(database.member().host(), database.member().backend(), options));
    }

    /// The cluster's part in one rebuild. A refusal is passed on as the cause of an [IOException].
    private final class Supervision implements ServerRebuild.Supervision {
        private final ServerControl server;
        private final Optional<DiscardPrecautions> precautions;
        private final Duration primaryWait;

        Supervision(
                ServerControl server,
                Optional<DiscardPrecautions> precautions,
                Duration primaryWait) {
            this.server = server;
            this.precautions = precautions;
            this.primaryWait = primaryWait;
        }

        @Override
        public Optional<WalPosition> prepareDiscard() throws IOException {
            try {
                return precautions.orElseThrow().stopAndCheck();
            } catch (StepFailure e) {
                throw new IOException(e);
            }
        }

        @Override
        public void discarded(Optional<DivergedWal> saved) {
            actions.tell(
                    true,
                    "has discarded its old database"
                            + saved.map(wal ->
                                            "; its diverged and unarchived WAL is in "
                                                    + wal.directory())
                                    .orElse(""));
        }

        @Override
        public Future<?> checkpoint() {
            int primary = cluster.view().primary();
            return databases.post(Order.checkpoint(primary));
        }

        /// If the old database is kept, its latest WAL is added to the backup, which needs the same timeline.
        @Override
        public Optional<Upstream> accept(String systemId, StoredWal wal, Duration waited)
                throws IOException {
            int backend = database.member().backend();
            ClusterView view = cluster.view();
            boolean discarded = server.rebuild().isDiscarded();
            Reply source =
                    view.inTouch() && view.primary() >= 0 && view.primary() != backend
                            ? databases.send(Order.of(Order.Kind.INSPECT, view.primary()))
                            : Reply.of(Report.unknown(-1));
            Report primary = source.report();
            boolean answers = primary.is(Report.State.PRIMARY);
            if (!answers && (discarded || waited.compareTo(primaryWait) < 0)) {
                return Optional.empty();
            }
            if (!answers || (!discarded && primary.timeline() != wal.end().timeline())) {
                throw new IOException("the primary has changed during the base backup");
            }
            Optional<String> mismatch =
                    RebuildRules.mismatch(
                            RebuildRules.ofFiles(backend, systemId, wal),
                            primary,
                            source.history());
            if (mismatch.isPresent()) {
                throw new IOException(mismatch.get());
            }
            try {
                return Optional.of(database.upstream(primary.backend(), Slots.of(backend)));
            } catch (StepFailure e) {
                throw new IOException(e);
            }
        }
    }
}
