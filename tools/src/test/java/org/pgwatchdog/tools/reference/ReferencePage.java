package org.pgwatchdog.tools.reference;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/// A page of the manual with one generated part between two marker lines. The rest of the page is written by hand.
///
/// @param name the page's path in the repository
record ReferencePage(String name) {
    /// The repository's root. Tests run in the directory of their module.
    static final Path ROOT = Path.of("..");

    private static final String REWRITE = "reference.rewrite";
    private static final String BEGIN = "<!-- BEGIN GENERATED -->\n\n";
    private static final String END = "<!-- END GENERATED -->\n";
    private static final Pattern FIRST_CELL = Pattern.compile("(?m)^\\| `[^|]*");
    private static final Pattern CODE_SPAN = Pattern.compile("`([^`]+)`");

    /// Fails if the generated part differs from `current`. With `-Dreference.rewrite=true`, rewrites the part instead.
    void assertCurrent(String current) throws IOException {
        String page = read();
        String expected = before(page) + BEGIN + current + fromEnd(page);
        if (Boolean.getBoolean(REWRITE)) {
            Files.writeString(ROOT.resolve(name), expected);
            return;
        }
        assertThat(page)
                .withFailMessage(
                        "%s is stale. To rewrite it, run: mvn -pl tools -am test -Dtest=ReferenceTest"
                                + " -Dsurefire.failIfNoSpecifiedTests=false -D%s=true",
                        name, REWRITE)
                .isEqualTo(expected);
    }

    /// The code spans in the first column of the tables that are written by hand.
    List<String> handWrittenKeys() throws IOException {
        String page = read();
        return FIRST_CELL
                .matcher(before(page) + fromEnd(page))
                .results()
                .flatMap(cell -> CODE_SPAN.matcher(cell.group()).results())
                .map(span -> span.group(1))
                .toList();
    }

    private String read() throws IOException {
        String page = Files.readString(ROOT.resolve(name));
        assertThat(page).as("the marker lines of %s", name).containsSubsequence(BEGIN, END);
        return page;
    }

    private static String before(String page) {
        return page.substring(0, page.indexOf(BEGIN));
    }

    private static String fromEnd(String page) {
        return page.substring(page.indexOf(END));
    }
}
