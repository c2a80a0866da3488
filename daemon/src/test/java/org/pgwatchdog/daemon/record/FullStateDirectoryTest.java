package org.pgwatchdog.daemon.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.command.DiskReserve;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.VoteRecord;
import org.pgwatchdog.core.model.VoterMemory;
import org.pgwatchdog.daemon.votes.VoteStore;
import org.pgwatchdog.database.MaintenanceMarker;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.RecordCopy;
import org.pgwatchdog.replication.rules.RecordCopy.Ballot;

/// The files of `state_dir` on a small file system, which exists in the mount namespace of a child process.
class FullStateDirectoryTest {
    @TempDir Path mountPoint;
    private Process namespace;
    private Path state;

    @BeforeEach
    void mount() throws IOException {
        namespace =
                new ProcessBuilder(
                                "unshare",
                                "-rm",
                                "sh",
                                "-ec",
                                "mount -t tmpfs -o size=256k,nr_inodes=32,mode=700 small \"$0\"; echo mounted; read -r line; eval \"$line\"; echo read-only; read _",
                                mountPoint.toString())
                        .redirectErrorStream(true)
                        .start();
        String answer = namespace.inputReader().readLine();
        assumeTrue(
                "mounted".equals(answer) || Boolean.getBoolean("itest.required"),
                "needs a mount namespace: " + answer);
        assertThat(answer).isEqualTo("mounted");
        state = Path.of("/proc/" + namespace.pid() + "/root" + mountPoint);
    }

    @AfterEach
    void unmount() {
        namespace.destroy();
    }

    /// Large files use up the blocks, and empty files use up the inodes.
    private void fillWithFilesOf(int bytes) {
        assertThatThrownBy(
                        () -> {
                            for (int count = 0; count < 64; count++) {
                                Files.write(
                                        Files.createTempFile(state, "filler", ""), new byte[bytes]);
                            }
                        })
                .isInstanceOf(IOException.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1 << 20})
    void stateIsStoredWhileAnotherProgramTakesAllSpace(int bytes) throws IOException {
        new DiskReserve(state).fill();
        for (int term = 1; term <= 20; term++) {
            fillWithFilesOf(bytes);
            RecordCopy stored =
                    new RecordFile(state, 9000)
                            .exchange(RecordCopy.promise(new Ballot(term, 1), ClusterRecord.NONE));
            assertThat(new RecordFile(state, 9000).copy().base())
                    .isEqualTo(stored)
                    .isNotEqualTo(RecordCopy.BLANK);

            VoteRecord vote = VoteRecord.NONE.voted(term, NodeId.of(2), Duration.ofSeconds(2));
            var outcome = new CompletableFuture<Event>();
            try (VoteStore votes =
                    new VoteStore(VoteStore.fileIn(state, 9000), outcome::complete)) {
                votes.persist(vote);
                assertThat(outcome.join()).isEqualTo(new Event.VotePersisted(vote, true, ""));
                assertThat(votes.remember()).isEqualTo(new VoterMemory.Remembered(vote));
            }
        }
        new MaintenanceMarker(state).set(true);

        assertThat(new MaintenanceMarker(state).exists()).isTrue();
        assertThat(new DiskReserve(state).problem()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1 << 20})
    void fullDirectoryWithoutAReserveIsReported(int bytes) {
        fillWithFilesOf(bytes);

        assertThat(new DiskReserve(state).problem().orElseThrow()).startsWith("could not write");
    }

    @Test
    void readOnlyDirectoryIsReported() throws IOException {
        makeReadOnly("mount -o remount,bind,ro \"$0\"");

        assertThat(new DiskReserve(state).problem().orElseThrow()).endsWith("is not writable");
    }

    /// This imitates ext4 after an error, which on recent kernels refuses to open files for writing but is not remounted.
    @Test
    void directoryThatOnlySeemsWritableIsReported() throws IOException {
        makeReadOnly(
                "mount -o remount,size=64m \"$0\"; for file in \"$0\"/.pgwatchdog*; do mount --bind -o ro $file $file; done");

        assertThat(state).isWritable();
        assertThat(new DiskReserve(state).problem()).get().asString().startsWith("could not write");
    }

    private void makeReadOnly(String command) throws IOException {
        assertThat(new DiskReserve(state).problem()).isEmpty();
        namespace.outputWriter().append(command).append('\n').flush();
        assertThat(namespace.inputReader().readLine()).isEqualTo("read-only");
    }
}
