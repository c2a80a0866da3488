package org.pgwatchdog.replication.session;

import java.util.List;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.slots.SlotChange;
import org.pgwatchdog.replication.slots.SlotState;
import org.pgwatchdog.replication.slots.WalDisk;
import org.pgwatchdog.session.SessionException;

/// Reads and changes the physical replication slots of one server. Blocks, with a limit. Thread-safe.
public interface SlotSession {
    SlotState state(Report report, WalDisk disk) throws SessionException;

    /// Creates those of these slots that do not exist.
    void create(List<String> names) throws SessionException;

    /// Creates a slot, or replaces it if PostgreSQL has invalidated it.
    void ensureValid(String name) throws SessionException;

    /// Drops a slot unless it is in use.
    void drop(String name) throws SessionException;

    /// Makes a change, unless the slot has come into use or the server's role has changed since this report.
    ///
    /// @return whether the change was made
    boolean apply(SlotChange change, Report basis) throws SessionException;
}
