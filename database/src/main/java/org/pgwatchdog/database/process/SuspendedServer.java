package org.pgwatchdog.database.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.files.Timeouts;

/// What must be known of a server whose processes stand still, and cannot say it themselves. Reads `/proc`.
public final class SuspendedServer {
    /// SIGINT, SIGQUIT and SIGTERM in the kernel's sets, where signal 1 is the lowest bit.
    private static final long SHUTDOWN_SIGNALS = 1 << 1 | 1 << 2 | 1 << 14;

    private static final Duration KILL_MAX = Duration.ofSeconds(10);

    private SuspendedServer() {}

    /// Whether a signal to shut down waits for the suspended postmaster.
    public static boolean isToStop(Postmaster postmaster) throws IOException {
        Path status = ProcessStat.file(postmaster.pid(), "status");
        return Files.readAllLines(status, StandardCharsets.ISO_8859_1).stream()
                .filter(line -> line.startsWith("SigPnd:") || line.startsWith("ShdPnd:"))
                .map(line -> line.substring(line.indexOf(':') + 1).strip())
                .anyMatch(signals -> (Long.parseUnsignedLong(signals, 16) & SHUTDOWN_SIGNALS) != 0);
    }

    /// Whether a child of the postmaster has not ended yet. An ended one stays in the list until the postmaster has noticed,
    /// which a suspended one does not.
    public static boolean hasChildren(Postmaster postmaster) {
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

    /// Kills the processes of a server whose postmaster has died. One that is busy could still acknowledge a commit, and one that
    /// is suspended would keep the next server from starting for ever.
    public static void killOrphans(DataDirectory data) {
        ProcessHandle.allProcesses()
                .filter(process -> worksIn(process, data))
                .filter(process ->
                        state(process.pid()) == 'T'
                                || WalReceivers.titleOf(process).startsWith("postgres: "))
                .filter(process -> process.parent().filter(it -> worksIn(it, data)).isEmpty())
                .forEach(ProcessHandle::destroyForcibly);
    }

    /// Kills a server whose `postmaster.pid` or whole directory has been removed. It notices that only after up to a minute, and would
    /// meanwhile write to the files that replace its own.
    public static void killRemnants(DataDirectory data) throws IOException {
        String removed = data.realPath() + " (deleted)";
        boolean gone =
                Timeouts.await(
                        KILL_MAX,
                        () -> {
                            List<ProcessHandle> left =
                                    ProcessHandle.allProcesses()
                                            .filter(process -> isRemnant(process, data, removed))
                                            .toList();
                            left.forEach(ProcessHandle::destroyForcibly);
                            return left.isEmpty();
                        });
        if (!gone) {
            throw new IOException("processes of PostgreSQL still run in " + data.path());
        }
    }

    private static boolean isRemnant(ProcessHandle process, DataDirectory data, String removed) {
        try {
            Path directory = Files.readSymbolicLink(ProcessStat.file(process.pid(), "cwd"));
            return (DataDirectory.isPostgres(process.pid())
                            || WalReceivers.titleOf(process).startsWith("postgres: "))
                    && (directory.toString().equals(removed) || worksIn(process, data));
        } catch (IOException _) {
            return false; // It has exited, or belongs to another user.
        }
    }

    private static boolean worksIn(ProcessHandle process, DataDirectory data) {
        try {
            return Files.isSameFile(ProcessStat.file(process.pid(), "cwd"), data.path());
        } catch (IOException _) {
            return false;
        }
    }

    private static char state(long pid) {
        char state = ProcessStat.state(pid);
        return state == 0 ? 'Z' : state;
    }
}
