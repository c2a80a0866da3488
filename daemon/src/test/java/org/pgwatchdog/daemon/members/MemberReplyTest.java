package org.pgwatchdog.daemon.members;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.replication.membership.Members;

final class MemberReplyTest {
    @Test
    void onlyTwoKnownSystemIdentifiersShowAnotherDatabase() {
        MemberReply reply = with(Map.of("system-id", "7001"));

        assertThat(reply.hasOtherDatabaseThan("7002")).isTrue();
        assertThat(reply.hasOtherDatabaseThan("7001")).isFalse();
        assertThat(reply.hasOtherDatabaseThan("")).isFalse();
        assertThat(with(Map.of()).hasOtherDatabaseThan("7001")).isFalse();
    }

    private static MemberReply with(Map<String, String> parameters) {
        return new MemberReply("", Members.NONE, List.of(0), parameters, List.of(), "");
    }
}
