package org.pgwatchdog.tools.doctor.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.command.CommandOutcome;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.tools.doctor.check.Result;

/// With a program in the place of sudo that permits `/sbin/ip` alone, as a line in sudoers would.
final class SudoCheckTest {
    @TempDir private Path directory;
    private Path sudo;

    @BeforeEach
    void writeSudo() throws IOException {
        sudo = directory.resolve("sudo");
        Files.writeString(
                sudo,
                "#!/bin/sh\nprintf '%s\\n' \"$*\" >>"
                        + directory.resolve("asked")
                        + "\n[ \"$1 $2 $3\" = '-n -l /sbin/ip' ] || { echo no rule; exit 1; }\n");
        assertThat(sudo.toFile().setExecutable(true)).isTrue();
    }

    @Test
    void aSudoThatTimesOutIsUndecided() {
        var late = new CommandOutcome.TimedOut(Duration.ofSeconds(5), "", List.of());
        assertThat(SudoCheck.finding("if_up_cmd", "ip", late).map(CheckFinding::result))
                .contains(Result.UNDECIDED);
    }

    @Test
    void whatSudoWouldRefuseIsNamed() throws IOException {
        Map<String, String> commands =
                Map.of(
                        "if_up_cmd", sudo + " /sbin/ip addr add $_IP_$/24 dev eth0 && echo done",
                        "failover_command", sudo + " /usr/bin/promote %d",
                        "failback_command", "/bin/true sudo /bin/false");

        assertThat(SudoCheck.look(commands, Optional.of("192.0.2.9")))
                .extracting(CheckFinding::text)
                .singleElement()
                .asString()
                .startsWith("failover_command: sudo does not let ")
                .endsWith("/usr/bin/promote %d (no rule)");
        assertThat(Files.readAllLines(directory.resolve("asked")))
                .containsExactlyInAnyOrder(
                        "-n -l /sbin/ip addr add 192.0.2.9/24 dev eth0",
                        "-n -l /usr/bin/promote 0");
    }
}
