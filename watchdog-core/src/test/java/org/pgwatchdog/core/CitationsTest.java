package org.pgwatchdog.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    /// The path of a page, optionally with a quoted heading before or after it, or with an anchor.
    private static final Pattern PAGE =
            Pattern.compile(
                    "(?:\"(?<before>\\w[^\"]{0,100})\" (?:in|of) )?\\b(?<page>docs/[\\w/-]+\\.(?:md|mmd))\\b"
                            + "(?:#(?<anchor>[\\w-]+)|, \"(?<after>\\w[^\"]{0,100})\")?");

    private static final Pattern PAGE_WITHOUT_PATH =
            Pattern.compile("[ (`\"'](?!docs/)[a-z][\\w/-]*\\.md\\b");
    private static final Pattern PRODUCT =
            Pattern.compile("\\.\\./(?:conf|packaging|[^/]+/src/main)/.*");
    private static final Pattern TEXT_FILE =
            Pattern.compile(".*\\.(?:java|md|sh|conf|service|xml)");

    /// An inline link, or the definition of a reference-style link.
    private static final Pattern LINK =
            Pattern.compile(
                    "(?m)(?:\\]\\(|^\\[[^\\]\\n]+\\]: )([^)\\s:]*?)(?:#([^)\\s]*))?(?:\\)|$)");

    private static final Pattern HEADING = Pattern.compile("^#+ (.+)$", Pattern.MULTILINE);
    private static final Pattern CODE_BLOCK = Pattern.compile("(?s)```.*?```");

    private static final Pattern COMMENT_SIGN = Pattern.compile("^(?:///?|\\*|#|--|\\|) ");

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
    void citedPagesAndHeadingsExist() {
        List<String> nowhere = new ArrayList<>();
        for (Path file : citingFiles()) {
            brokenCitations(joined(file)).forEach(citation -> nowhere.add(file + ": " + citation));
        }
        assertThat(nowhere).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "see \"%s\" in %s",
                "(%2$s, \"%1$s\")",
                "%2$s#%1$s",
                "\"see \\\"%s\\\"\"\n    + \" in %s\""
            })
    void eachFormOfCitationIsChecked(String form) {
        String page = "docs/start/concepts.md";
        assertThat(brokenCitations(joined(form.formatted("quorum", page)))).isEmpty();
        assertThat(brokenCitations(joined(form.formatted("missing", page)))).hasSize(1);
        assertThat(brokenCitations(joined(form.formatted("quorum", page.replace("start/", "")))))
                .hasSize(1);
    }

    /// A reader cannot tell from the name of a page in which folder it is.
    @Test
    void theProductCitesPagesByTheirPaths() {
        List<String> incomplete = new ArrayList<>();
        for (Path file : citingFiles()) {
            if (PRODUCT.matcher(file.toString()).matches() && !file.toString().endsWith(".md")) {
                PAGE_WITHOUT_PATH
                        .matcher(joined(file))
                        .results()
                        .forEach(page -> incomplete.add(file + ": " + page.group()));
            }
        }
        assertThat(incomplete).isEmpty();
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

    /// All sources and pages, and the product's scripts, templates and alerts, if they mention a page.
    private static List<Path> citingFiles() {
        return Checkout.files("").stream()
                .filter(file ->
                        PRODUCT.matcher(file.toString()).matches()
                                || TEXT_FILE.matcher(file.toString()).matches())
                .filter(file -> Stream.of(".md", ".mmd").anyMatch(Checkout.read(file)::contains))
                .toList();
    }

    private static List<String> brokenCitations(String text) {
        return PAGE.matcher(text)
                .results()
                .filter(citation -> !exists(citation))
                .map(MatchResult::group)
                .toList();
    }

    private static boolean exists(MatchResult citation) {
        Path page = Checkout.ROOT.resolve(citation.group("page"));
        return Files.exists(page)
                && Stream.of("before", "anchor", "after")
                        .map(citation::group)
                        .filter(Objects::nonNull)
                        .allMatch(heading -> anchors(page).contains(anchor(heading)));
    }

    private static Set<String> numberedHeadings(String page) {
        return NUMBERED_HEADING
                .matcher(Checkout.read(Checkout.ROOT.resolve(page)))
                .results()
                .map(heading -> heading.group(1))
                .collect(Collectors.toSet());
    }

    private static Set<String> anchors(Path page) {
        return HEADING.matcher(CODE_BLOCK.matcher(Checkout.read(page)).replaceAll(""))
                .results()
                .map(heading -> anchor(heading.group(1)))
                .collect(Collectors.toSet());
    }

    /// The anchor that GitHub gives to this heading.
    private static String anchor(String heading) {
        return heading.toLowerCase(Locale.ROOT)
                .replaceAll("[^\\p{L}\\p{N} _-]", "")
                .replace(' ', '-');
    }

    private static String joined(Path file) {
        return joined(Checkout.read(file));
    }

    /// The text without line ends, comment signs and concatenations of strings, since a citation may be broken there.
    private static String joined(String text) {
        return text.lines()
                .map(line -> COMMENT_SIGN.matcher(line.strip()).replaceFirst(""))
                .collect(Collectors.joining(" "))
                .replace("\" + \"", "")
                .replace("\\\"", "\"");
    }
}
