package org.pgwatchdog.replication.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.replication.RecordMember;
import org.pgwatchdog.replication.epoch.FullCopy;
import org.pgwatchdog.replication.epoch.FullRecord;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.RecordCopy;
import org.pgwatchdog.replication.rules.SynchronousMode;

/// The cluster record on three members in memory.
class RecordStoreTest {
    private static final ClusterRecord FIRST = ClusterRecord.NONE.writtenBy(0, 1, Set.of(1, 2));

    private final Map<Integer, FullCopy> copies = new ConcurrentHashMap<>();
    private final Set<Integer> ofEarlierRelease = ConcurrentHashMap.newKeySet();
    private final Set<Integer> down = ConcurrentHashMap.newKeySet();

    @Test
    void firstRecordNeedsAllMembersAndLaterOnesAMajority() {
        down.add(2);
        assertThat(store(0).read()).isEqualTo(ClusterRecord.NONE);
        assertThat(store(0).replace(ClusterRecord.NONE, FIRST)).isEqualTo(ClusterRecord.UNKNOWN);

        writeFirst();
        down.add(2);
        ClusterRecord alone = FIRST.writtenBy(0, 1, Set.of());
        assertThat(store(0).replace(FIRST, alone)).isEqualTo(alone);

        down.add(1);
        assertThat(store(0).read()).isEqualTo(ClusterRecord.UNKNOWN);
        assertThat(store(0).replace(alone, FIRST)).isEqualTo(ClusterRecord.UNKNOWN);
    }

    /// Member 1 has lost its copy, and member 2 has missed the last change. Together they must not pass for a majority.
    @Test
    void lostCopyDoesNotCountUntilItIsRepaired() {
        writeFirst();
        down.add(2);
        ClusterRecord alone = store(0).replace(FIRST, FIRST.writtenBy(0, 1, Set.of()));
        copies.put(2, FullCopy.proposal(new RecordCopy.Ballot(1, 0), FullRecord.of(FIRST)));
        copies.remove(1);
        down.add(0);
        down.remove(2);
        assertThat(store(2).read()).isEqualTo(ClusterRecord.UNKNOWN);

        down.clear();
        assertThat(store(2).read()).isEqualTo(alone);

        await().until(() -> copy(1).record().equals(alone) && copy(2).record().equals(alone));
    }

    /// The primary begins to commit alone while the leader records its successor.
    @Test
    void ofTwoChangesAtTheSameTimeOnlyOneTakesEffect() {
        writeFirst();
        for (int round = 0; round < 50; round++) {
            ClusterRecord before = store(0).replace(ClusterRecord.UNKNOWN, ClusterRecord.UNKNOWN);
            assertThat(before.isInUse()).isTrue();
            ClusterRecord alone = before.writtenBy(0, 1, Set.of());
            ClusterRecord successor = before.writtenBy(1, 1, Set.of(2));

            var ofPrimary = CompletableFuture.supplyAsync(() -> store(0).replace(before, alone));
            ClusterRecord ofLeader = store(1).replace(before, successor);

            assertThat(List.of(ofPrimary.join(), ofLeader)).isNotEqualTo(List.of(alone, successor));
        }
    }

    @Test
    void detachmentSurvivesLaterChangesAndNeedsAMajority() {
        assertThat(store(0).update(record -> record.withDetached(2, true))).isTrue();
        assertThat(store(0).read()).as("no record is begun").isEqualTo(ClusterRecord.NONE);
        writeFirst();

        assertThat(store(1).update(record -> record.withDetached(2, true))).isTrue();
        ClusterRecord marked = store(0).read();
        store(0).replace(marked, marked.writtenBy(0, 1, Set.of(1)));
        assertThat(store(2).read().detached()).containsExactly(2);

        down.addAll(Set.of(0, 2));
        assertThat(store(1).update(record -> record.withDetached(2, false))).isFalse();
    }

    @Test
    void epochsExistOnlyWhileAllMembersSupportThem() {
        ofEarlierRelease.add(2);
        writeFirst();
        assertThat(epochAfterReview()).isZero();

        ofEarlierRelease.clear();
        down.add(2);
        assertThat(epochAfterReview()).as("a member is down").isZero();

        down.clear();
        long first = epochAfterReview();
        assertThat(first).isPositive();
        down.add(2);
        assertThat(store(1).update(record -> record.withDetached(2, true))).isTrue();
        assertThat(epochAfterReview()).isEqualTo(first);

        ofEarlierRelease.add(2);
        down.clear();
        assertThat(epochAfterReview()).as("after a downgrade").isZero();

        ofEarlierRelease.clear();
        assertThat(epochAfterReview()).isGreaterThan(first);
    }

    private long epochAfterReview() {
        RecordStore store = store(0);
        store.read();
        store.reviewFormat();
        return store.readFull().epoch().number();
    }

    private void writeFirst() {
        down.clear();
        assertThat(store(0).replace(ClusterRecord.NONE, FIRST)).isEqualTo(FIRST);
        await().until(() -> IntStream.range(0, 3).allMatch(id -> copy(id).record().equals(FIRST)));
    }

    private RecordCopy copy(int id) {
        return copies.getOrDefault(id, FullCopy.BLANK).base();
    }

    private RecordStore store(int id) {
        return new RecordStore(
                () -> Acceptors.configured(IntStream.range(0, 3).mapToObj(this::member).toList()),
                () -> copies.getOrDefault(id, FullCopy.BLANK),
                SynchronousMode.ON,
                _ -> {});
    }

    private RecordMember member(int id) {
        FullMember member =
                request -> {
                    if (down.contains(id)) {
                        throw new IOException("member " + id + " is down");
                    }
                    return copies.compute(
                            id, (_, copy) -> (copy == null ? FullCopy.BLANK : copy).after(request));
                };
        return ofEarlierRelease.contains(id) ? member::exchange : member;
    }
}
