package org.pgwatchdog.daemon.wiring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.vip.ReleaseGuard;

/// The guard is there before it is needed, acts for an address that may be up, and goes with its address.
final class RunningGuardsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    @TempDir Path directory;
    private Path released;
    private RunningGuards guarded;

    @BeforeEach
    void guardAnAddress() {
        released = directory.resolve("released");
        guarded =
                new RunningGuards(
                        List.of(() ->
                                ReleaseGuard.start(
                                        List.of("/usr/bin/touch", released.toString()))));
    }

    @AfterEach
    void dismiss() {
        guarded.dismiss();
    }

    @Test
    void standingByStartsTheGuardOfTheFirstRaising() {
        guarded.standBy();
        ProcessHandle guard = onlyGuard();

        guarded.arm();

        assertThat(onlyGuard()).isEqualTo(guard);
    }

    @Test
    void theGuardOutlivesADropAndThenReleasesNothing() {
        guarded.arm();
        ProcessHandle guard = onlyGuard();

        guarded.disarm();

        assertThat(onlyGuard()).isEqualTo(guard);
        guarded.dismiss();
        await().atMost(PATIENCE).until(() -> !guard.isAlive());
        assertThat(released).doesNotExist();
    }

    @Test
    void aGuardThatSomebodyKilledIsReplacedAtTheNextRaising() {
        guarded.arm();
        ProcessHandle guard = onlyGuard();
        guard.destroyForcibly();
        await().atMost(PATIENCE).until(() -> !guard.isAlive());

        guarded.arm();

        assertThat(onlyGuard()).isNotEqualTo(guard);
    }

    @Test
    void nothingIsStartedAfterTheDismissal() {
        guarded.dismiss();
        guarded.standBy();

        assertThat(guards()).isEmpty();
    }

    private ProcessHandle onlyGuard() {
        List<ProcessHandle> guards = guards();
        assertThat(guards).hasSize(1);
        return guards.getFirst();
    }

    private List<ProcessHandle> guards() {
        return ProcessHandle.current()
                .children()
                .filter(child ->
                        child.info()
                                .commandLine()
                                .filter(line -> line.contains(released.toString()))
                                .isPresent())
                .toList();
    }
}
