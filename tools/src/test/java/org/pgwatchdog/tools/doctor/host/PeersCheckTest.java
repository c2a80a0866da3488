package org.pgwatchdog.tools.doctor.host;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.bridge.conf.OldRelease;
import org.pgwatchdog.daemon.status.NoticeLog;
import org.pgwatchdog.daemon.wiring.PoolProgram;
import org.pgwatchdog.tools.client.Status;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.tools.doctor.check.Result;

/// `doctor` on a node whose peer has an open port, but does not join.
class PeersCheckTest {
    private static final int MINUTE = 60_000;

    @Test
    void peerThatWasNeverHeardIsAFailureAndSoIsTheMissingQuorum() {
        Status isolated = status("DEAD", 0, MINUTE, "");

        assertThat(unjoined(isolated).orElseThrow().result()).isEqualTo(Result.FAIL);
        assertThat(PeersCheck.findings(isolated))
                .singleElement()
                .satisfies(found -> assertThat(found.text()).contains("no quorum"));
        assertThat(HeartbeatsCheck.findings(9694, Optional.of(isolated)))
                .extracting(CheckFinding::result)
                .containsExactly(Result.SKIPPED);
    }

    @Test
    void peerThatStaysLostIsAFailure() {
        assertThat(unjoined(status("LOST", MINUTE, MINUTE, ""))).isPresent();
    }

    @Test
    void nodesGetTimeToJoin() {
        for (Status young :
                new Status[] {status("DEAD", 0, 900, ""), status("LOST", 900, MINUTE, "")}) {
            assertThat(unjoined(young)).isEmpty();
            assertThat(PeersCheck.findings(young)).isEmpty();
        }
        assertThat(unjoined(status("STANDBY", MINUTE, MINUTE, ""))).isEmpty();
    }

    @Test
    void anotherProtocolIsNotBlamedOnTheKey() {
        Status status = status("DEAD", 0, 900, NoticeLog.PROTOCOL_MISMATCH);

        assertThat(PeersCheck.findings(status).getFirst().remedy())
                .contains("watchdog_protocol")
                .doesNotContain("wd_authkey");
    }

    @Test
    void releaseOfTheLocalProgramPointsToTheProtocol() {
        var old = new PoolProgram(Optional.of(OldRelease.V3_4), true);
        var current = new PoolProgram(Optional.empty(), true);

        assertThat(ReleasesCheck.isolated(Optional.of(old)).result()).isEqualTo(Result.WARN);
        assertThat(ReleasesCheck.isolated(Optional.of(current)).result()).isEqualTo(Result.SKIPPED);
    }

    private static Optional<CheckFinding> unjoined(Status status) {
        return PeersCheck.unjoined(status, "b", 9000, "node 1");
    }

    private static Status status(String peer, int inStateMs, int uptimeMs, String problems) {
        String json =
                """
                {"local": {"id": 0, "uptimeMs": %d}, "quorum": {"code": -1}, "problems": [%s], "problemCodes": [%<s],
                 "nodes": [{"id": 0, "host": "a", "wdPort": 9000, "state": "LEADER"},
                           {"id": 1, "host": "b", "wdPort": 9000, "state": "%s", "inStateMs": %d}]}
                """
                        .formatted(uptimeMs, problems, peer, inStateMs);
        return Status.of(JsonParser.parseString(json));
    }
}
