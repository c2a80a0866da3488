/// The deterministic core of one node among watchdogs of Pgpool-II 3.2 to 3.4 (protocol v3):
/// [org.pgwatchdog.core.legacy.LegacyWatchdog] takes events and returns effects, like the modern core. It shares basic
/// types, events and effects with that, but no state and no messages. No I/O, no clock, no thread; no dependency on
/// bytes, hashes or sockets.
///
/// `core.legacy` is a second, smaller core, which uses the same events and effects where their meaning is the same. `core.common`
/// contains what both cores share: limits, messages, and the phases of the virtual IP (`AddressMachine`) and of online recovery
/// (`RecoveryStage`). A `ProtocolStack` implements one generation of the protocol, from the sockets to the core: `ModernStack` or
/// `LegacyStack`. Features that the older protocol lacks test `WatchdogSettings.Protocol` themselves, for example in `Watches`,
/// `KeyChange`, `ParameterWatch`, `RoleWatch` and `PrimaryFollower`. Only the classes that `LegacyFenceTest` lists may use packages
/// named `legacy` and classes named `Legacy…`.
@NullMarked
package org.pgwatchdog.core.legacy;

import org.jspecify.annotations.NullMarked;
