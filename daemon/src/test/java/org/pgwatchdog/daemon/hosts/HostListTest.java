package org.pgwatchdog.daemon.hosts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.daemon.hosts.HostList.Entry;

class HostListTest {
    private final HostList backends =
            new HostList(
                    "backend",
                    List.of(
                            new Entry(0, "pg1", 5432),
                            new Entry(1, "PG2.example.com", 5432),
                            new Entry(2, "", 0),
                            new Entry(3, "twin", 5432),
                            new Entry(4, "twin", 5433),
                            new Entry(5, "db.east.example", 5432),
                            new Entry(6, "db.west.example", 5432),
                            new Entry(7, "2001:db8::7", 5432),
                            new Entry(8, "192.0.2.18", 5432)));

    @ParameterizedTest
    @CsvSource({
        "1,1",
        "-1,-1",
        "192,192",
        "pg1,0",
        "' PG1 ',0",
        "pg1:5432,0",
        "pg1.example.com,0",
        "192.0.2.11,0",
        "pg2,1",
        "pg2.example.com.,1",
        "twin:5433,4",
        "db.west.example,6",
        "2001:DB8::7,7",
        "[2001:db8::7]:5432,7",
        "192.0.2.18,8",
        "pg8,8"
    })
    void anArgumentIdentifiesOneEntry(String argument, int id) {
        assertThat(resolve(argument)).isEqualTo(id);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                ":5432",
                "pg",
                "pg11",
                "pg1:5433",
                "pg1:",
                "pg1.staging.example",
                "pg2.staging.example",
                "wildcard",
                "99999999999"
            })
    void anUnknownHostIsRejectedWithTheChoices(String argument) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> resolve(argument))
                .withMessageContainingAll(
                        "matches no backend",
                        "0 = pg1:5432, 1 = PG2.example.com:5432, 3 = twin:5432");
    }

    @ParameterizedTest
    @ValueSource(strings = {"twin", "db", "db:5432"})
    void anAmbiguousHostIsRejected(String argument) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> resolve(argument))
                .withMessageContaining("matches more than one backend");
    }

    @Test
    void everyPrintedNameLeadsBackToItsNumber() {
        assertThat(backends.entries())
                .hasSize(8)
                .allMatch(one -> resolve(backends.name(one.id()).orElseThrow()) == one.id());
    }

    @ParameterizedTest
    @ValueSource(strings = {"/run/postgresql", "2", "--force", "a;b", "a\033[2J"})
    void aHostThatWouldBeMisreadIsNotPrinted(String host) {
        assertThat(new HostList("node", List.of(new Entry(0, host, 1))).label(0)).isEqualTo("0");
    }

    private int resolve(String argument) {
        return backends.resolve(
                argument,
                host ->
                        switch (host) {
                            case "pg1", "pg1.example.com", "wildcard", "192.0.2.11" ->
                                    Set.of(InetAddress.ofLiteral("192.0.2.11"));
                            case "pg8", "192.0.2.18" -> Set.of(InetAddress.ofLiteral("192.0.2.18"));
                            default -> Set.of();
                        });
    }
}
