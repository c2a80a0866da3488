package org.pgwatchdog.replication;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.database.Upstream;
import org.pgwatchdog.replication.Repairs.Basis;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;

/// The two steps that replace files of a data directory: `pg_rewind` and a new base backup. One thread.
final class Rebuild {
    private final Repairs repairs;
    private final Database database;
    private final Databases databases;
    private final Cluster cluster;
    private final int backend;
    private volatile boolean fetching;

    Rebuild(Repairs repairs, Database database, Databases databases, Cluster cluster) {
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
        LocalServer server = database.server();
        repairs.unlessOutdated(
                basis,
                () -> {
                    repairs.tell(
                            true,
                            "has writes that backend "
                                    + primary
                                    + " never got: rewinding it from "
                                    + basis.own().position());
                    try {
                        database.repair(() -> {
                            server.stop();
                            rewindStopped(basis, source, upstream);
                        });
                    } finally {
                        if (!server.isHalfRewound()) {
                            repairs.start(false);
                        }
                    }
                    repairs.tell(false, "is rewound");
                });
    }

    private void rewindStopped(Basis basis, Upstream source, Upstream upstream) throws StepFailure {
        try {
            database.server().rehearseRewind(source);
        } catch (IOException e) {
            // It is not refused for good if the primary has failed, or somebody has started it.
            throw isStillPrimary(basis) && !database.server().runs()
                    ? new StepFailure(
                            Trouble.needsCopy(
                                    Trouble.Code.REWIND_REFUSED,
                                    backend,
                                    "it has writes that the primary never got, and is left as it is: "
                                            + e.getMessage()))
                    : StepFailure.of(e);
        }
        if (!isStillPrimary(basis)) {
            throw StepFailure.of("it is not rewound, because the primary no longer answers");
        }
        try {
            database.server().rewind(source, upstream);
        } catch (IOException e) {
            if (database.server().isHalfRewound()) {
                repairs.tell(true, "is unusable: " + e.getMessage());
            }
            throw StepFailure.of(e);
        }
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
        Upstream upstream = repairs.admitted(basis);
        long bytes = databases.send(Order.of(Order.Kind.CHECKPOINT, primary)).orThrow().bytes();
        repairs.unlessOutdated(
                basis,
                () -> {
                    repairs.tell(
                            false,
                            "gets a new copy of backend " + primary + ", " + (bytes >> 20) + " MB");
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
                                    "is copied"
                                            + old.map(path ->
                                                            "; its old files are in "
                                                                    + path
                                                                    + " until you remove them")
                                                    .orElse(""));
                        });
                    } catch (IOException e) {
                        throw new StepFailure(
                                Trouble.Code.COPY_FAILED,
                                "the copy failed, and its files are as they were: "
                                        + e.getMessage(),
                                "correct that, then: pgwatchdog database copy " + backend);
                    } finally {
                        fetching = false;
                    }
                    repairs.start(false);
                });
    }
}
