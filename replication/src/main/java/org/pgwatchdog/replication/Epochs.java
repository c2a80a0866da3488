package org.pgwatchdog.replication;

import org.pgwatchdog.replication.advice.Obstacle;
import org.pgwatchdog.replication.epoch.Epoch;
import org.pgwatchdog.replication.epoch.FullRecord;
import org.pgwatchdog.replication.epoch.Promotions;
import org.pgwatchdog.replication.epoch.Terms;
import org.pgwatchdog.replication.member.RecordStore;
import org.pgwatchdog.replication.order.Request;
import org.pgwatchdog.replication.report.OwnPromotion;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.step.StepFailure;

/// Enforces the [Epoch] of the cluster record on one node. Blocks, with a limit. Thread-safe.
record Epochs(ClusterServers databases) {
    /// Refuses a command from an earlier epoch. This node's own copy can contain a choice that a majority never stored, so a refusal
    /// is confirmed by a write.
    void requireNotOutdated(Terms terms) throws StepFailure {
        if (terms.epoch().isStored()
                && records().known().epoch().number() > terms.epoch().number()) {
            require(terms, records().change(ClusterRecord.NONE, current -> current));
        }
    }

    /// Asks a majority, because this node may have missed a later epoch too.
    void requireCurrent(Terms terms) throws StepFailure {
        if (terms.epoch().isStored()) {
            require(terms, records().readFull());
        }
    }

    private static void require(Terms terms, FullRecord record) throws StepFailure {
        if (record.base().isUnknown()) {
            throw StepFailure.of("too few nodes answer to read the cluster record");
        }
        if (record.epoch().number() != terms.epoch().number()) {
            throw StepFailure.of(
                    "the command belongs to epoch "
                            + terms.epoch().number()
                            + ", but the cluster is in epoch "
                            + record.epoch().number());
        }
    }

    /// Carries out the second phase of a promotion.
    ///
    /// @param record a version that is older than the report
    /// @param epoch its epoch, or one that could not be stored
    /// @return the record afterwards
    FullRecord verify(FullRecord record, Epoch epoch, Report primary) throws StepFailure {
        int backend = primary.backend();
        if (epoch.verifiedBy(primary).awaitsVerificationOf(backend)) {
            throw StepFailure.of(
                    Obstacle.possibleLoss(
                                    "backend "
                                            + backend
                                            + " was chosen as the primary, but lacks the WAL up to "
                                            + epoch.required())
                            .text());
        }
        if (!epoch.exclusive() && !primary.server().synchronousNames().isBlank()) {
            Reply reply = leaveSegment(backend);
            if (epoch.isStored() && !reply.succeeded()) {
                throw new StepFailure(reply.failure());
            }
        }
        if (!epoch.isStored()) {
            // Without epochs, no write would notice that another leader has promoted another server
            // meanwhile.
            if (record.base().primary() == backend && !records().read().permitsResuming(backend)) {
                throw StepFailure.of("the cluster record names another primary, or cannot be read");
            }
            return record;
        }
        FullRecord stored =
                records()
                        .change(
                                record.base(),
                                current ->
                                        current.epoch().equals(epoch)
                                                ? current.verifiedBy(primary)
                                                : current);
        require(Terms.of(epoch), stored);
        return stored;
    }

    /// Has a primary begin a new WAL segment, so that no diverged server can confirm its commits.
    ///
    /// A WAL receiver reports its replay position as flushed, even if that WAL is not the primary's, and no commit up to that LSN waits
    /// any more. The primary refuses the connection if that position is in a later segment than the switch point.
    Reply leaveSegment(int primary) {
        return databases.send(new Request.SwitchWal(primary, true).order());
    }

    /// Whether this server runs as a primary that no standby may follow and no client may be sent to. Returns at once.
    boolean awaitsVerification(Report server) {
        Promotions known = records().known().promotions();
        OwnPromotion own = server.details().measurements().promotion();
        boolean isNewer =
                own != null
                        && own.timeline() == 0
                        && known.epoch().isStored()
                        && own.epoch() > known.epoch().number();
        return server.is(Report.State.PRIMARY)
                && (isNewer
                        || known.epoch().awaitsVerificationOf(server.backend())
                        || known.isIncomplete(server));
    }

    /// Whether a server may be compared with this primary, in order to follow it. Reads the record if this node's copy seems outdated.
    boolean admits(Report server, Report primary) {
        if (databases.isRemote(primary.backend())) {
            return false; // The backend status can be that of a lost site, or of another cluster.
        }
        Epoch known = records().known().epoch();
        boolean wasPromoted = server.details().measurements().promotion() != null;
        boolean isOutdated =
                known.isStored()
                        && primary.is(Report.State.PRIMARY)
                        && (known.primary() != primary.backend()
                                || known.start().timeline() != primary.timeline());
        if (isOutdated && records().read().isUnknown() && wasPromoted) {
            return false;
        }
        return !awaitsVerification(primary);
    }

    private RecordStore records() {
        return databases.records();
    }
}
