/// The virtual IP of the cluster's leader: raising, dropping, verifying and monitoring it.
///
/// Contains the external commands of `vip_method = 'command'`, the address handling of `vip_method = 'address'`, the
/// escalation commands, and the monitor of the local interfaces (protocol v4, chapter 11). Commands run through the
/// command module. The daemon decides when to raise and drop the address: this package must not know nodes, elections
/// or the wire protocol. Everything that blocks takes a time limit and is meant to be called from a worker thread.
/// Failures are values ([VipOutcome]), not exceptions.
@NullMarked
package org.pgwatchdog.vip;

import org.jspecify.annotations.NullMarked;
