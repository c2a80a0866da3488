/// Acts on the PostgreSQL servers whose data directories are on this host.
///
/// [org.pgwatchdog.database.PrimaryFence] lets primaries run only while they have a permit. It does not know who grants
/// it, or why. [org.pgwatchdog.database.LocalServer] starts, stops, rewinds and copies one server.
/// Signals are sent through the foreign function interface: run Java with `--enable-native-access`. 64-bit
/// Linux.
///
/// The subpackages `files`, `process`, `programs` and `wal` give access to a server. `fence`, `startup`, `replacement` and `rewind` build on them.
///
/// **Repairs that outlive the daemon.** `DetachedProgram` records a long program in `state_dir`, and runs it in a `ProgramShell`,
/// which stores its output and exit status. While the record exists, the server is `repairing`, and the `StandbySupervisor` of the
/// next process completes the repair before it consults `Upkeep`.
///
/// **Base backups and volumes.** `StorageLayout` describes the directories of a server. `BaseCopy` writes a base backup to the same
/// volumes, and `SwapJournal` makes the exchange of the old and new files recoverable after a crash. `Rebuilder` orders these steps,
/// or has `BackupRestore` run the operator's command. It discards the `OldDatabase` only after `replication.DiscardPrecautions` has
/// agreed.
@NullMarked
package org.pgwatchdog.database;

import org.jspecify.annotations.NullMarked;
