package org.pgwatchdog.replication.membership;

import java.util.List;
import java.util.Optional;

/// One site, as a status shows it.
///
/// @param role `active`, `standby`, `handing-over` or `taking-over`
/// @param lag how much of the primary's WAL the most advanced server there has not received; empty if unknown
/// @param obstacle why a switchover to this site cannot begin, or what ends the one in progress; empty if it is ready or active
/// @param warning what an operator should know before a switchover to this site; may be empty
public record SiteState(
        String name,
        String role,
        List<Integer> nodes,
        Optional<SiteLag.Amount> lag,
        String obstacle,
        String warning) {
    public SiteState(
            String name,
            String role,
            List<Integer> nodes,
            Optional<SiteLag.Amount> lag,
            String obstacle) {
        this(name, role, nodes, lag, obstacle, "");
    }
}
