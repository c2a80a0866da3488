package org.pgwatchdog.replication.slots;

/// A change of one physical replication slot.
///
/// @param lsn the target of [Action#ADVANCE]
/// @param loss why WAL is given up that the slot's consumer may need; empty for a routine change
public record SlotChange(Action action, String slot, long lsn, String loss) {
    /// What is done with the slot. A new slot begins at the redo position of the server's last checkpoint or restartpoint.
    public enum Action {
        CREATE,
        ADVANCE,
        /// Drop and create it. SQL has no other way to clear its `xmin`, to move it back, or to make it valid again.
        RECREATE,
        DROP,
        /// Terminate its WAL sender, drop it, and remove its WAL by an immediate checkpoint.
        EVICT
    }

    static SlotChange of(Action action, String slot) {
        return new SlotChange(action, slot, 0, "");
    }

    static SlotChange advance(String slot, long lsn) {
        return new SlotChange(Action.ADVANCE, slot, lsn, "");
    }

    SlotChange because(String reason) {
        return new SlotChange(action, slot, lsn, reason);
    }
}
