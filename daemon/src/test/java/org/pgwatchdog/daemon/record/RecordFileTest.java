package org.pgwatchdog.daemon.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.epoch.Epoch;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.RecordCopy;
import org.pgwatchdog.replication.rules.RecordCopy.Ballot;

class RecordFileTest {
    private static final RecordCopy WRITTEN =
            RecordCopy.proposal(
                    new Ballot(5, 77), new ClusterRecord(9, 1, 4, Set.of(0, 2), Set.of(0)));

    @TempDir Path state;

    /// The text is format 1, which later releases must go on reading.
    @Test
    void copyAndPromiseOutlastTheProcess() throws IOException {
        RecordFile first = new RecordFile(state, 9000);
        assertThat(first.exchange(WRITTEN).grants(WRITTEN)).isTrue();
        first.exchange(RecordCopy.promise(new Ballot(6, 1), ClusterRecord.NONE));

        assertThat(state.resolve("pgwatchdog-9000.record"))
                .hasContent(
                        "pgwatchdog record 1\np=6-1.a=5-77.v=9.primary=1.tli=4.standbys=0,2.replaced=0.detached=\n");
        RecordCopy late = RecordCopy.proposal(new Ballot(5, 78), ClusterRecord.NONE);
        assertThat(new RecordFile(state, 9000).exchange(late).record()).isEqualTo(WRITTEN.record());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void bothFormatsAreRead(int format) throws IOException {
        Files.writeString(
                state.resolve("pgwatchdog-9000.record"),
                "pgwatchdog record " + format + "\n" + WRITTEN.format() + "\n");

        assertThat(new RecordFile(state, 9000).copy().base()).isEqualTo(WRITTEN);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "pgwatchdog record 1\np=6-1.a=5", "pgwatchdog record 2\n\n", "\0"})
    void unusableFileCountsAsALostCopy(String text) throws IOException {
        Files.writeString(state.resolve("pgwatchdog-9000.record"), text);

        assertThat(new RecordFile(state, 9000).copy().base()).isEqualTo(RecordCopy.BLANK);
    }

    /// The text is format 3, which later releases must go on reading. It has a field that this release does not know.
    @Test
    void theFieldsOfFormat3SurviveTheRequestsOfAnEarlierRelease() throws IOException {
        String fields =
                "confirmers=2-4.epoch=9.exclusive=0.names=a,b.required=4-800.start=5-800.superseded=0-3-4.synchronous=1\n";
        Path path =
                Files.writeString(
                        state.resolve("pgwatchdog-9000.record"),
                        "pgwatchdog record 3\n" + WRITTEN.format() + "\n" + fields);
        RecordFile file = new RecordFile(state, 9000);

        file.exchange(WRITTEN);
        RecordCopy promised =
                file.exchange(RecordCopy.promise(new Ballot(6, 1), ClusterRecord.NONE));

        assertThat(path).hasContent("pgwatchdog record 3\n" + promised.format() + "\n" + fields);
        assertThat(file.copy().record().epoch())
                .isEqualTo(
                        new Epoch(
                                9,
                                1,
                                new WalPosition(4, 800),
                                true,
                                false,
                                false,
                                new WalPosition(5, 800)));
    }

    @Test
    void requestThatCannotBeStoredIsNotGranted() {
        RecordFile file = new RecordFile(state.resolve("missing"), 9000);

        assertThatThrownBy(() -> file.exchange(WRITTEN)).isInstanceOf(IOException.class);
        assertThat(file.copy().base()).isEqualTo(RecordCopy.BLANK);
    }
}
