package org.pgwatchdog.tools.doctor.host;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pgwatchdog.bridge.conf.FailoverLimitSettings;
import org.pgwatchdog.bridge.conf.SynchronousSetting;
import org.pgwatchdog.tools.client.Status;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.tools.doctor.check.Result;

class FailoverCheckTest {
    @ParameterizedTest
    @CsvSource({"false, -1, true", "false, 0, false", "false, 1048576, false", "true, -1, false"})
    void asynchronousReplicationNeedsALossLimit(boolean synchronous, long limit, boolean warned) {
        List<CheckFinding> found =
                findings(
                        "{failover:{ready:true,successor:1,synchronous:" + synchronous + "}}",
                        limit);

        assertThat(found.getFirst()).isEqualTo(CheckFinding.ok("backend 1 would be promoted"));
        assertThat(found.stream().filter(CheckFinding::isBad))
                .hasSize(warned ? 1 : 0)
                .allMatch(one ->
                        one.result() == Result.WARN
                                && one.remedy().contains("replication_max_loss"));
    }

    @Test
    void synchronousReplicationThatHasNotTakenEffectIsReported() {
        Status status = Status.of(JsonParser.parseString("{failover:{ready:true,successor:1}}"));

        assertThat(
                        FailoverCheck.findings(
                                Optional.of(status),
                                new FailoverLimitSettings(0, Duration.ZERO),
                                SynchronousSetting.ON))
                .filteredOn(CheckFinding::isBad)
                .singleElement()
                .extracting(CheckFinding::text)
                .asString()
                .startsWith("replication_synchronous is set");
    }

    @Test
    void anObstacleFailsAndWarningsAreReportedOnce() {
        String status =
                """
                {backends:[{id:1,replication:{trouble:{code:'replay-paused',cause:paused}}}],
                 failover:{ready:false,obstacle:'no standby replays',warnings:[
                  {backend:1,code:'replay-paused',cause:paused,remedy:resume},
                  {backend:2,code:'replay-paused',cause:paused,remedy:resume}]}}
                """;
        List<CheckFinding> found = findings(status, -1);

        assertThat(found)
                .extracting(CheckFinding::result)
                .containsExactly(Result.FAIL, Result.WARN);
        assertThat(found.getFirst().text())
                .isEqualTo("a failover is not possible: no standby replays");
        assertThat(found.getLast()).isEqualTo(CheckFinding.warn("backend 2: paused", "resume"));
    }

    @Test
    void anUnknownPredictionIsUndecided() {
        assertThat(
                        findings(
                                "{failover:{ready:false,verdict:unknown,obstacle:'node 2 is silent'}}",
                                -1))
                .singleElement()
                .satisfies(found -> {
                    assertThat(found.result()).isEqualTo(Result.UNDECIDED);
                    assertThat(found.text()).contains("unknown", "node 2 is silent");
                });
    }

    @Test
    void anOutageFailsAlthoughTheFailoverIsReady() {
        assertThat(
                        findings(
                                "{failover:{ready:true,synchronous:true},clients:{state:'not-served',detail:refused}}",
                                -1))
                .extracting(CheckFinding::result)
                .containsExactly(Result.OK, Result.FAIL);
    }

    @Test
    void theCheckIsSkippedWithoutAForecast() {
        assertThat(findings("{}", -1))
                .extracting(CheckFinding::result)
                .containsExactly(Result.SKIPPED);
        assertThat(
                        FailoverCheck.findings(
                                Optional.empty(),
                                new FailoverLimitSettings(-1, Duration.ZERO),
                                SynchronousSetting.OFF))
                .extracting(CheckFinding::result)
                .containsExactly(Result.SKIPPED);
    }

    private static List<CheckFinding> findings(String status, long limit) {
        return FailoverCheck.findings(
                Optional.of(Status.of(JsonParser.parseString(status))),
                new FailoverLimitSettings(limit, Duration.ZERO),
                SynchronousSetting.OFF);
    }
}
