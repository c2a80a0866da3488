package org.pgwatchdog.command.shell;

/// Quotes text for a shell: in a file that a shell reads, or in a command that the operator is to type.
public final class ShellWord {
    private ShellWord() {}

    /// The text as one word; without quotes if it needs none.
    public static String of(String text) {
        return text.matches("[\\w/.,:=+@-]+") ? text : quoted(text);
    }

    /// The text as one word, always in quotes.
    public static String quoted(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }
}
