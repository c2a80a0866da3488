package org.pgwatchdog.replication.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.tuple;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.replication.epoch.ForcedFields;
import org.pgwatchdog.replication.epoch.FullCopy;
import org.pgwatchdog.replication.epoch.FullRecord;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.RecordCopy;

class MembersTest {
    private static final Members THREE =
            Members.configured(
                    Stream.of(0, 1, 2)
                            .map(id ->
                                    new Member(
                                            id,
                                            "pg" + id,
                                            5432,
                                            "backend" + id,
                                            Member.Stage.ACTIVE))
                            .toList());

    @ParameterizedTest
    @ValueSource(strings = {"a'b", "a\\b", "a\nb"})
    void aNameThatWouldChangeTheSyntaxOfAFileIsRefused(String name) {
        assertThat(MembersText.isValidName(name)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 1", "4, 1", "5, 2", "6, 2", "7, 3"})
    void aCommitSurvivesEveryFailureThatLeavesAQuorum(int hosts, int confirmations) {
        assertThat(Members.usualConfirmations(hosts)).isEqualTo(confirmations);
    }

    @Test
    void theRecordStoresAnyNameAndEveryStage() {
        for (Member.Stage stage : Member.Stage.values()) {
            Members members =
                    THREE.forcedTo(List.of(0, 2), "a1", 1)
                            .forcedTo(List.of(2), "b2", 1)
                            .adding("pg-3.example.org", 5433, "Zürich, \"a\"=b", Member.FIRST_SITE)
                            .moving(List.of(3), stage);
            FullCopy copy =
                    FullCopy.proposal(
                            new RecordCopy.Ballot(7, 1), FullRecord.NONE.withMembers(members));

            assertThat(FullCopy.parse(copy.format())).hasValue(copy);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "1,1,,",
                "0,1,,0-A-1-61-61",
                "1,1,,1-A-1-61-61",
                "1,1,,0-J-1-61-61",
                "1,1,,0-A-1-6-61",
                "1,200,,0-A-1-61-61",
                "1,1,,0-A-1-61-61,0-A-1-62-62"
            })
    void aDamagedListIsRefused(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> MembersText.parse(text));
    }

    @Test
    void aNumberIsNeverGivenTwice() {
        Members again =
                THREE.adding("pg3", 5432, "backend3", Member.FIRST_SITE)
                        .dropping(3)
                        .adding("pg3", 5432, "backend4", Member.FIRST_SITE);

        assertThat(again.ids(_ -> true)).containsExactly(0, 1, 2, 4);
    }

    @Test
    void aForcedChangeReplacesLaterPlannedOnesButNotAnotherForcedOne() {
        Members forced = THREE.forcedTo(List.of(0), "a1", 1);
        Members rival = THREE.forcedTo(List.of(1), "b2", 1);
        var planned = new Members(forced.generation() + 1, 3, List.of(), THREE.all());

        assertThat(forced.supersedes(planned)).isTrue();
        assertThat(planned.supersedes(forced) || planned.conflictsWith(forced)).isFalse();
        assertThat(forced.conflictsWith(rival)).isTrue();
        assertThat(forced.supersedes(rival) || rival.supersedes(forced)).isFalse();
    }

    @Test
    void noBallotMakesACopyForgetAForcedChange() {
        Members forced = THREE.forcedTo(List.of(0), "a1", 1);
        FullCopy stored = proposal(5, THREE).after(proposal(6, forced));
        FullCopy forcedAgain = proposal(7, forced.forcedTo(List.of(0), "c3", 2));

        assertThat(stored.record().members()).isEqualTo(forced);
        for (Members other : List.of(Members.NONE, THREE, THREE.forcedTo(List.of(1), "b2", 1))) {
            assertThat(stored.after(proposal(7, other))).as("SAFETY").isEqualTo(stored);
        }
        assertThat(stored.after(forcedAgain)).isEqualTo(forcedAgain);
    }

    @Test
    void aHostThatTwoClustersListStoresTheRecordOfTheOneThatItHasJoined() {
        Members joined = THREE.forcedTo(List.of(0), "a1", 1);
        Members rival = THREE.forcedTo(List.of(1), "b2", 1);

        assertThat(proposal(5, THREE).after(proposal(6, rival), joined))
                .isEqualTo(proposal(5, THREE));
        assertThat(proposal(6, rival).after(proposal(7, joined), joined))
                .isEqualTo(proposal(7, joined));
    }

    @Test
    void aChangeThatARemovedHostHasForcedIsVoid() {
        Members forced = THREE.forcedTo(List.of(2), RecoveryId.of(-1, 2), 1);
        Members grown = forced.adding("pg3", 5432, "backend3", Member.FIRST_SITE);
        Members without = THREE.dropping(2);

        for (Members other : List.of(forced, grown)) {
            assertThat(without.disowns(other)).isTrue();
            assertThat(other.supersedes(without) || other.disowns(without)).as("SAFETY").isFalse();
            assertThat(proposal(5, without).after(proposal(6, other)))
                    .as("SAFETY")
                    .isEqualTo(proposal(5, without));
        }
        assertThat(forced.supersedes(THREE)).isTrue();
        assertThat(forced.supersedes(THREE.dropping(1))).isTrue();
    }

    @Test
    void aCopyWithAVoidChangeAcceptsTheClustersRecordAgain() {
        FullCopy ofRemovedHost = proposal(7, THREE.forcedTo(List.of(2), RecoveryId.of(-1, 2), 1));
        FullCopy ofCluster = proposal(8, THREE.dropping(2));

        assertThat(ofRemovedHost.after(ofCluster)).isEqualTo(ofCluster);
        assertThat(ofCluster.after(proposal(9, ofRemovedHost.record().members())))
                .isEqualTo(ofCluster);
    }

    @Test
    void aForcedChangeCountsForHostsThatDoNotKnowItsHostYet() {
        Members forced =
                THREE.adding("pg3", 5432, "backend3", "west")
                        .forcedTo(List.of(3), RecoveryId.of(7, 3), 1);

        assertThat(forced.supersedes(THREE)).isTrue();
        assertThat(forced.supersedes(Members.NONE)).isTrue();
    }

    @Test
    void theRecordRemembersTheExpelledHostsAndTheEarliestCommonTimeline() {
        Members sites = THREE.adding("pg3", 5432, "backend3", "west");
        Members first = sites.forcedTo(List.of(0, 1), "a1", 5);
        Members second = first.forcedTo(List.of(0), "b2", 9);
        FullRecord record =
                ForcedFields.of(FullRecord.NONE)
                        .after(sites, first, 4)
                        .after(first, second, 7)
                        .addTo(FullRecord.NONE.withMembers(second));

        FullCopy read =
                FullCopy.parse(FullCopy.proposal(new RecordCopy.Ballot(7, 1), record).format())
                        .orElseThrow();

        assertThat(ForcedFields.of(read.record()).commonTimeline()).hasValue(4);
        assertThat(ForcedFields.of(read.record()).expelled())
                .extracting(Member::host)
                .containsExactly("pg2", "pg1");
    }

    @Test
    void aLostMemberRemainsLostWhenALaterForcedChangeKeepsIt() {
        Members first = THREE.adding("pg3", 5432, "backend3", "west").forcedTo(List.of(3), "a1", 5);

        assertThat(first.forcedTo(List.of(0), "b2", 9).all())
                .extracting(Member::id, Member::lostAt)
                .containsExactly(tuple(0, 5L), tuple(3, 9L));
    }

    @Test
    void onlyAHostThatIsRemovedWhileItIsLostCountsAsExpelled() {
        Members forced =
                THREE.adding("pg3", 5432, "backend3", "west")
                        .forcedTo(List.of(3), "a1", 5)
                        .returned(List.of(1));

        FullRecord record =
                ForcedFields.withMembers(
                        FullRecord.NONE.withMembers(forced), forced.dropping(0).dropping(1));

        assertThat(ForcedFields.of(record).expelled()).extracting(Member::id).containsExactly(0);
    }

    private static FullCopy proposal(long round, Members members) {
        var base = new ClusterRecord(round, 0, 1, Set.of(), Set.of());
        return FullCopy.proposal(
                new RecordCopy.Ballot(round, 0), FullRecord.of(base).withMembers(members));
    }
}
