/// Keeps the leadership and the primary on hosts that can serve clients. [RoleWatch] applies the rules of
/// `replication.fitness` to the findings of this host.
@NullMarked
package org.pgwatchdog.daemon.roles;

import org.jspecify.annotations.NullMarked;
