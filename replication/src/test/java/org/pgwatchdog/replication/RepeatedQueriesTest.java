package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.replication.sql.RepeatedQueries;
import org.pgwatchdog.replication.sql.Sql;
import org.pgwatchdog.session.LoginTarget;
import org.pgwatchdog.session.SessionException;

@Tag("slow")
final class RepeatedQueriesTest {
    private static final String PADDING = " ".repeat(RepeatedQueries.LENGTH_MIN);
    private static final String STATE =
            "SELECT count(*), current_setting('application_name') FROM public.written" + PADDING;

    @Test
    void preparedQueriesStayCurrentAreLimitedAndSurviveARestart() throws Exception {
        try (Trio trio = new Trio()) {
            LoginTarget login = trio.login(0);
            try (Sql sql = new Sql(() -> List.of(login), true)) {
                assertThat(repeat(sql, STATE)).containsExactly("0", "test");
                assertThat(repeat(sql, "SELECT 1; SELECT 2" + PADDING)).containsExactly("1");
                assertThat(prepared(sql)).isEqualTo(1);

                sql.ask(
                        "INSERT INTO public.written VALUES (1); SET application_name = other",
                        Sql.PATIENCE);
                assertThat(repeat(sql, STATE)).containsExactly("1", "other");

                trio.stop(0, "fast");
                trio.start(0);
                assertThat(repeat(sql, STATE)).containsExactly("1", "test");

                for (int n = 0; n <= RepeatedQueries.QUERIES_MAX; n++) {
                    assertThat(repeat(sql, "SELECT " + n + PADDING)).containsExactly("" + n);
                }
                assertThat(prepared(sql)).isEqualTo(RepeatedQueries.QUERIES_MAX);
            }
        }
    }

    private static int prepared(Sql sql) throws SessionException {
        return sql.ask("SELECT name FROM pg_prepared_statements", Sql.PATIENCE).size();
    }

    /// Returns the first row, which must be the same each time.
    private static List<String> repeat(Sql sql, String query) throws SessionException {
        List<List<String>> first = sql.ask(query, Sql.PATIENCE);
        for (int use = 0; use < RepeatedQueries.THRESHOLD; use++) {
            assertThat(sql.ask(query, Sql.PATIENCE)).isEqualTo(first);
        }
        return first.getFirst();
    }
}
