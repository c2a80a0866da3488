package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pgwatchdog.session.PoolPassword;

class ClusterLoginsTest {
    private final ClusterLogins logins =
            new ClusterLogins(
                    new ReplicationPlan(
                            List.of(
                                    new ReplicationPlan.Member(0, "192.0.2.1", 5432, "a"),
                                    new ReplicationPlan.Member(1, "192.0.2.2", 5432, "b")),
                            "pgwatchdog",
                            PoolPassword.NONE,
                            "",
                            0,
                            false),
                    List.of("monitor"));

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    host all,replication all 192.0.2.0/24 scram-sha-256                   |
                    hostssl all,replication all all md5; host all all all reject          |
                    host all monitor all ldap; host all,replication all all md5           |
                    host all all all md5                                                  | pgwatchdog from 192.0.2.1 for replication
                    host all,replication all 192.0.2.1/32 md5                             | pgwatchdog from 192.0.2.2 for replication
                    host replication all all md5                                          | pgwatchdog from 192.0.2.1 in the database postgres
                    host all,replication all all ident                                    | pgwatchdog from 192.0.2.1 for replication
                    host all +pg_monitor all reject; host all,replication all all md5     | monitor from 192.0.2.1 in the database postgres
                    """)
    void firstLoginThatTheRulesRefuseIsNamed(String text, @Nullable String refused)
            throws IOException {
        List<AccessRule> rules =
                Stream.of(text.split("; ", -1))
                        .map(line -> AccessRule.parse(line).orElseThrow())
                        .toList();
        List<List<String>> facts =
                List.of(List.of("monitor", "pg_monitor"), List.of("ssl is", "on"));

        assertThat(logins.refusedBy(rules, _ -> facts))
                .isEqualTo(Optional.ofNullable(refused).map(login -> "the role " + login));
    }
}
