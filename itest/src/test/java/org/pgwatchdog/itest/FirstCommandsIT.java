package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.net.Safety;

/// The README's first commands, typed word for word as on a new machine: a source tree in which nothing was
/// built, an empty home, an empty temporary directory (`newcomer/type.sh`). On a machine that does nothing
/// else, as a newcomer's.
@RequiresHosts
@Isolated("a leader on a machine that is overloaded rightly lets go of its lease")
class FirstCommandsIT {

    private static final Duration LIMIT = Duration.ofMinutes(8);
    private static final Path TREE = Path.of("..").toAbsolutePath().normalize();
    private static final Path TYPE = Path.of("src/test/resources/newcomer/type.sh");
    private static final Pattern PROCESSOR_TIME =
            Pattern.compile("processor time until here: ([0-9]+) s");
    private static final Pattern LONGEST = Pattern.compile("received no answer for ([0-9.]+) s");
    private static final Pattern NO_WRITES = Pattern.compile("could not write for ([0-9.]+) s");

    /// The first command builds the program, the second does not: it may need this many times the processor time of the
    /// second. A limit in seconds would measure the machine, whose speed varies by half from hour to hour.
    private static final double FIRST_COMMAND_MAX_TIMES = 2;

    /// A client that waits longer than this has not seen what the demonstration is to show.
    private static final double OUTAGE_MAX_SECONDS = 10;

    @Test
    void anOrdinaryUserWithoutAnInstalledPostgres() throws IOException {
        String shown = typed("newcomer", "postgresql", demonstrations());

        assertThat(shown).contains("building it first", "unpacking PostgreSQL");
        assertTakeovers(shown);
        List<Double> sums = found(PROCESSOR_TIME, shown);
        double second = sums.get(1) - sums.getFirst();
        assertThat(sums.getFirst()).isLessThan(FIRST_COMMAND_MAX_TIMES * second);
    }

    /// There, as on many servers, no program may be run in `/tmp`. The other test builds the program, so this one gets it built.
    @Tag("night")
    @Test
    void rootOnAServer() throws IOException {
        String shown = typed("root", "exec built", demonstrations());

        assertThat(shown)
                .contains("/usr/lib/postgresql/15/bin/initdb")
                .doesNotContain("building it first");
        assertTakeovers(shown);
    }

    /// Among nodes on this machine, and with a stand-in for AWS.
    private static void assertTakeovers(String shown) {
        assertThat(shown)
                .contains("kill -9", "first answer after the outage", "it rejoined as a standby");
        assertThat(shown).contains("was promoted", "none of them is missing");
        assertThat(found(NO_WRITES, shown))
                .hasSize(2)
                .allSatisfy(seconds -> assertThat(seconds).isBetween(0.001, OUTAGE_MAX_SECONDS));
        assertThat(found(LONGEST, shown))
                .hasSize(2)
                .allSatisfy(seconds -> assertThat(seconds).isBetween(0.001, OUTAGE_MAX_SECONDS));
        assertThat(shown)
                .containsPattern(
                        "\\+ *[0-9]+ ms  aws +node ([012]): ReplaceRoute rtb-0+f 20\\.0\\.0\\.50/32"
                                + " -> eni-0+\\1: ok\n");
        assertThat(shown.indexOf(": ReplaceRoute rtb"))
                .as("the client is served after the route has moved")
                .isLessThan(
                        shown.lastIndexOf(
                                "first answer after the outage",
                                shown.lastIndexOf("as after a repair")));
    }

    /// The README's first commands: those that show something.
    private static List<String> demonstrations() throws IOException {
        List<String> commands =
                Files.readAllLines(TREE.resolve("README.md")).stream()
                        .filter(line -> line.startsWith("    ./pgwatchdog demo"))
                        .map(line -> line.strip().replaceFirst(" +#.*", ""))
                        .toList();
        assertThat(commands).containsExactly("./pgwatchdog demo", "./pgwatchdog demo --aws");
        return commands;
    }

    private static String typed(String user, String variations, List<String> commands) {
        Path repository = Path.of(System.getProperty("itest.repository"));
        List<String> words =
                new ArrayList<>(
                        List.of(
                                "unshare",
                                "--mount",
                                "--ipc",
                                "--pid",
                                "--fork",
                                "--mount-proc",
                                "--kill-child",
                                "sh",
                                TYPE.toAbsolutePath().toString(),
                                TREE.toString(),
                                repository.toString(),
                                user,
                                variations));
        words.addAll(commands);
        Command typed = Command.run(LIMIT, words);
        System.out.println(typed.output());
        assertThat(typed.output()).as(Safety.ROWS).doesNotContain("acknowledged rows are missing");
        assertThat(typed.exit()).as(typed.output() + typed.errors()).isZero();
        assertThat(typed.output()).doesNotContain("left behind");
        return typed.output();
    }

    private static List<Double> found(Pattern number, String shown) {
        return number.matcher(shown)
                .results()
                .map((MatchResult result) -> Double.parseDouble(result.group(1)))
                .toList();
    }
}
