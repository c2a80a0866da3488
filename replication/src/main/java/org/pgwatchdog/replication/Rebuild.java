package org.pgwatchdog.replication;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Collectors;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.DivergedWal;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.database.RewindRefusal;
import org.pgwatchdog.database.Rewinder;
import org.pgwatchdog.database.Upstream;
import org.pgwatchdog.replication.StandbyActions.Basis;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;

/// The two steps that replace files of a data directory: `pg_rewind` and a new base backup. One thread.
final class Rebuild {
    private final StandbyActions repairs;
    private final Database database;
    private final Databases databases;
    private final Cluster cluster;
    private final int backend;
    private volatile boolean fetching;

    /// The primary's timeline if the last attempt found nothing to rewind, otherwise zero.
    private long foundNothingOn;

    Rebuild(StandbyActions repairs, Database database, Databases databases, Cluster cluster) {
        this.repairs = repairs;
        this.database = database;
        this.databases = databases;
        this.cluster = cluster;
        this.backend = database.member().backend();
    }

    /// Whether a base backup is running.
    boolean isFetching() {
        return fetching;
    }

    void rewind(Basis basis) throws StepFailure {
        int primary = basis.primary().backend();
        Upstream upstream = repairs.admitted(basis);
        Upstream source =
                new Upstream(
                        upstream.conninfo()
                                + " dbname="
                                + ReplicationPlan.DATABASE
                                + " target_session_attrs=read-write",
                        "",
                        upstream.password());
        Reply _ = databases.send(Order.of(Order.Kind.CHECKPOINT, primary)).orThrow();
        repairs.unlessOutdated(
                basis,
                () -> {
                    repairs.tell(
                            true,
                            "has writes that backend "
                                    + primary
                                    + " never received: rewinding it from "
                                    + basis.own().position());
                    try {
                        database.repair(() -> stopAndRewind(basis, source, upstream));
                    } catch (StepFailure e) {
                        startAfterFailure();
                        throw e;
                    }
                    repairs.start(false);
                    repairs.tell(false, "is rewound");
                });
    }

    /// Starts the server if its files are intact. The failure of the step remains the trouble that is reported.
    private void startAfterFailure() {
        try {
            if (!database.server().isHalfRewound()) {
                repairs.start(false);
            }
        } catch (StepFailure e) {
            repairs.tell(true, "is left stopped: " + e.trouble().cause());
        }
    }

    private void stopAndRewind(Basis basis, Upstream source, Upstream upstream) throws StepFailure {
        LocalServer server = database.server();
        Rewinder rewinder = new Rewinder(server);
        try {
            server.stop();
            DivergedWal kept =
                    rewinder.prepare(source, basis.primary().timeline(), basis.history().ends())
                            .orElseThrow(() -> nothingToRewind(basis));
            foundNothingOn = 0;
            if (!isStillPrimary(basis)) {
                throw StepFailure.of(
                        "the server was not rewound, because the primary no longer answers");
            }
            repairs.tell(true, describe(kept));
            rewinder.execute(kept, source, upstream);
        } catch (IOException e) {
            if (server.isHalfRewound()) {
                repairs.tell(true, "is unusable: " + e.getMessage());
                throw StepFailure.of(e);
            }
            throw failure(basis, e);
        }
    }

    private static String describe(DivergedWal kept) {
        return "has %d kB of WAL after %s that the rewind discards; a copy is in %s (%d MB)"
                .formatted(
                        Math.ceilDiv(kept.divergedBytes(), 1 << 10),
                        kept.divergence(),
                        kept.directory(),
                        kept.fileBytes() >> 20);
    }

    /// The first time, `pg_control` may have been outdated, which the following start and shutdown correct.
    private StepFailure nothingToRewind(Basis basis) {
        boolean again = foundNothingOn == basis.primary().timeline();
        foundNothingOn = basis.primary().timeline();
        String cause = "the server seems to have diverged, but pg_rewind finds nothing to rewind";
        return again && isStillPrimary(basis)
                ? new StepFailure(Trouble.needsCopy(Trouble.Code.REWIND_REFUSED, backend, cause))
                : StepFailure.of(cause);
    }

