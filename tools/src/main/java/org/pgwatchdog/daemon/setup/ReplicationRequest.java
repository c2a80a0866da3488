package org.pgwatchdog.daemon.setup;

import java.util.Optional;

/// The options of `setup` for `manage_replication`.
///
/// @param wanted whether the command line asks for it; the configuration may have it already
/// @param editsPostgres whether to give PostgreSQL what it lacks
/// @param primary of a new cluster: the node whose database the others copy
public record ReplicationRequest(boolean wanted, boolean editsPostgres, Optional<String> primary) {}
