package org.pgwatchdog.tools.setup;

/// The options of `setup` for the rules of pool_hba.conf.
///
/// @param updates whether to write pool_hba.conf again from this host's pg_hba.conf
/// @param skipsUnsupported whether Pgpool-II may refuse the clients of a rule that cannot be carried over
public record AccessRequest(boolean updates, boolean skipsUnsupported) {}