    private StepFailure failure(Basis basis, IOException e) throws StepFailure {
        if (!(e instanceof RewindRefusal refusal)) {
            return StepFailure.of("the server is not rewound yet: " + reason(e));
        }
        if (refusal.isCausedByForeignFile()) {
            return new StepFailure(foreignFile(refusal, database.member().host()));
        }
        String remedy = refusal.remedy().isEmpty() ? "" : refusal.remedy() + "; ";
        String copy = "rebuild the server from a base backup: pgwatchdog database copy " + backend;
        // No refusal is final if the primary has changed or the server was started meanwhile.
        if (refusal.isPermanent() && isStillPrimary(basis) && !database.server().runs()) {
            return new StepFailure(
                    Trouble.Code.REWIND_REFUSED,
                    "the server has writes that the primary never received, and is left as it is: "
                            + e.getMessage(),
                    remedy + copy);
        }
        return new StepFailure(
                Trouble.Code.STEP_FAILED,
                "the server is not rewound yet: " + e.getMessage(),
                remedy + "the rewind is tried again; if it keeps failing, " + copy);
    }

    /// Names the host, because all nodes show the message. Does not advise a base backup, which may fail on the same file.
    static Trouble foreignFile(RewindRefusal refusal, String host) {
        return new Trouble(
                Trouble.Code.STEP_FAILED,
                "the server is not rewound yet: on host " + host + ", " + refusal.getMessage(),
                "the rewind is retried automatically; on host " + host + ", " + refusal.remedy());
    }

    private boolean isStillPrimary(Basis basis) {
        Report now = databases.look(basis.primary().backend());
        return now.is(Report.State.PRIMARY)
                && now.timeline() == basis.primary().timeline()
                && cluster.view().primary() == now.backend();
    }

    void copy(Basis basis) throws StepFailure {
        int primary = basis.primary().backend();
        LocalServer server = database.server();
        if (server.diskHangs()) {
            throw copyFailure(server, new IOException("the disk does not answer"));
        }
        Upstream upstream = repairs.admitted(basis);
        long bytes = databases.send(Order.of(Order.Kind.CHECKPOINT, primary)).orThrow().bytes();
        repairs.unlessOutdated(
                basis,
                () -> {
                    repairs.tell(
                            false,
                            "is being rebuilt from a base backup of backend "
                                    + primary
                                    + ", "
                                    + (bytes >> 20)
                                    + " MB");
                    boolean wasRunning = server.runs();
                    fetching = true;
                    try {
                        database.repair(() -> {
                            Optional<Path> old =
                                    server.copy(
                                            upstream,
                                            basis.primary().server().version(),
                                            bytes,
                                            () -> isStillPrimary(basis));
                            repairs.tell(
                                    false,
                                    "has been rebuilt"
                                            + (old.isPresent() ? describeOldFiles(old.get()) : ""));
                        });
                    } catch (IOException e) {
                        if (wasRunning && !server.isHalfReplaced()) {
                            startAfterFailure();
                        }
                        throw copyFailure(server, e);
                    } finally {
                        fetching = false;
                    }
                    repairs.start(false);
                });
    }

    private static String describeOldFiles(Path old) throws IOException {
        return new DataDirectory(old)
                .directories().stream()
                        .map(Path::toString)
                        .collect(
                                Collectors.joining(
                                        ", ", "; its old files are in ", " until you remove them"));
    }

    private StepFailure copyFailure(LocalServer server, IOException e) {
        String state =
                server.isHalfReplaced()
                        ? "the base backup is complete, but could not be moved into place: "
                        : "the rebuild failed, and the data directory is unchanged: ";
        return new StepFailure(
                Trouble.Code.COPY_FAILED,
                state + reason(e),
                "correct the cause on host %s, then run: pgwatchdog database copy %d"
                        .formatted(database.member().host(), backend));
    }

    /// The message of a [FileSystemException] may be only a file name.
    private static String reason(IOException e) {
        return e instanceof FileSystemException ? e.toString() : String.valueOf(e.getMessage());
    }
}
