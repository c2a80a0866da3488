package org.pgwatchdog.simulator.replication;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.database.DivergedWal;
import org.pgwatchdog.database.RewindRefusal;
import org.pgwatchdog.database.StoredWal;
import org.pgwatchdog.database.Upstream;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.database.control.ServerRewind;
import org.pgwatchdog.database.rebuild.RebuildMethod;
import org.pgwatchdog.database.rebuild.ServerRebuild;
import org.pgwatchdog.replication.rules.Report;

/// A model of `pg_rewind` and `pg_basebackup`. They outlive the daemon, and fail if their host or their source does.
record SimRepair(SimDaemon daemon, SimPostgres server) implements ServerRewind, ServerRebuild {
    static final String DRY_RUN = "the dry run of pg_rewind begins";

    /// A program whose result has not been used yet.
    static final class Program {
        final boolean rewinds;
        final SimPostgres source;
        boolean running = true;

        /// The state of the source when the program succeeded.
        Optional<SimPostgres.Backup> result = Optional.empty();

        Program(boolean rewinds, SimPostgres source) {
            this.rewinds = rewinds;
            this.source = source;
        }
    }

    private SimPostgres sourceOf(Upstream upstream) {
        return daemon.world.databases.get(Plan.sourceOf(upstream));
    }

    private void launch(boolean rewinds, SimPostgres source, long millis) {
        var program = new Program(rewinds, source);
        int start = source.starts;
        server.host.program = Optional.of(program);
        daemon.world.after(
                millis,
                () -> {
                    if (program.running
                            && source.isPrimary()
                            && source.starts == start
                            && server.canReceiveFrom(source)) {
                        program.result = Optional.of(source.backUp());
                    }
                    program.running = false;
                });
    }

    private Program awaitProgram() {
        Program program = server.host.program.orElseThrow();
        daemon.blockUntil(Integer.MAX_VALUE, () -> !program.running);
        return program;
    }

    @Override
    public Optional<DivergedWal> prepare(
            Upstream source, long timeline, List<WalPosition> ancestors) throws IOException {
        SimPostgres primary = sourceOf(source);
        boolean connects = server.canReceiveFrom(primary);
        daemon.log(DRY_RUN);
        daemon.spend(200, 2000);
        if (!connects || server.runs()) {
            throw new IOException("the dry run has failed");
        }
        if (server.branch.number == timeline || primary.has(server.branch, server.end)) {
            return Optional.empty();
        }
        if (server.refusesRewind) {
            throw Internals.create(RewindRefusal.class, "permanent", "pg_rewind refuses", "");
        }
        return Optional.of(
                new DivergedWal(
                        Path.of("saved-wal"),
                        ancestors.isEmpty() ? Report.NOWHERE : ancestors.getLast(),
                        0,
                        0));
    }

    @Override
    public void execute(DivergedWal kept, Upstream source, Upstream upstream) throws IOException {
        if (server.runs()) {
            throw new IOException("the server is running");
        }
        daemon.world.checker.overwritten(server, sourceOf(source));
        server.damaged = true;
        launch(true, sourceOf(source), daemon.world.chance.between(200, 3000));
        boolean _ = resume("");
    }

    @Override
    public boolean resume(String password) throws IOException {
        Program program = awaitProgram();
        server.host.program = Optional.empty();
        server.becomeCopyOf(
                program.source,
                program.result.orElseThrow(() -> new IOException("pg_rewind has failed")));
        return true;
    }

    @Override
    public Optional<Path> run(
            RebuildMethod method,
            ServerRebuild.Source source,
            ServerRebuild.Supervision supervision)
            throws IOException {
        launch(false, sourceOf(source.upstream()), daemon.world.chance.between(1000, 8000));
        return resume(supervision);
    }

    /// The old files are replaced only when the backup is complete.
    @Override
    public Optional<Path> resume(ServerRebuild.Supervision supervision) throws IOException {
        Program program = awaitProgram();
        World world = daemon.world;
        try {
            SimPostgres.Backup backup =
                    program.result.orElseThrow(() -> new IOException("pg_basebackup has failed"));
            var wal =
                    new StoredWal(
                            backup.branch().positionOf(backup.end()),
                            backup.branch().ends(),
                            false);
            long start = world.now();
            while (supervision
                    .accept(SimPostgres.SYSTEM_ID, wal, Duration.ofMillis(world.now() - start))
                    .isEmpty()) {
                daemon.spend(200, 500);
            }
            world.checker.overwritten(server, program.source);
            server.stop();
            server.becomeCopyOf(program.source, backup);
            return Optional.empty();
        } catch (IOException e) {
            world.checker.copyFailed(server.id);
            throw e;
        } finally {
            server.host.program = Optional.empty();
        }
    }

    @Override
    public void removeFailedBackup() {}

    @Override
    public boolean isDiscarded() {
        return false;
    }

    @Override
    public boolean hasCommand() {
        return false;
    }
}
