package org.pgwatchdog.tools.setup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.replication.Prerequisites.Lack;
import org.pgwatchdog.replication.Prerequisites.Place;
import org.pgwatchdog.tools.access.PoolRules;

class ServerRulesTest {
    private static final String OWN = "local all all peer\r\n";

    @Test
    void ruleThatIsAddedLaterJoinsItsGroup() {
        String text = ServerRules.with(OWN, List.of(forHost("10.0.0.1/32")));
        text = ServerRules.with(text, ServerRules.forPrimaryAddress("pgwatchdog"));
        Lack superusers =
                ServerRules.againstSuperusers(PoolRules.ofNewCluster(List.of("postgres", "a b")))
                        .orElseThrow();
        List<Lack> later = List.of(forHost("10.0.0.2/32"), superusers);
        text = ServerRules.with(text, later);

        assertThat(text.lines().map(line -> line.replaceFirst(" *#.*", "")))
                .containsExactly(
                        "local all all peer",
                        "host all postgres,\"a b\" all reject",
                        "host all all 10.0.0.1/32 scram-sha-256",
                        "host all all 10.0.0.2/32 scram-sha-256",
                        "host all pgwatchdog all reject",
                        "host all all all scram-sha-256");
        assertThat(ServerRules.with(text, later)).startsWith(OWN).isEqualTo(text);
        assertThat(ServerRules.withoutPrimaryAddress(text)).hasLineCount(4);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "host all all all reject",
                "host  all  all  0.0.0.0/0  reject  # all others\r",
                "host all all 10.0.0.0/8 reject"
            })
    void rulesForTheHostsGoInFrontOfARuleThatWouldRejectThem(String rejection) {
        List<Lack> lacks = List.of(forHost("10.0.0.1/32"));
        String text =
                ServerRules.with(OWN + "host all guest all reject\n" + rejection + "\n", lacks);

        assertThat(text.split("\n", -1))
                .containsExactly(
                        "local all all peer\r",
                        "host all guest all reject",
                        "host all all 10.0.0.1/32 scram-sha-256   # pgwatchdog: for pgpool",
                        rejection,
                        "");
        assertThat(ServerRules.with(text, lacks)).isEqualTo(text);
    }

    @Test
    void ruleThatRejectsAnotherNetworkKeepsItsPlace() {
        String own = OWN + "host all all 192.0.2.0/24 reject\n";
        assertThat(ServerRules.with(own, List.of(forHost("10.0.0.1/32")))).startsWith(own);
    }

    private static Lack forHost(String address) {
        return new Lack(Place.ACCESS, "host all all " + address + " scram-sha-256", "for pgpool");
    }
}
