/// The rules for physical replication slots: which ones each server has, and how much WAL they may retain. No clocks and no I/O.
///
/// A `SlotKeeper` for each server applies the rules of `replication.slots` through `PhysicalSlots`. `PrimarySlots` decides how long
/// WAL is retained, and `StandbySlots` advances a standby's copies of the slots. They run in the background, outside the path
/// of a failover.
@NullMarked
package org.pgwatchdog.replication.slots;

import org.jspecify.annotations.NullMarked;
