package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pgwatchdog.replication.hba.HbaFile;
import org.pgwatchdog.replication.hba.HbaFile.Dialect;
import org.pgwatchdog.replication.hba.HbaRule;
import org.pgwatchdog.replication.hba.Login;
import org.pgwatchdog.session.PoolPassword;

class ClusterLoginsTest {
    private static final ClusterLogins.Server SERVER =
            new ClusterLogins.Server(
                    16, Path.of("pg_hba.conf"), true, List.of(List.of("monitor", "pg_monitor")));

    private static ClusterLogins logins(String options) {
        return new ClusterLogins(
                new ReplicationPlan(
                        List.of(
                                new ReplicationPlan.Member(0, "192.0.2.1", 5432, "a"),
                                new ReplicationPlan.Member(1, "192.0.2.2", 5432, "b")),
                        "pgwatchdog",
                        PoolPassword.NONE,
                        options,
                        0,
                        false),
                List.of("monitor"));
    }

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
                    host all,replication "all" all md5                                    | pgwatchdog from 192.0.2.1 for replication
                    host all,"replication" all all md5                                    | pgwatchdog from 192.0.2.1 for replication
                    host "all" all all reject; host "my db",all,replication all all md5   |
                    hostssl all,replication all all md5 clientcert="verify-ca"            | pgwatchdog from 192.0.2.1 for replication
                    include absent                                                        |
                    host @absent all all md5                                              |
                    """)
    void firstLoginThatTheRulesRefuseIsNamed(String text, @Nullable String refused) {
        assertThat(logins("").refusedOn(SERVER, text.replace("; ", "\n")))
                .isEqualTo(Optional.ofNullable(refused).map(login -> "the role " + login));
    }

    @ParameterizedTest
    @CsvSource({
        "sslmode=prefer, hostssl hostnossl",
        "sslmode=allow, hostssl hostnossl",
        "sslmode=disable, hostnossl",
        "sslmode=require, hostssl",
        "sslmode = 'verify-full', hostssl",
        "sslmode=disable sslmode=verify-ca, hostssl",
        "requiressl=1, hostssl",
        "sslrootcert=system, hostssl",
        "channel_binding=require, hostssl",
        "gssencmode=require, hostnossl hostgssenc"
    })
    void replicationOptionsDetermineWhichRulesApply(String options, String types) {
        for (String type : List.of("hostssl", "hostnossl", "hostgssenc")) {
            String text = "hostnossl all monitor all md5\n" + type + " all,replication all all md5";
            List<HbaRule> rules = HbaFile.rulesIn(Dialect.POSTGRESQL, text);
            assertThat(logins(options).refusedOn(SERVER, text).isEmpty())
                    .as(type)
                    .isEqualTo(types.contains(type));
            assertThat(
                            logins(options)
                                    .hasRule(
                                            SERVER,
                                            rules,
                                            Login.REPLICATION,
                                            "a",
                                            InetAddress.ofLiteral("192.0.2.1")))
                    .as(type)
                    .isEqualTo(types.contains(type));
        }
    }
}
