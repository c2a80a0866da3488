/// The daemon's part in stored members. The module `replication` decides each change. This package stores the result, carries the
/// requests, and copies the members into the settings and into the files of pgwatchdog, Pgpool-II and PostgreSQL.
@NullMarked
package org.pgwatchdog.daemon.members;

import org.jspecify.annotations.NullMarked;
