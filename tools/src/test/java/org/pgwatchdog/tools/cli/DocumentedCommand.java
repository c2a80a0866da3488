package org.pgwatchdog.tools.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// An invocation of `pgwatchdog` in a code block or code span of a Markdown page.
///
/// @param words the arguments, without the brackets of a synopsis
/// @param isShell whether it follows a prompt or is in a shell block, so that it cannot be sample output
record DocumentedCommand(List<String> words, boolean isShell) {
    private static final Pattern FENCED =
            Pattern.compile("(?ms)^[ >]*```(\\w*)[^\\n]*\\n(.*?)^[ >]*```");
    private static final Pattern INDENTED = Pattern.compile("(?<=\\n\\n)(?: {4}.*\\n)++");
    private static final Pattern SPAN = Pattern.compile("`([^`]+)`");
    private static final Pattern PROMPT = Pattern.compile("(?m)^[ >]*\\S*\\$ (.*)");
    private static final Pattern WORD =
            Pattern.compile("(?:\"[^\"]*\"|'[^']*'|<\\w[^>]*>|[^\\s'\"])+|['\"]");
    private static final Pattern END = Pattern.compile("['\"]|#.*|&.*|\\|\\|?|\\d?>.*|<|<<.*");

    /// The program where a shell or a parameter expects a command, and not as the name of a unit, package or user.
    private static final Pattern PROGRAM =
            Pattern.compile(
                    "(?m)(?:^[ >]*(?:# )?|(?:&&|[;|]) +|\\$\\(|= *')"
                            + "(?:[A-Z_]+=\\S+ +|sudo +(?:-u \\S+ +)?|(?:podman|docker) exec +(?:-\\S+ +)*\\S+ +|ssh \\S+ +)*"
                            + "(?:\\./|\\S*/bin/)?pgwatchdog +(?=(.*))");

    static List<DocumentedCommand> in(String page) {
        List<DocumentedCommand> found = new ArrayList<>();
        for (MatchResult block : FENCED.matcher(page).results().toList()) {
            if (!block.group(1).equals("mermaid")) {
                found.addAll(inBlock(block.group(2), block.group(1).matches("sh|bash|shell")));
            }
        }
        String rest = FENCED.matcher(page).replaceAll("");
        INDENTED.matcher(rest).results().forEach(one -> found.addAll(inBlock(one.group(), false)));
        for (String paragraph : rest.split("\\n\\s*\\n", -1)) {
            for (MatchResult span : SPAN.matcher(paragraph).results().toList()) {
                found.addAll(inCode(span.group(1).replaceAll("\\n[ >]*", " "), false));
            }
        }
        return found;
    }

    /// In a block with prompts, the other lines are output.
    private static List<DocumentedCommand> inBlock(String block, boolean isShell) {
        String code = block.replaceAll("\\\\\\n[ >]*", " ");
        List<String> typed = PROMPT.matcher(code).results().map(line -> line.group(1)).toList();
        return typed.isEmpty() ? inCode(code, isShell) : inCode(String.join("\n", typed), true);
    }

    private static List<DocumentedCommand> inCode(String code, boolean isShell) {
        return PROGRAM.matcher(code)
                .results()
                .map(one ->
                        new DocumentedCommand(
                                words(one.group(1)), isShell && !one.group().contains("#")))
                .filter(one -> !one.words().isEmpty())
                .toList();
    }

    private static List<String> words(String line) {
        List<String> words = new ArrayList<>();
        for (String word : WORD.matcher(line).results().map(MatchResult::group).toList()) {
            if (END.matcher(word).matches()) {
                break;
            }
            words.add(word.replaceAll("[\\[\\]();]|\\.\\.\\.", ""));
            if (word.endsWith(";")) {
                break;
            }
        }
        return words.stream().filter(word -> !word.isEmpty()).toList();
    }

    String text() {
        return "pgwatchdog " + String.join(" ", words);
    }
}
