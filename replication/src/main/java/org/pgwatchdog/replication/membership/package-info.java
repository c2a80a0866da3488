/// The members that a cluster stores in its record, their stages, and the rules for a quorum among them. These classes do no I/O.
/// docs/development/adr/0015-stored-members.md explains the design.
@NullMarked
package org.pgwatchdog.replication.membership;

import org.jspecify.annotations.NullMarked;
