package org.pgwatchdog.daemon.members;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MemberRulesTest {
    private static final String FILE =
            """
            host all postgres all reject
            host replication pgwatchdog 192.0.2.1/32 scram-sha-256   # pgwatchdog: for the standby on pg1
            host all all 192.0.2.1/32 scram-sha-256   # pgwatchdog: for pgpool and pg_rewind on pg1
            host all own 192.0.2.1/32 md5
            host all all all reject
            """;

    private static MemberRules rules(String host, String... addresses) {
        return new MemberRules(
                "pgwatchdog",
                Map.of(
                        host,
                        Stream.of(addresses)
                                .map(InetAddress::ofLiteral)
                                .collect(Collectors.toSet())));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n"})
    void aNewHostTakesThePlaceOfAFormerOneBetweenTheOperatorsRules(String end) {
        assertThat(rules("pg4", "192.0.2.4").applyTo(FILE.replace("\n", end)))
                .isEqualTo(
                        FILE.replace("1/32 scram", "4/32 scram")
                                .replace("pg1", "pg4")
                                .replace("\n", end));
    }

    @Test
    void anAddressThatPassesToAnotherNameKeepsItsAccess() {
        assertThat(rules("pg4", "192.0.2.1").applyTo(FILE)).isEqualTo(FILE.replace("pg1", "pg4"));
    }

    @Test
    void aHostThatCannotBeResolvedKeepsItsRules() {
        assertThat(rules("pg1").applyTo(FILE)).isEqualTo(FILE);
    }

    @Test
    void aFileWithoutMarkedRulesBelongsToTheOperator() {
        assertThat(MemberRules.areManagedIn(FILE.replaceAll("#.*", ""))).isFalse();
    }
}
