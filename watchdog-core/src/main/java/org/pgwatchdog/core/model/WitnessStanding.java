package org.pgwatchdog.core.model;

import java.util.Optional;

/// The status of the witness store as one node sees it, for `status` and for alerts.
///
/// @param ready whether the store responds and both nodes have enrolled in it
/// @param trouble why the store could not replace the vote of a missing node; set only after the problem has lasted for
///     a while
/// @param supports whether this node leads with the store's promise
/// @param behind whether this node leads alone but does not change the backends, because the other node has led alone
///     before
public record WitnessStanding(
        boolean ready, Optional<String> trouble, boolean supports, boolean behind) {}
