package org.pgwatchdog.database;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/// What must be known of a server whose processes stand still, and cannot say it themselves. Reads `/proc`.
final class StandingServer {
    /// SIGINT, SIGQUIT and SIGTERM in the kernel's sets, where signal 1 is the lowest bit.
    private static final long SHUTDOWN_SIGNALS = 1 << 1 | 1 << 2 | 1 << 14;

    private StandingServer() {}

    /// Whether a signal to shut down waits for the suspended postmaster.
    static boolean isToStop(Postmaster postmaster) throws IOException {
        Path status = ProcessStat.file(postmaster.pid(), "status");
        return Files.readAllLines(status, StandardCharsets.ISO_8859_1).stream()
                .filter(line -> line.startsWith("SigPnd:") || line.startsWith("ShdPnd:"))
                .map(line -> line.substring(line.indexOf(':') + 1).strip())
                .anyMatch(signals -> (Long.parseUnsignedLong(signals, 16) & SHUTDOWN_SIGNALS) != 0);
    }

    /// Whether a child of the postmaster has not ended yet. An ended one stays in the list until the postmaster has noticed,
    /// which a suspended one does not.
    static boolean hasChildren(Postmaster postmaster) {
        long pid = postmaster.pid();
        try {
            String children = Files.readString(ProcessStat.file(pid, "task/" + pid + "/children"));
            return Arrays.stream(children.split(" "))
                    .filter(child -> !child.isBlank())
                    .anyMatch(child -> state(Long.parseLong(child)) != 'Z');
        } catch (IOException _) {
            return false;
        }
    }

    /// Kills what is left of a server whose postmaster has died while all were suspended. Its children would stand there for
    /// ever, and keep the next one from starting.
    static void killStrays(DataDirectory data) {
        ProcessHandle.allProcesses()
                .filter(process -> isStray(process.pid(), data))
                .forEach(ProcessHandle::destroyForcibly);
    }

    private static boolean isStray(long pid, DataDirectory data) {
        try {
            return state(pid) == 'T' && Files.isSameFile(ProcessStat.file(pid, "cwd"), data.path());
        } catch (IOException _) {
            return false;
        }
    }

    private static char state(long pid) {
        try {
            byte[] stat = Files.readAllBytes(ProcessStat.file(pid, "stat"));
            return ProcessStat.state(stat, stat.length);
        } catch (IOException _) {
            return 'Z';
        }
    }
}
