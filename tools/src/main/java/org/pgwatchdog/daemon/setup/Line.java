package org.pgwatchdog.daemon.setup;

/// One line for `/etc/pgwatchdog/pgwatchdog.conf`.
///
/// @param value the value without quotes
/// @param reason why the line is needed; empty if the reason of the line before applies
/// @param isAsked whether a command line option requires it; it then replaces an existing line
record Line(String key, String value, String reason, boolean isAsked) {}
