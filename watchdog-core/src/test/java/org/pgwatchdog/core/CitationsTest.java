package org.pgwatchdog.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// What code and docs cite is in the repository: chapters of the native protocols (docs/development/native), safety rules
/// (docs/development/safety-rules.md), pages and headings of the docs.
final class CitationsTest {

    /// `protocol v4, 12.3`, `protocol v3, chapters 3 to 5`, `protocol v4, 13.1; v3, 8.5`.
    private static final Pattern CHAPTERS =
            Pattern.compile(
                    "[Pp]rotocol v[34](?:; v[34]|, | (?:and|to) | ?chapters? |\\d+(?:\\.\\d+)?)*");

    private static final Pattern VERSION_OR_CHAPTER = Pattern.compile("v([34])|\\d+(?:\\.\\d+)?");
    private static final Pattern SAFETY_RULE =
            Pattern.compile("safety rules? S\\d+(?:(?:, | and | to )S\\d+)*");
    private static final Pattern NUMBERED_HEADING =
            Pattern.compile("^#+ (S?\\d+(?:\\.\\d+)?)\\.? ", Pattern.MULTILINE);
    private static final Pattern PAGE = Pattern.compile("\\bdocs/[\\w/-]+\\.(?:md|mmd)\\b");
    private static final Pattern LINK = Pattern.compile("\\]\\(([^)\\s:]*?)(?:#([^)\\s]*))?\\)");
    private static final Pattern HEADING = Pattern.compile("^#+ (.+)$", Pattern.MULTILINE);
    private static final Pattern CODE_BLOCK = Pattern.compile("(?s)```.*?```");

    private static final Pattern COMMENT_SIGN = Pattern.compile("^(?:///?|\\*|#|\\|) ");

    @Test
    void citedChaptersOfTheNativeProtocolsExist() {
        Map<String, Set<String>> chapters =
                Map.of(
                        "3", numberedHeadings("docs/development/native/watchdog-3.md"),
                        "4", numberedHeadings("docs/development/native/watchdog-4.md"));
        List<String> nowhere = new ArrayList<>();
        int cited = 0;
        for (Path file : Checkout.files(".java", ".md", ".sample")) {
            Matcher citation = CHAPTERS.matcher(joined(file));
            while (citation.find()) {
                String version = "";
                Matcher part = VERSION_OR_CHAPTER.matcher(citation.group());
                while (part.find()) {
                    if (part.group(1) != null) {
                        version = part.group(1);
                        continue;
                    }
                    cited++;
                    if (!chapters.get(version).contains(part.group())) {
                        nowhere.add(file + ": " + citation.group());
                    }
                }
            }
        }
        assertThat(nowhere).isEmpty();
        assertThat(cited).isGreaterThan(100);
    }

    @Test
    void citedSafetyRulesExist() {
        Set<String> rules = numberedHeadings("docs/development/safety-rules.md");
        List<String> nowhere = new ArrayList<>();
        for (Path file : Checkout.files(".java", ".md")) {
            Matcher citation = SAFETY_RULE.matcher(joined(file));
            while (citation.find()) {
                Matcher rule = Pattern.compile("S\\d+").matcher(citation.group());
                while (rule.find()) {
                    if (!rules.contains(rule.group())) {
                        nowhere.add(file + ": " + rule.group());
                    }
                }
            }
        }
        assertThat(nowhere).isEmpty();
        assertThat(rules).hasSize(12);
    }

    @Test
    void citedPagesExist() {
        List<String> nowhere = new ArrayList<>();
        for (Path file :
                Checkout.files(".java", ".md", ".sample", ".sh", ".conf", ".service", ".xml")) {
            Matcher page = PAGE.matcher(Checkout.read(file));
            while (page.find()) {
                if (!Files.exists(Checkout.ROOT.resolve(page.group()))) {
                    nowhere.add(file + ": " + page.group());
                }
            }
        }
        assertThat(nowhere).isEmpty();
    }

    @Test
    void linksLeadToPagesAndHeadings() {
        List<String> nowhere = new ArrayList<>();
        Map<Path, Set<String>> headings = new HashMap<>();
        for (Path file : Checkout.files(".md")) {
            Matcher link = LINK.matcher(CODE_BLOCK.matcher(Checkout.read(file)).replaceAll(""));
            while (link.find()) {
                Path target =
                        link.group(1).isEmpty()
                                ? file
                                : file.resolveSibling(link.group(1)).normalize();
                String heading = link.group(2);
                if (!Files.exists(target)
                        || (heading != null
                                && !headings.computeIfAbsent(target, CitationsTest::anchors)
                                        .contains(heading))) {
                    nowhere.add(file + ": " + link.group());
                }
            }
        }
        assertThat(nowhere).isEmpty();
    }

    private static Set<String> numberedHeadings(String page) {
        return NUMBERED_HEADING
                .matcher(Checkout.read(Checkout.ROOT.resolve(page)))
                .results()
                .map(heading -> heading.group(1))
                .collect(Collectors.toSet());
    }

    /// As GitHub makes them from headings.
    private static Set<String> anchors(Path page) {
        return HEADING.matcher(CODE_BLOCK.matcher(Checkout.read(page)).replaceAll(""))
                .results()
                .map(heading -> heading.group(1).toLowerCase(Locale.ROOT))
                .map(heading -> heading.replaceAll("[^\\p{L}\\p{N} _-]", "").replace(' ', '-'))
                .collect(Collectors.toSet());
    }

    /// The text without line ends and comment signs, since a citation may be broken there.
    private static String joined(Path file) {
        return Checkout.read(file)
                .lines()
                .map(line -> COMMENT_SIGN.matcher(line.strip()).replaceFirst(""))
                .collect(Collectors.joining(" "));
    }
}
