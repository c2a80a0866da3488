package org.pgwatchdog.command.progress;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ChildProcessesTest {
    @Test
    void findsTheSameProcessesAsTheJdk() throws Exception {
        Process shell =
                new ProcessBuilder("sh", "-c", "sleep 600 & (sleep 600 & echo; wait) & wait")
                        .start();
        ProcessHandle handle = shell.toHandle();
        try {
            assertThat(shell.getInputStream().read()).isEqualTo('\n');

            assertThat(ChildProcesses.of(handle))
                    .hasSize(2)
                    .hasSameElementsAs(handle.children().toList());
            assertThat(ChildProcesses.descendantsOf(handle))
                    .hasSize(3)
                    .hasSameElementsAs(handle.descendants().toList());
            assertThat(ChildProcesses.of(ProcessHandle.current()))
                    .as("the child of a thread")
                    .contains(handle);
        } finally {
            shell.descendants().forEach(ProcessHandle::destroyForcibly);
            shell.destroyForcibly().waitFor();
        }
        assertThat(ChildProcesses.of(handle)).isEmpty();
    }
}
