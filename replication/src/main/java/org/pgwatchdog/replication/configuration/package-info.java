/// The stored changes of PostgreSQL's configuration, and how each server is brought up to date with them.
@NullMarked
package org.pgwatchdog.replication.configuration;

import org.jspecify.annotations.NullMarked;
