package org.pgwatchdog.tools.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.pgwatchdog.daemon.failover.ReplicationStatus;
import org.pgwatchdog.replication.Reply;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.tools.client.Status;

/// What the commands of `pgwatchdog database` would discard in this cluster, each with a way to keep it.
record Losses(Status status) {
    private Stream<Status.Backend> managed() {
        return status.backends().stream().filter(one -> one.replication() != null);
    }

    /// The primary that a switchover would replace; negative if there is none.
    int primary() {
        return managed()
                .filter(one -> one.isPrimary() && !status.maintenance())
                .mapToInt(Status.Backend::id)
                .findFirst()
                .orElse(-1);
    }

    /// @param unlogged the primary's list of its unlogged data
    List<String> ofSwitchover(Reply unlogged) {
        List<String> losses = new ArrayList<>(logicalSlots());
        String names =
                unlogged.succeeded()
                        ? unlogged.text()
                        : "if there are any; the check failed: " + unlogged.failure();
        if (!names.isEmpty()) {
            losses.add(
                    "a switchover empties the unlogged tables and sequences ("
                            + names
                            + "); to keep their data, run ALTER TABLE ... SET LOGGED first, or keep this primary: use pgwatchdog database restart, or reboot in maintenance mode");
        }
        return losses;
    }

    List<String> logicalSlots() {
        return status.additionalWarnings().stream()
                .filter(one ->
                        one.code()
                                .equals(ReplicationStatus.word(Trouble.Code.LOGICAL_SLOT_AT_RISK)))
                .map(one ->
                        "backend %s: %s; %s".formatted(one.backend(), one.cause(), one.remedy()))
                .toList();
    }

    List<String> ofForcedPromotion() {
        String reason =
                status.noPrimary() == null ? "" : " (" + status.noPrimary().split("; ", 2)[0] + ")";
        return List.of(
                "--force discards any committed transactions that the new primary lacks"
                        + reason
                        + "; to keep them, start the server that has them and omit --force");
    }

    List<String> ofDiscard(int backend, boolean forced) {
        return managed()
                .filter(one -> one.id() == backend && !one.isPrimary())
                .map(_ ->
                        "the old files of backend "
                                + backend
                                + " are not kept"
                                + (forced
                                        ? ", even if they have commits that no other server has"
                                        : "")
                                + "; to keep them, run the command without options")
                .toList();
    }

    /// A server that streams from the primary or has no database has no transactions of its own.
    List<String> ofCopy(int backend) {
        return managed()
                .filter(one -> one.id() == backend && !one.isPrimary())
                .flatMap(one -> Stream.ofNullable(one.replication()))
                .filter(one ->
                        one.delayed()
                                || !(one.streaming()
                                        || one.state()
                                                .equals(
                                                        ReplicationStatus.word(
                                                                Report.State.EMPTY))))
                .map(_ ->
                        "backend "
                                + backend
                                + " loses any data that the primary lacks; its old files are kept in a directory whose name ends in replaced-TIME")
                .toList();
    }
}
