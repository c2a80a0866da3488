package org.pgwatchdog.daemon.service;

/// Quotes text for a shell: in a file that a shell reads, or in a command that the operator is to type.
public final class ShellWord {
    private ShellWord() {}

    /// The text as one word; without quotes if it needs none.
    public static String of(String text) {
        return text.matches("[\\w/.,:=+@-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
