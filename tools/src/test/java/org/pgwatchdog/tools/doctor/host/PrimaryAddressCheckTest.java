package org.pgwatchdog.tools.doctor.host;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pgwatchdog.daemon.readiness.ServiceFindings;
import org.pgwatchdog.tools.client.Status;
import org.pgwatchdog.tools.doctor.check.CheckFinding;

final class PrimaryAddressCheckTest {
    private static final String ADDRESS = "192.0.2.9";

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    192.0.2.9 | *                   | true
                    192.0.2.9 | localhost, 0.0.0.0  | true
                    192.0.2.9 | localhost,192.0.2.9 | false
                    fd00::9   | 0.0.0.0             | false
                    fd00::9   | ::                  | true
                    """)
    void onlyAWildcardCoversTheAddress(String address, String listed, boolean covered) {
        assertThat(ServiceFindings.ofServerAddresses(0, address, listed).isEmpty())
                .isEqualTo(covered);
    }

    @Test
    void nodesWithAnotherConfigurationAreNamed() {
        String json =
                """
                {"primaryAddress": {"address": "192.0.2.9", "holder": 0, "nodes": [
                  {"id": 0, "state": "held", "address": "192.0.2.9"}, {"id": 1, "state": "unconfigured"},
                  {"id": 2, "state": "absent", "address": "192.0.2.8"}, {"id": 3, "state": "unknown"}]}}
                """;

        assertThat(texts(json))
                .containsExactly(
                        "node 1 has no primary address",
                        "node 2 has the primary address 192.0.2.8");
    }

    @Test
    void addressWithoutAHolderFails() {
        String json =
                """
                {"primaryAddress": {"address": "192.0.2.9", "nodes": [{"id": 1, "state": "waiting", "address": "192.0.2.9"}]}}
                """;

        assertThat(texts(json))
                .containsExactly(
                        "192.0.2.9 is not assigned: node 1 has the primary, and is still waiting");
    }

    @Test
    void assignedAddressThatServesNoClientFails() {
        assertThat(
                        texts(
                                "{primaryAddress: {address: '192.0.2.9', holder: 0, outage: blocked, nodes: []}}"))
                .containsExactly("clients are not served at 192.0.2.9: blocked");
    }

    @Test
    void daemonThatWasNotRestartedIsReported() {
        assertThat(texts("{}"))
                .singleElement()
                .asString()
                .contains("the running daemon does not use it");
    }

    private static List<String> texts(String json) {
        return PrimaryAddressCheck.ofCluster(ADDRESS, Status.of(JsonParser.parseString(json)))
                .stream()
                .map(CheckFinding::text)
                .toList();
    }
}
