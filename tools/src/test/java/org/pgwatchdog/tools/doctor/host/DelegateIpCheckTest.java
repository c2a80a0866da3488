package org.pgwatchdog.tools.doctor.host;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.tools.client.Status;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.tools.doctor.check.Result;

class DelegateIpCheckTest {
    @Test
    void anotherAddressOnAnotherNodeIsAWarningWithItsRemedy() {
        CheckFinding found =
                finding(
                        "{\"address\":\"10.0.0.5\",\"disagreement\":\"they differ\",\"disagreementRemedy\":\"mend it\"}");
        assertThat(found.result()).isEqualTo(Result.WARN);
        assertThat(found.text()).isEqualTo("they differ");
        assertThat(found.remedy()).isEqualTo("mend it");
    }

    @Test
    void anAddressThatTheDaemonHasNotReadYetIsAWarning() {
        CheckFinding found = finding("{\"address\":null,\"disagreement\":null}");
        assertThat(found.result()).isEqualTo(Result.WARN);
        assertThat(found.remedy()).isEqualTo("restart pgwatchdog");
    }

    @Test
    void agreementIsFineAndWithoutADaemonNothingIsSaid() {
        assertThat(finding("{\"address\":\"10.0.0.5\",\"disagreement\":null}").result())
                .isEqualTo(Result.OK);
        // A daemon of an older version does not compare.
        assertThat(finding("{\"address\":\"10.0.0.5\"}").result()).isEqualTo(Result.OK);
        assertThat(DelegateIpCheck.finding("10.0.0.5", Optional.empty()).result())
                .isEqualTo(Result.SKIPPED);
    }

    private static CheckFinding finding(String vip) {
        Status.Vip known = Status.of(JsonParser.parseString("{vip:" + vip + "}")).vip();
        return DelegateIpCheck.finding("10.0.0.5", Optional.of(known));
    }
}
