package org.pgwatchdog.daemon.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.InstantSource;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.effect.NoticeLevel;

class NoticeLogTest {
    private final EventHistory history = new EventHistory(InstantSource.system());
    private final NoticeLog notices = new NoticeLog(history);

    @Test
    void refusalIsToldOnceAndAgainWhenItChanges() {
        for (int attempt = 0; attempt < 100; attempt++) {
            tell(NoticeCode.PEER_REFUSED_US, "node 0 refuses this node");
        }
        tell(NoticeCode.PEER_REFUSED_US, "node 1 refuses this node");
        assertThat(history.entries())
                .extracting(HistoryEntry::text)
                .containsExactly("node 0 refuses this node", "node 1 refuses this node");
    }

    @Test
    void refusalIsAProblemAsLongAsItComesAgain() {
        tell(NoticeCode.PEER_REFUSED_US, "node 0 refuses this node");
        tell(NoticeCode.STATE_CHANGED, "from JOINING to INITIALIZING");
        assertThat(notices.problems())
                .map(NoticeLog.Problem::text)
                .containsExactly("node 0 refuses this node");
    }

    @Test
    void whatATakeoverMayRepeatIsToldEachTime() {
        tell(NoticeCode.STATE_CHANGED, "from JOINING to INITIALIZING");
        tell(NoticeCode.STATE_CHANGED, "from JOINING to INITIALIZING");
        assertThat(history.entries()).hasSize(2);
    }

    private void tell(NoticeCode code, String text) {
        notices.tell(new Effect.Notice(code, NoticeLevel.ERROR, text));
    }
}
