package org.pgwatchdog.tools.setup;

/// A port or an address that the node needs, and that something else uses.
///
/// @param text the problem and its remedy
/// @param isFatal whether `setup` refuses to continue, instead of warning
record Conflict(String text, boolean isFatal) {}
