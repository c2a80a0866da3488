package org.pgwatchdog.vip;

/// A configuration error that was found before anything was run.
///
/// @param key the parameter
/// @param fatal whether the virtual IP cannot work with it
/// @param text one line: what is wrong, where, and what would be right
public record ConfigProblem(String key, boolean fatal, String text) {
    /// A fatal problem, whose text begins with the parameter.
    static ConfigProblem error(String key, String what) {
        return new ConfigProblem(key, true, key + ": " + what);
    }

    /// The same for one with which the virtual IP can work.
    static ConfigProblem warning(String key, String what) {
        return new ConfigProblem(key, false, key + ": " + what);
    }
}
