/// Keeps the primary address (`primary_ip`) on the host of the writable primary, and on no other host.
///
/// `core.address.PrimaryAddressMachine`, which `daemon.primary.AddressKeeper` runs, keeps `primary_ip` on the host of the writable
/// primary. It takes the lease from the permit of `LocalFencing`, and assigns the address only if `Claim` finds that no other host
/// can have it (proof in docs/development/primary-address.md). `daemon.PrimaryAddress` gives it a second `EscalationRunner` and a
/// second set of monitors, which it builds from `WatchdogSettings.forPrimaryAddress`. The core reports when the permits of other
/// nodes expired (`PermitExpiry`), and lets a node lead without Pgpool-II (`ClusterState.waitsForPool`).
@NullMarked
package org.pgwatchdog.daemon.primary;

import org.jspecify.annotations.NullMarked;
