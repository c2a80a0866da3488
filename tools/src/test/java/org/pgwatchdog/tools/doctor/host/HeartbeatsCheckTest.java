package org.pgwatchdog.tools.doctor.host;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.tools.client.Status;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.tools.doctor.check.Result;

class HeartbeatsCheckTest {
    private static final int PORT = 9694;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"state\":\"STANDBY\",\"suspicion\":{\"suspected\":true}",
                "\"state\":\"STANDBY\",\"suspicion\":null,\"inStateMs\":60000",
                "\"state\":\"LEADER\",\"role\":\"active\",\"suspicion\":null,\"inStateMs\":60000",
                "\"state\":\"LOST\",\"lostReason\":\"REPORTED BY LIFECHECK\",\"reachable\":true",
            })
    void nodeWhoseHeartbeatsStayAwayIsNamedWithThePort(String node) {
        CheckFinding found = findings(node).getFirst();

        assertThat(found.result()).isEqualTo(Result.FAIL);
        assertThat(found.text()).startsWith("node 1 is connected");
        assertThat(found.remedy()).contains("UDP 9694", "--add-port=9694/udp");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"state\":\"STANDBY\",\"suspicion\":{\"suspected\":false}",
                "\"state\":\"STANDBY\",\"suspicion\":null,\"inStateMs\":900",
                "\"state\":\"LOST\",\"lostReason\":\"REPORTED BY LIFECHECK\",\"reachable\":false",
                "\"state\":\"SHUTDOWN\",\"suspicion\":null,\"inStateMs\":60000",
            })
    void nodeThatIsHeardOrAwayIsFine(String node) {
        assertThat(findings(node)).extracting(CheckFinding::result).containsExactly(Result.OK);
    }

    @Test
    void withoutADaemonNothingIsSaid() {
        assertThat(HeartbeatsCheck.findings(PORT, Optional.empty()).getFirst().result())
                .isEqualTo(Result.SKIPPED);
    }

    private static List<CheckFinding> findings(String node) {
        String status =
                "{\"local\":{\"id\":0},\"nodes\":[{\"id\":0,\"state\":\"STANDBY\",\"inStateMs\":60000},"
                        + "{\"id\":2,\"state\":\"STANDBY\"},{\"id\":1,"
                        + node
                        + "}]}";
        return HeartbeatsCheck.findings(
                PORT, Optional.of(Status.of(JsonParser.parseString(status))));
    }
}
