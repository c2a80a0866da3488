package org.pgwatchdog.daemon.members;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.membership.Members;

/// The view of pg1, in a cluster of pg1, pg2 and pg3.
final class OtherClustersTest {
    private static final Members OWN = configured("pg1", "pg2", "pg3");
    private static final OtherClusters OTHERS = new OtherClusters(OWN, 0);
    private static final String RECOVERY = "0123456789abcdef02";

    @Test
    void aClusterThatHasReusedAHostIsRecognizedEvenWithACopyOfTheDatabase() {
        for (Members other :
                List.of(configured("pg3", "pg4", "pg5"), configured("pg4", "pg5", "pg3"))) {
            Members stored = adding(other, "pg6");

            assertThat(stored.supersedes(OWN)).isTrue();
            assertThat(OTHERS.mayHaveSent(stored)).isTrue();
            assertThat(OTHERS.hasAnswered(stored, true)).isTrue();
            assertThat(OTHERS.hasAnswered(stored, false)).isTrue();
        }
    }

    @Test
    void anotherDatabaseDecidesWhereTheNumbersDoNot() {
        Members forced = configured("pg4", "pg5", "pg3").forcedTo(List.of(1, 2), RECOVERY, 1);
        Members replaced = adding(OWN.dropping(0).dropping(2), "pg3");

        assertThat(OTHERS.hasAnswered(forced, true)).isTrue();
        assertThat(OTHERS.hasAnswered(replaced, true)).isTrue();
        assertThat(OTHERS.hasAnswered(replaced, false)).isFalse();
    }

    @Test
    void aLostHostLearnsOfAForcedChangeEvenAfterAMajorUpgrade() {
        Members recovered = adding(OWN.forcedTo(List.of(2), RECOVERY, 1), "pg4");

        assertThat(OTHERS.mayHaveSent(recovered)).isFalse();
        assertThat(OTHERS.hasAnswered(recovered, true)).isFalse();
    }

    @Test
    void aLostHostLearnsOfAForcedChangeThatHasGivenANumberAgain() {
        Members recovered = adding(OWN.forcedTo(List.of(2), RECOVERY, 1), "pg5");

        assertThat(new OtherClusters(adding(OWN, "pg4"), 0).hasAnswered(recovered, false))
                .isFalse();
    }

    @Test
    void aMemberAcceptsEveryAnswerThatListsIt() {
        Members renamedByHand = adding(configured("pg1", "pg2", "pg4"), "pg5");

        assertThat(OTHERS.hasAnswered(renamedByHand, false)).isFalse();
        assertThat(OTHERS.hasAnswered(adding(OWN.dropping(2), "pg3"), true)).isFalse();
    }

    private static Members configured(String... hosts) {
        return Members.configured(
                IntStream.range(0, hosts.length)
                        .mapToObj(id ->
                                new Member(
                                        id, hosts[id], 5432, "backend" + id, Member.Stage.ACTIVE))
                        .toList());
    }

    private static Members adding(Members members, String host) {
        return members.adding(host, 5432, "backend" + members.nextId(), Member.FIRST_SITE);
    }
}
