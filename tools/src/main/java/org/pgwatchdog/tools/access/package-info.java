/// Carries access rules over from PostgreSQL to Pgpool-II, and finds a client that only Pgpool-II admits, for `setup` and
/// `doctor`. As in `org.pgwatchdog.replication.hba`, text is kept as Latin-1 characters, one for each byte.
@NullMarked
package org.pgwatchdog.tools.access;

import org.jspecify.annotations.NullMarked;
