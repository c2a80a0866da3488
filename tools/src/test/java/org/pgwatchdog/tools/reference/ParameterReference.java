package org.pgwatchdog.tools.reference;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Renders conf/pgpool.conf.sample as Markdown, from its first section on. `SampleFileTest` checks that the sample has
/// every parameter with its default.
final class ParameterReference {
    private static final String RULE = "#-----";
    private static final String OWN = "[own]";
    private static final String RESTART = "(change requires restart)";
    private static final String CLUSTER_WIDE = "(same on all nodes)";
    private static final String PER_HOST = "(specific to each host)";

    /// One part of the sample. Each alternative consumes whole lines.
    private static final Pattern PART =
            Pattern.compile(
                    "#-{5,}\\n# (?<section>.+)\\n#-{5,}\\n"
                            + "|# - (?<subsection>.+) -\\n"
                            + "|#(?<name>\\w+) = (?<value>.*)\\n(?<description>(?: +#.*\\n)*)"
                            + "|(?<note>(?:# .*\\n)+)"
                            + "|#?\\n");

    private final Markdown page = new Markdown();
    private final List<String> described = new ArrayList<>();

    private ParameterReference() {}

    static String markdown() throws IOException {
        String sample = Files.readString(ReferencePage.ROOT.resolve("conf/pgpool.conf.sample"));
        ParameterReference reference = new ParameterReference();
        Matcher part = PART.matcher(sample);
        int at = sample.indexOf(RULE);
        while (at < sample.length()) {
            assertThat(part.region(at, sample.length()).lookingAt())
                    .withFailMessage(
                            "This line of the sample has an unknown form: %s",
                            sample.substring(at, sample.indexOf('\n', at)))
                    .isTrue();
            reference.add(part);
            at = part.end();
        }
        return reference.page.text();
    }

    private void add(Matcher part) {
        if (part.group("section") != null) {
            page.heading(2, sentenceCase(part.group("section")));
        } else if (part.group("subsection") != null) {
            page.heading(3, part.group("subsection"));
        } else if (part.group("name") != null) {
            parameter(part.group("name"), part.group("value"), prose(part.group("description")));
        } else if (part.group("note") != null) {
            page.paragraph(prose(part.group("note")));
        }
    }

    private void parameter(String name, String value, String description) {
        page.heading(4, "`" + name + "`");
        page.code(name + " = " + value);
        if (description.isEmpty()) {
            page.paragraph("See `" + describedSibling(name) + "`.");
            return;
        }
        described.add(name);
        page.paragraph(
                description
                        .replace(OWN, "")
                        .replace(RESTART, "")
                        .replace(CLUSTER_WIDE, "")
                        .replace(PER_HOST, ""));
        page.paragraph(
                (description.contains(OWN) ? "Only pgwatchdog reads this parameter. " : "")
                        + (description.contains(CLUSTER_WIDE)
                                ? "It must be the same on all nodes. "
                                : "")
                        + (description.contains(PER_HOST) ? "It is specific to each host. " : "")
                        + (description.contains(RESTART) ? "A change requires a restart." : ""));
    }

    /// The parameter that differs only in its number, such as `hostname0` for `hostname1`.
    private String describedSibling(String name) {
        String pattern = name.replaceFirst("\\d+$", "") + "\\d*";
        return described.stream()
                .filter(other -> other.matches(pattern))
                .findFirst()
                .orElseThrow(() -> new AssertionError("The sample does not describe " + name));
    }

    private static String prose(String comment) {
        return comment.replaceAll("(?m)^ *#", "").replaceAll("\\s+", " ").strip();
    }

    private static String sentenceCase(String capitals) {
        return (capitals.charAt(0) + capitals.substring(1).toLowerCase(Locale.ROOT))
                .replaceAll("\\bip\\b", "IP")
                .replaceAll("(?i)\\bpgpool(?:-ii)?\\b", "Pgpool-II");
    }
}
