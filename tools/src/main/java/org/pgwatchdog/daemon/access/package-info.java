/// The rules of pg_hba.conf and pool_hba.conf, for `setup` and `doctor`: reading them, carrying them over from PostgreSQL to
/// Pgpool-II, and finding a client that only Pgpool-II admits.
///
/// Text is kept as Latin-1 characters, one for each byte, because neither program gives these files an encoding.
@NullMarked
package org.pgwatchdog.daemon.access;

import org.jspecify.annotations.NullMarked;
