package org.pgwatchdog.tools.reference;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.replication.PromotionEvent;

/// Finds the event codes in the sources. The core's codes are documented in [NoticeCode], and those of a promotion
/// in [PromotionEvent]. All other codes are string
/// literals in the daemon, which also records the events of the bridge, the virtual IP and replication.
final class EventReference {
    private static final String CORE =
            "watchdog-core/src/main/java/org/pgwatchdog/core/effect/NoticeCode.java";
    private static final Pattern DOCUMENTED =
            Pattern.compile("(?m)^((?: +///.*\\n)+) +([A-Z_]+)\\b");

    /// A file that records events mentions one of these types.
    private static final Pattern RECORDS = Pattern.compile("\\bNotice(?:Level|Log)\\b");

    private static final Pattern LITERAL = Pattern.compile("\"([A-Z][A-Z0-9_]{2,})\"");

    /// Literals in such files that only look like event codes.
    private static final Pattern NO_CODE = Pattern.compile("ALL|PG_VERSION|PGWATCHDOG_\\w+");

    private EventReference() {}

    /// The table of the core's codes, in the order of their declaration.
    static String markdown() throws IOException {
        List<List<String>> rows = new ArrayList<>();
        List<String> documented = new ArrayList<>();
        Matcher constant = DOCUMENTED.matcher(Files.readString(ReferencePage.ROOT.resolve(CORE)));
        while (constant.find()) {
            documented.add(constant.group(2));
            rows.add(List.of("`" + constant.group(2) + "`", constant.group(1).replace("///", "")));
        }
        assertThat(documented)
                .as("the constants of NoticeCode that have a Javadoc comment")
                .containsExactlyElementsOf(codesOfTheCore());
        Markdown page = new Markdown();
        page.table(List.of("Code", "Meaning"), rows);
        return page.text();
    }

    /// The codes that the daemon adds to those of the core.
    static Set<String> codesOfTheDaemon() throws IOException {
        Set<String> codes = new TreeSet<>();
        try (Stream<Path> files = Files.walk(ReferencePage.ROOT.resolve("daemon/src/main/java"));
                Stream<Path> address =
                        Files.list(
                                ReferencePage.ROOT.resolve(
                                        "watchdog-core/src/main/java/org/pgwatchdog/core/address"))) {
            for (Path file : Stream.concat(files, address).filter(Files::isRegularFile).toList()) {
                String source = Files.readString(file);
                if (RECORDS.matcher(source).find()) {
                    LITERAL.matcher(source).results().forEach(one -> codes.add(one.group(1)));
                }
            }
        }
        Arrays.stream(PromotionEvent.values()).forEach(code -> codes.add(code.name()));
        codes.removeIf(NO_CODE.asMatchPredicate());
        codes.removeAll(codesOfTheCore());
        return codes;
    }

    private static List<String> codesOfTheCore() {
        return Arrays.stream(NoticeCode.values()).map(NoticeCode::name).toList();
    }
}
