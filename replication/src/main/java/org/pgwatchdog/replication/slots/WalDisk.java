package org.pgwatchdog.replication.slots;

/// The space on the file system of `pg_wal`, in bytes.
///
/// @param size zero if unknown
/// @param free [Long#MAX_VALUE] if unknown
public record WalDisk(long size, long free) {}
