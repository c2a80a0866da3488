package org.pgwatchdog.tools.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.tools.doctor.check.Check;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.tools.doctor.check.CheckRun;
import org.pgwatchdog.tools.doctor.check.Result;
import org.pgwatchdog.vip.TimeBudget;
import org.pgwatchdog.vip.aws.AwsProblem;

class DoctorReportTest {
    private static final AwsProblem GONE =
            new AwsProblem(AwsProblem.Code.CALL_FAILED, "it is gone", "look for it");

    private static List<CheckFinding> findings(Check... checks) throws InterruptedException {
        return CheckRun.of(List.of(checks), new TimeBudget(Duration.ofSeconds(30)));
    }

    @Test
    void theTableShowsEveryFindingWithItsRemedy() throws Exception {
        var report =
                new DoctorReport(
                        findings(
                                new Check("one", _ -> CheckFinding.ok("fine").alone()),
                                new Check("two", _ -> CheckFinding.warn(GONE).alone()),
                                new Check("three", _ -> CheckFinding.fail("bad", "mend").alone()),
                                Check.when(false, "not here", "four", _ -> List.of())));
        assertThat(report.table(Duration.ofMillis(1234)))
                .isEqualTo(
                        """
                        CHECK                   RESULT    CODE  FINDING
                        one                     ok              fine
                        two                     warn      105   it is gone
                                                                -> look for it
                        three                   FAIL            bad
                                                                -> mend
                        four                    skipped         not here

                        1 ok, 1 warn, 1 FAIL, 1 skipped in 1.2 s\
                        """);
        assertThat(report.passed()).isFalse();
    }

    @Test
    void jsonNamesAllThereIsOfAFinding() throws Exception {
        var report =
                new DoctorReport(
                        findings(
                                new Check("one", _ -> CheckFinding.fail(GONE).alone()),
                                new Check("two", _ -> CheckFinding.ok("fine").alone())));
        JsonArray array = JsonParser.parseString(report.json()).getAsJsonArray();
        assertThat(DoctorReport.parse(array).json()).isEqualTo(report.json());
        JsonObject first = array.get(0).getAsJsonObject();
        assertThat(first.keySet())
                .containsExactly("id", "result", "code", "finding", "remedy", "ms", "undecided");
        assertThat(first.get("result").getAsString()).isEqualTo("FAIL");
        assertThat(first.get("code").getAsInt()).isEqualTo(5);
        assertThat(first.get("ms").getAsLong()).isNotNegative();
        assertThat(array.get(1).getAsJsonObject().get("code").isJsonNull()).isTrue();
    }

    @Test
    void anUndecidedCheckIsAWarningForScriptsAndMakesTheResultIncomplete() {
        var report = new DoctorReport(CheckFinding.fail(GONE).asTimeout().of("one").alone());
        JsonArray array = JsonParser.parseString(report.json()).getAsJsonArray();
        JsonObject first = array.get(0).getAsJsonObject();

        assertThat(report.passed()).isTrue();
        assertThat(first.get("result").getAsString()).isEqualTo("warn");
        assertThat(first.get("undecided").getAsBoolean()).isTrue();
        assertThat(DoctorReport.parse(array).table(Duration.ofSeconds(9)))
                .contains("undecided 106   the check ran out of time: it is gone")
                .endsWith(
                        "0 ok, 0 warn, 0 FAIL, 0 skipped, 1 undecided in 9.0 s. The result is incomplete; run doctor again.");
    }

    @Test
    void aLongNameWidensItsColumn() {
        var wide =
                new DoctorReport(
                        CheckFinding.fail("text", "remedy").of("primary-aws-route-tables").alone());
        assertThat(wide.table(Duration.ZERO).lines())
                .startsWith(
                        "CHECK                    RESULT    CODE  FINDING",
                        "primary-aws-route-tables FAIL            text",
                        "                                         -> remedy");
    }

    @Test
    void theAnswerOfAnEarlierDaemonIsRead() {
        String json = "[{id:one,result:warn,code:null,finding:text,remedy:'',ms:1}]";
        assertThat(DoctorReport.parse(JsonParser.parseString(json).getAsJsonArray()).findings())
                .extracting(CheckFinding::result)
                .containsExactly(Result.WARN);
    }

    @Test
    void queriesThatHangAreUndecided() {
        var time = new TimeBudget(Duration.ofMillis(50));
        var never = new CompletableFuture<List<CheckFinding>>();
        try {
            assertThat(CheckRun.querying("test", time, never::join))
                    .extracting(CheckFinding::result)
                    .containsExactly(Result.UNDECIDED);
        } finally {
            never.complete(List.of());
        }
    }

    @Test
    void warningsAreNoFailure() throws Exception {
        assertThat(
                        new DoctorReport(
                                        findings(
                                                new Check(
                                                        "two",
                                                        _ -> CheckFinding.warn(GONE).alone())))
                                .passed())
                .isTrue();
    }

    @Test
    void aBrokenCheckIsAFindingOfOurOwnFault() throws Exception {
        List<CheckFinding> findings =
                findings(
                        new Check(
                                "broken",
                                _ -> {
                                    throw new IllegalStateException("oops");
                                }),
                        new Check("other", _ -> CheckFinding.ok("fine").alone()));
        assertThat(findings).hasSize(2);
        assertThat(findings.getFirst().code()).hasValue(99);
        assertThat(findings.getFirst().text()).contains("oops");
    }
}
