package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.replication.parameters.ServerProfile.Source;

/// Questions that share one run of `psql` get the same answers as separate ones.
@Tag("slow")
class PrerequisitesTest {
    @Test
    void eachLackOfTheRoleIsFound() throws Exception {
        try (Trio trio = new Trio()) {
            assertThat(lacks(trio, 0)).isEmpty();
            assertThat(lacks(trio, 1))
                    .containsExactly("CREATE ROLE", "GRANT pg_monitor", "GRANT EXECUTE");

            trio.sql(
                    0,
                    "ALTER ROLE pgwatchdog NOLOGIN; REVOKE CONNECT ON DATABASE postgres FROM PUBLIC");
            trio.sh("sed -i /^host/d d0/pg_hba.conf");
            trio.sh("echo 'host all,replication \"all\" all md5' >>d0/pg_hba.conf");
            assertThat(lacks(trio, 0))
                    .containsOnly(
                            "host replication", "host postgres", "ALTER ROLE", "GRANT CONNECT");
        }
    }

    @Test
    void theChecksumsOfADatabaseThatWillBeReplacedDoNotCount() throws Exception {
        try (Trio trio = new Trio("wal_log_hints = off")) {
            setChecksums(trio, 0, "disable");
            setChecksums(trio, 1, "enable");
            assertThat(trio.prerequisites(1).lackAfterCopy(trio.plan(), 0))
                    .map(Prerequisites.Lack::line)
                    .contains("wal_log_hints = on");

            setChecksums(trio, 0, "enable");
            trio.until(
                    "the source's checksums",
                    () -> trio.prerequisites(1).lackAfterCopy(trio.plan(), 0).isEmpty());
        }
    }

    private static void setChecksums(Trio trio, int id, String action) throws Exception {
        trio.stop(id, "fast");
        // The program fails if they are in that state already.
        trio.sh("pg_checksums --no-sync --%s -D d%d || :".formatted(action, id));
        trio.start(id);
    }

    @Test
    void aBatchIsRepeatedQueryByQueryOnlyIfItsOutputIsTruncated() throws IOException {
        List<String> asked = new ArrayList<>();
        List<List<String>> output =
                new ArrayList<>(List.of(List.of("a", "1"), List.of("b", "1", "1")));
        Source psql =
                query -> {
                    asked.add(query);
                    return output;
                };

        assertThat(psql.batch("A", "B").row(3, "B")).startsWith("b");
        assertThat(asked).containsExactly("A;\nB");

        output.add(List.of("[10 bytes were left out]"));
        assertThat(psql.batch("A", "B").row(2, "A")).startsWith("a");
        assertThat(asked).endsWith("A");
    }

    /// The first two words of each lack, except for the settings that the tests do without.
    private static List<String> lacks(Trio trio, int id) throws IOException {
        return trio.prerequisites(id).lacks(false).stream()
                .filter(lack -> lack.place() != Prerequisites.Place.SETTING)
                .map(lack -> lack.line().replaceFirst("^(\\S+ \\S+).*", "$1"))
                .toList();
    }
}
