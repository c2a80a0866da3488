package org.pgwatchdog.tools.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.tools.access.RuleConversionTest.rules;
import static org.pgwatchdog.tools.access.RuleConversionTest.server;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WiderAccessTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    host a b 10.0.0.0/9 md5                       | host a b 10.0.0.0/8 md5  | the user b to the database a from 10.128.0.0,
                    host a b 10.0.0.5/32 reject;host a b all md5  | host a b 10.0.0.0/8 md5  | from 10.0.0.5,
                    host a b samenet md5                          | host a b all md5         | from any address
                    host a b all md5                              | host all b all md5       | to any database
                    host a +staff all md5                         | host a all all md5       | admits any user
                    hostssl a b all md5                           | host a b all md5         | without TLS
                    hostssl a b all cert                          | hostssl a b all password | the user b
                    host a b all md5                              | host a b all trust       | without a password
                    """)
    void clientThatOnlyThePoolAdmitsIsNamed(String own, String pool, String expected)
            throws IOException {
        assertThat(find(own.replace(';', '\n'), pool)).get().asString().contains(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    host a b 10.0.0.0/9 md5;host a b 10.128.0.0/9 md5 | host a b 10.0.0.0/8 password
                    host a +staff all md5                             | host a b all md5
                    host all all 0.0.0.0/0 md5;host all all ::/0 md5  | host all all all md5
                    local all all peer                                | host all all 127.0.0.1/32 trust
                    """)
    void equalOrUncertainAccessIsNotReported(String own, String pool) throws IOException {
        assertThat(find(own.replace(';', '\n'), pool)).isEmpty();
    }

    @Test
    void intendedRuleIsReportedOnlyForASuperuserThatItDoesNotName() throws IOException {
        String own = "local all all peer";

        assertThat(find(own, PoolRules.ofNewCluster(List.of("postgres")))).isEmpty();
        assertThat(find(own, "hostssl all postgres all password # pgpool-ii only")).isEmpty();
        assertThat(find("host all all all md5", PoolRules.ofNewCluster(List.of()))).isPresent();
        for (String pool :
                List.of(PoolRules.ofNewCluster(List.of()), PoolRules.ofEarlierRelease())) {
            assertThat(find(own, pool)).get().asString().contains("admits the superuser postgres");
        }
    }

    private static Optional<String> find(String own, String pool) throws IOException {
        return WiderAccess.find(server(own, true), rules(pool));
    }
}
