/// What a node knows, without calling the API, about where AWS directs an address. Only for the daemon.
///
/// `vip.known.KnownTargets` records whether AWS points to this host, in which case `AwsVirtualIp` does not wait for the API, and a
/// failed call is no finding. `daemon.roles.TargetExchange` stores and exchanges these records, and `AwsPlacement` returns the
/// leadership to that host.
@NullMarked
package org.pgwatchdog.vip.known;

import org.jspecify.annotations.NullMarked;
