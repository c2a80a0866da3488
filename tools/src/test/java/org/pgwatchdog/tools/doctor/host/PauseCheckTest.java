package org.pgwatchdog.tools.doctor.host;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.tools.client.Status;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.tools.doctor.check.Result;

class PauseCheckTest {
    @Test
    void aPauseIsAWarningThatNamesTheCommand() {
        CheckFinding found = finding("{\"paused\":true}");
        assertThat(found.result()).isEqualTo(Result.WARN);
        assertThat(found.remedy()).startsWith("run pgwatchdog resume");
    }

    @Test
    void withoutAPauseOrADaemonThereIsNothingToSay() {
        assertThat(finding("{\"paused\":false}").result()).isEqualTo(Result.OK);
        assertThat(PauseCheck.finding(Optional.empty()).result()).isEqualTo(Result.SKIPPED);
    }

    private static CheckFinding finding(String status) {
        Status known = Status.of(JsonParser.parseString(status));
        return PauseCheck.finding(Optional.of(known));
    }
}
