package org.pgwatchdog.replication;

import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import org.pgwatchdog.replication.rules.LogicalSlots;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.sql.Sql;
import org.pgwatchdog.replication.step.StepFailure;
import org.pgwatchdog.session.SessionException;

/// The part of PostgreSQL's slot synchronization that depends on a server's role. It applies to a server of this host with
/// PostgreSQL 17 or later, on which the operator has set `sync_replication_slots`. Blocks, with a limit.
record FailoverSlots(ManagedServer database) {
    /// A value of `synchronized_standby_slots` that names any other slot is the operator's.
    private static final Pattern OURS = Pattern.compile("(pgwatchdog_[0-9]+|[, ])*");

    /// Sets `synchronized_standby_slots`. Call it within [ManagedServer#change].
    ///
    /// @param wanted empty for a standby, because some releases of PostgreSQL 17 reject the names of slots that do not exist
    void waitFor(Report own, String wanted) throws StepFailure, IOException, SessionException {
        if (database.installed().isEmpty()
                || own.server().version() < LogicalSlots.FAILOVER_SINCE) {
            return;
        }
        List<String> row =
                database.sql()
                        .ask(
                                "SELECT current_setting('sync_replication_slots'), current_setting('synchronized_standby_slots')")
                        .getFirst();
        String value = row.getFirst().equals("on") ? wanted : "";
        if (!row.getLast().equals(value) && OURS.matcher(row.getLast()).matches()) {
            database.installedServer().setSynchronizedStandbySlots(value);
        }
    }

    /// Drops an unused slot of a standby, so that PostgreSQL can replace it by a copy of the primary's.
    void drop(String name) throws SessionException {
        database.sql().ask("SELECT pg_drop_replication_slot(" + Sql.literal(name) + ")", Sql.WRITE);
    }
}
