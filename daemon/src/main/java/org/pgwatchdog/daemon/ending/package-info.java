/// Hands leadership over before AWS stops, reboots or reclaims the host. [HostNotices] parses the notices in the
/// instance metadata, [HostTerminationPolicy] decides what to do (both pure), and [HostWatch] runs them.
@org.jspecify.annotations.NullMarked
package org.pgwatchdog.daemon.ending;
