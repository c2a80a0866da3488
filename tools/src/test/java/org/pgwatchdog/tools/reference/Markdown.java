package org.pgwatchdog.tools.reference;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Builds a Markdown text from plain text. Characters that Markdown would interpret are escaped, except in `code spans`.
public final class Markdown {
    private static final int LINE_MAX = 140;

    /// A code span, or a character to escape (group 1). An underscore inside a word needs no escape.
    private static final Pattern SPECIAL =
            Pattern.compile("`[^`]*`|([\\\\*<$|~]|(?<!\\p{Alnum})_|_(?!\\p{Alnum}))");

    /// A line may end only before a letter, because a digit or a sign at the start of a line could begin a list.
    private static final Pattern BREAK = Pattern.compile(" (?=\\p{Alpha})");

    private final StringBuilder text = new StringBuilder();

    public void heading(int level, String title) {
        block("#".repeat(level) + " " + title);
    }

    /// Adds a paragraph, unless the text is blank.
    public void paragraph(String plain) {
        StringBuilder lines = new StringBuilder();
        for (String words : BREAK.split(escaped(plain), -1)) {
            int used = lines.length() - lines.lastIndexOf("\n");
            if (!lines.isEmpty()) {
                lines.append(used + words.length() > LINE_MAX ? '\n' : ' ');
            }
            lines.append(words);
        }
        if (!lines.isEmpty()) {
            block(lines.toString());
        }
    }

    public void code(String lines) {
        block("```\n" + lines.stripTrailing().replaceAll("(?m) +$", "") + "\n```");
    }

    /// Adds a table, unless it has no rows.
    public void table(List<String> titles, List<List<String>> rows) {
        if (rows.isEmpty()) {
            return;
        }
        StringBuilder table = new StringBuilder(row(titles));
        table.append("\n|").append("---|".repeat(titles.size()));
        rows.forEach(cells -> table.append('\n').append(row(cells)));
        block(table.toString());
    }

    public String text() {
        return text.toString();
    }

    private void block(String lines) {
        text.append(lines).append("\n\n");
    }

    private static String row(List<String> cells) {
        // In a table, a bar needs an escape even in a code span.
        List<String> safe =
                cells.stream()
                        .map(cell -> escaped(cell).replaceAll("(?<!\\\\)\\|", "\\\\|"))
                        .toList();
        return "| " + String.join(" | ", safe) + " |";
    }

    private static String escaped(String plain) {
        return SPECIAL.matcher(plain.strip().replaceAll("\\s+", " "))
                .replaceAll(found ->
                        Matcher.quoteReplacement(
                                found.group(1) == null ? found.group() : "\\" + found.group()));
    }
}
