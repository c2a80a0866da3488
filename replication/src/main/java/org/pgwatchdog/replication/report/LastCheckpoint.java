package org.pgwatchdog.replication.report;

/// The checkpoint that a server's `pg_control` names. On a standby, it is that of the last restartpoint.
///
/// @param lsn the beginning of its record
/// @param redo the LSN at which a recovery from this checkpoint begins
public record LastCheckpoint(long lsn, long redo) {}
