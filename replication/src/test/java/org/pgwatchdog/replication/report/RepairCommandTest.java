package org.pgwatchdog.replication.report;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.rules.Trouble.Code;

final class RepairCommandTest {
    @Test
    void aFailedCopyIsNotAdvisedAgain() {
        assertThat(afterCopy(Trouble.needsCopy(Code.LOG_MISSING, 1, "cause")))
                .isEqualTo(
                        "this command needs a quorum and a running primary; see pgwatchdog status");
        assertThat(afterCopy(Trouble.needsCopy(Code.DISK_BROKEN, 1, "cause")))
                .isEqualTo("check the disk and the directory; see pgwatchdog status");
        assertThat(afterCopy(Trouble.needsCopy(Code.WAL_DAMAGED, 1, "cause")))
                .isEqualTo("check its disk; see pgwatchdog status");
    }

    @Test
    void theAlternativeToAFailedCopyRemains() {
        assertThat(afterCopy(new Trouble(Code.REWIND_REFUSED, "cause", "restore the WAL")))
                .startsWith("restore the WAL; ");
    }

    private static String afterCopy(Trouble trouble) {
        return RepairCommand.COPY.afterFailure(trouble).remedy();
    }
}
