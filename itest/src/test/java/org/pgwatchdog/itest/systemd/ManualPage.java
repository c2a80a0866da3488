package org.pgwatchdog.itest.systemd;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// A page of the manual, from which tests take what its reader types. Each piece is found by words that stand before it.
public final class ManualPage {
    private static final Pattern BLOCK =
            Pattern.compile("```[a-z]*\n(.*?)\n *```|\n\n((?: {4}[^\n]*\n)+)", Pattern.DOTALL);

    private final String name;
    private final String text;

    /// @param name of a file in `docs`
    public ManualPage(String name) {
        this.name = name;
        try {
            this.text = Files.readString(Path.of("..", "docs", name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// The lines of the first block of code after these words, without their indentation.
    public List<String> linesAfter(String words) {
        Matcher block = find(BLOCK, words);
        String code = block.group(1) == null ? block.group(2) : block.group(1);
        return code.lines().map(String::strip).toList();
    }

    /// The same as one text.
    public String blockAfter(String words) {
        return linesAfter(words).stream().collect(Collectors.joining("\n", "", "\n"));
    }

    /// The first piece of code within a sentence after these words.
    public String codeAfter(String words) {
        return find(Pattern.compile("`([^`\n]+)`"), words).group(1);
    }

    private Matcher find(Pattern code, String words) {
        int place = text.indexOf(words);
        Matcher found = code.matcher(text);
        if (place < 0 || !found.find(place + words.length())) {
            throw new AssertionError("docs/" + name + " has no code after: " + words);
        }
        return found;
    }
}
