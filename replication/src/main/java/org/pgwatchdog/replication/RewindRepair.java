package org.pgwatchdog.replication;

import java.io.IOException;
import org.pgwatchdog.database.DivergedWal;
import org.pgwatchdog.database.RewindRefusal;
import org.pgwatchdog.database.Upstream;
import org.pgwatchdog.database.control.ServerControl;
import org.pgwatchdog.database.control.ServerRewind;
import org.pgwatchdog.database.rebuild.ProgramContinues;
import org.pgwatchdog.replication.StandbyActions.Basis;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.step.StepFailure;

/// Rewinds a server that has diverged from the primary. One thread.
final class RewindRepair {
    private final StandbyActions actions;
    private final ManagedServer database;
    private final ReturningMember returning;
    private final int backend;

    /// The primary's timeline if the last attempt found nothing to rewind, otherwise zero.
    private long foundNothingOn;

    RewindRepair(StandbyActions actions, ManagedServer database, ReturningMember returning) {
        this.returning = returning;
        this.actions = actions;
        this.database = database;
        this.backend = database.member().backend();
    }

    void rewind(Basis basis) throws StepFailure {
        int primary = basis.primary().backend();
        Upstream upstream = actions.admitted(basis);
        Upstream source =
                new Upstream(
                        upstream.conninfo()
                                + " dbname="
                                + ReplicationPlan.DATABASE
                                + " target_session_attrs=read-write",
                        "",
                        upstream.password());
        actions.awaitCheckpoint(basis);
        actions.unlessOutdated(
                basis,
                () -> {
                    actions.tell(
                            true,
                            "has writes that backend "
                                    + primary
                                    + " never received: rewinding it from "
                                    + basis.own().position());
                    try {
                        database.repair(() -> stopAndRewind(basis, source, upstream));
                    } catch (StepFailure e) {
                        if (!database.server().hasPendingRewind()) {
                            actions.startAfterFailure();
                        }
                        throw e;
                    }
                    actions.forgetReplacedSource(basis);
                    actions.start(false);
                    actions.tell(false, "is rewound");
                });
    }

    /// Completes the step that an earlier process has begun. If it was only a preparation, the rewind is decided on again.
    void resume() throws StepFailure {
        ServerControl server = database.server();
        String password = database.upstream(backend, "").password();
        database.change(() -> {
            try {
                if (server.rewinder().resume(password)) {
                    database.promotion().clear();
                    actions.start(false);
                    actions.tell(false, "is rewound");
                }
            } catch (IOException e) {
                reportIfUnusable(server, e);
                throw e;
            }
        });
    }

    private void reportIfUnusable(ServerControl server, IOException e) {
        if (server.isHalfRewound() && !server.hasPendingRewind()) {
            actions.tell(true, "is unusable: " + e.getMessage());
        }
    }

    private void stopAndRewind(Basis basis, Upstream source, Upstream upstream)
            throws StepFailure, ProgramContinues {
        ServerControl server = database.server();
        ServerRewind rewinder = server.rewinder();
        boolean losesCommits = returning.losesCommits(basis);
        try {
            server.stop();
            DivergedWal kept =
                    rewinder.prepare(source, basis.primary().timeline(), basis.history().ends())
                            .orElseThrow(() -> nothingToRewind(basis));
            foundNothingOn = 0;
            if (!actions.isStillPrimary(basis)) {
                throw StepFailure.of(
                        "the server was not rewound, because the primary no longer answers");
            }
            actions.tell(true, describe(kept));
            if (losesCommits && database.installed().isPresent()) {
                database.installedServer().noteLostCommits(kept);
            }
            rewinder.execute(kept, source, upstream);
        } catch (ProgramContinues e) {
            throw e;
        } catch (IOException e) {
            reportIfUnusable(server, e);
            throw server.isHalfRewound() ? StepFailure.of(e) : failure(basis, e);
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
        return again && actions.isStillPrimary(basis)
                ? new StepFailure(Trouble.needsCopy(Trouble.Code.REWIND_REFUSED, backend, cause))
                : StepFailure.of(cause);
    }

    private StepFailure failure(Basis basis, IOException e) throws StepFailure {
        if (!(e instanceof RewindRefusal refusal)) {
            return StepFailure.of("the server is not rewound yet: " + StepFailure.reason(e));
        }
        if (refusal.isCausedByForeignFile()) {
            return new StepFailure(foreignFile(refusal, database.member().host()));
        }
        String remedy = refusal.remedy().isEmpty() ? "" : refusal.remedy() + "; ";
        String copy = "rebuild the server from a base backup: pgwatchdog database copy " + backend;
        // No refusal is final if the primary has changed or the server was started meanwhile.
        if (refusal.isPermanent() && actions.isStillPrimary(basis) && !database.server().runs()) {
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
}
