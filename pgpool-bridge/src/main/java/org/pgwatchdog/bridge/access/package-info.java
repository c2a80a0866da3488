/// Connects the bridge to its surroundings: to the local pgpool over PCP and through its files, to the databases over
/// JDBC, and to the operator's commands. One adapter for each interface of `bridge.pool`; decides nothing.
@NullMarked
package org.pgwatchdog.bridge.access;

import org.jspecify.annotations.NullMarked;
