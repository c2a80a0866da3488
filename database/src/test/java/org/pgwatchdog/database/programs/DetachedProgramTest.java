package org.pgwatchdog.database.programs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.command.Account;
import org.pgwatchdog.command.CommandOutcome;
import org.pgwatchdog.command.progress.LongStep;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.files.Disk;
import org.pgwatchdog.database.files.Timeouts;
import org.pgwatchdog.database.process.Postmaster;
import org.pgwatchdog.database.process.ProcessStat;
import org.pgwatchdog.database.programs.DetachedProgram.Purpose;
import org.pgwatchdog.database.rebuild.ProgramContinues;

/// Each object stands for one process of the daemon.
class DetachedProgramTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String HANG = "echo $$ >pid.new; mv pid.new pid; exec sleep 600";

    @TempDir Path home;
    private Path state;
    private DetachedProgram current;

    @BeforeEach
    void createServer() throws IOException {
        Files.writeString(home.resolve("postmaster.opts"), "/usr/bin/postgres\n");
        if (Account.isProcessRoot()) {
            Files.setAttribute(home, "unix:uid", Account.named("nobody").orElseThrow().uid());
        }
        state = home;
        current = another();
    }

    @AfterEach
    void terminate() throws IOException {
        current.forget();
        another().forget();
    }

    @Test
    void nextProcessSeesTheProgressAndTheExitStatus() throws IOException {
        start(
                "echo '1/4 kB (25%) copied'; until [ -e go ]; do sleep 0.1; done; echo ${#PGPASSWORD}; exit 7");
        assertThat(another().adopt()).isFalse();
        DetachedProgram next = restart();

        assertThat(next.pending().orElseThrow().notes()).isEqualTo(Map.of("key", "a\nb"));
        try (LongStep step = LongStep.begin(home, LongStep.Kind.REWIND)) {
            DetachedProgram.Check release =
                    () -> {
                        assertThat(step.progress().elapsedMillis()).isLessThan(PATIENCE.toMillis());
                        if (step.progress().totalBytes() == 4096) {
                            Files.writeString(home.resolve("go"), "");
                        }
                    };
            assertThat(next.await(step, release)).isEqualTo(new CommandOutcome.Exited(7, "6"));
        }
        assertThat(home.resolve("standby.signal")).exists();
        for (Path file : Disk.list(home)) {
            assertThat(file).content().doesNotContain("secret");
        }
        next.forget();
        assertThat(another().pending()).isEmpty();
    }

    @Test
    void stateDirectoryMayBePrivateToTheDaemon(@TempDir Path other) throws IOException {
        state = other;
        current = another();
        start("id -u");

        assertThat(outcome(restart(), PATIENCE))
                .isEqualTo(
                        new CommandOutcome.Exited(
                                0, Files.getAttribute(home, "unix:uid").toString()));
    }

    @Test
    void secondProgramIsRefusedAndAStalledOneIsTerminated() throws IOException {
        start("trap '' TERM; " + HANG);
        Postmaster program = process();
        DetachedProgram next = restart();

        assertThatIOException()
                .isThrownBy(() -> start("true"))
                .withMessageContaining("earlier repair");
        assertThat(ProcessStat.isAlive(program)).isTrue();
        assertThat(outcome(next, Duration.ofMillis(300)))
                .isInstanceOf(CommandOutcome.TimedOut.class);
        assertThat(ProcessStat.isAlive(program)).isFalse();
    }

    @Test
    void failedCheckTerminatesTheProgramAndLongOutputIsTruncated() throws IOException {
        start("head -c 20000000 /dev/zero; " + HANG);
        Postmaster program = process();

        try (LongStep step = LongStep.begin(home, LongStep.Kind.REWIND)) {
            assertThatIOException()
                    .isThrownBy(() ->
                            current.await(
                                    step,
                                    () -> {
                                        throw new IOException("full");
                                    }))
                    .withMessage("full");
        }
        assertThat(ProcessStat.isAlive(program)).isFalse();
        assertThat(Files.size(home.resolve("program-output"))).isLessThan(1 << 20);
    }

    @Test
    void programIsTerminatedWhenItHasPrintedWhatIsNeeded() throws IOException {
        start("echo enough; " + HANG);
        Postmaster program = process();

        try (LongStep step = LongStep.begin(home, LongStep.Kind.REWIND)) {
            assertThat(current.awaitOutput(step, "enough"))
                    .isNotInstanceOf(CommandOutcome.TimedOut.class);
        }
        assertThat(ProcessStat.isAlive(program)).isFalse();
    }

    @Test
    void killedShellIsAnInterruptionThatLeavesNoProcess() throws IOException {
        start(HANG);
        Postmaster program = process();
        ProcessHandle.of(program.pid())
                .flatMap(ProcessHandle::parent)
                .flatMap(ProcessHandle::parent)
                .orElseThrow()
                .destroyForcibly();

        assertThat(outcome(restart(), PATIENCE)).isInstanceOf(CommandOutcome.Interrupted.class);
        assertThat(ProcessStat.isAlive(program)).isFalse();
    }

    @Test
    void exitStatusOfAnEarlierBootIsNotTrusted() throws IOException {
        start("true");
        assertThat(outcome(current, PATIENCE).succeeded()).isTrue();
        Path record = home.resolve("program");
        Files.writeString(record, Files.readString(record).replace("boot=", "boot=0"));

        assertThat(outcome(restart(), PATIENCE)).isInstanceOf(CommandOutcome.Interrupted.class);
    }

    @Test
    void programThatWasNeverLaunchedIsRecognized() throws IOException {
        current.begin(Purpose.REWIND, Map.of());

        assertThat(outcome(restart(), PATIENCE)).isInstanceOf(CommandOutcome.NotStarted.class);
    }

    private DetachedProgram another() {
        return new DetachedProgram(new DataDirectory(home), state.resolve("program"));
    }

    private DetachedProgram restart() {
        current.detach();
        assertThatExceptionOfType(ProgramContinues.class)
                .isThrownBy(() -> outcome(current, PATIENCE));
        current = another();
        return current;
    }

    private void start(String script) throws IOException {
        current.start(
                Purpose.REWIND,
                Map.of("key", "a\nb"),
                PostgresPrograms.of(new DataDirectory(home), 15),
                "/bin/sh",
                List.of("-c", "cd \"$0\"; " + script, home.toString()),
                "secret");
    }

    private CommandOutcome outcome(DetachedProgram program, Duration stallLimit)
            throws IOException {
        try (LongStep step = LongStep.begin(home, LongStep.Kind.REWIND, stallLimit)) {
            return program.await(step);
        }
    }

    private Postmaster process() throws IOException {
        assertThat(Timeouts.await(PATIENCE, () -> Files.exists(home.resolve("pid")))).isTrue();
        long pid = Long.parseLong(Files.readString(home.resolve("pid")).strip());
        return new Postmaster(pid, ProcessStat.started(pid));
    }
}
