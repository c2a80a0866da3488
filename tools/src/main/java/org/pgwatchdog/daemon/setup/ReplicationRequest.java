package org.pgwatchdog.daemon.setup;

import java.util.Optional;

/// The options of `setup` for `manage_replication`.
///
/// @param wanted whether the command line asks for it; the configuration may have it already
/// @param editsPostgres whether to give PostgreSQL what it lacks
/// @param updatesRoles whether to move an existing cluster to the roles that a new cluster with this key would have
/// @param primary of a new cluster: the node whose database the others copy
public record ReplicationRequest(
        boolean wanted, boolean editsPostgres, boolean updatesRoles, Optional<String> primary) {}
