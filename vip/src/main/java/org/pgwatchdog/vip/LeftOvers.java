package org.pgwatchdog.vip;

import java.util.List;

/// The stale addresses that an earlier run left behind, and the result of removing them at startup.
///
/// @param removed one line per address removed; empty if nothing had been left
/// @param problems one line per address that could not be removed
public record LeftOvers(List<String> removed, List<String> problems) {
    /// The result if there was no such address.
    public static final LeftOvers NONE = new LeftOvers(List.of(), List.of());

    public LeftOvers {
        removed = List.copyOf(removed);
        problems = List.copyOf(problems);
    }

    /// Whether no such address is left.
    public boolean clean() {
        return problems.isEmpty();
    }
}
