package org.pgwatchdog.command.progress;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Counters that change while a process works, from `/proc` (see `proc(5)`). Their values mean nothing by themselves.
///
/// A process works if it reads, writes or uses CPU time. A single `fsync` can take minutes without any of these, but the kernel
/// wakes the process whenever some of its pages have been written. So the context switches count while the process waits for a
/// disk. They do not change if the disk hangs.
///
/// A process that polls also appears to work. A position in the data, such as an LSN, is better evidence where there is one.
public final class ProcessActivity {
    /// The fields of `/proc/PID/stat` after the name: the state, and the CPU times of the process and its former children.
    private static final int STATE = 0;

    private static final int FIRST_TIME = 11;
    private static final int LAST_TIME = 14;

    private ProcessActivity() {}

    /// Returns the counter of one process, or zero if it does not exist.
    public static long of(long pid) {
        return of(pid, true);
    }

    /// Returns the counter without the CPU time, for a process that may be polling.
    public static long ofInputAndOutput(long pid) {
        return of(pid, false);
    }

    private static long of(long pid, boolean withCpuTime) {
        String stat = read(pid, "stat");
        // The name is in parentheses, and may contain spaces and parentheses itself.
        List<String> fields = List.of(stat.substring(stat.lastIndexOf(')') + 1).strip().split(" "));
        if (fields.size() <= LAST_TIME) {
            return 0;
        }
        long counter = sum(read(pid, "io"), ":");
        for (String ticks : fields.subList(FIRST_TIME, LAST_TIME + 1)) {
            counter += withCpuTime ? Long.parseLong(ticks) : 0;
        }
        return fields.get(STATE).equals("D")
                ? counter + sum(read(pid, "status"), "ctxt_switches:")
                : counter;
    }

    /// Returns the counter of a process and all its descendants.
    public static long ofTree(long pid) {
        return of(pid)
                + ProcessHandle.of(pid).stream()
                        .flatMap(ChildProcesses::descendantsOf)
                        .mapToLong(child -> of(child.pid()))
                        .sum();
    }

    /// Returns the bytes that a process has written since its start, or zero if that is unknown.
    public static long writtenBytes(long pid) {
        return sum(read(pid, "io"), "wchar:");
    }

    /// Adds the numbers of the lines whose key ends with this text.
    private static long sum(String text, String keyEnd) {
        return text.lines()
                .map(line -> line.split("\\s+", -1))
                .filter(words -> words.length == 2 && words[0].endsWith(keyEnd))
                .mapToLong(words -> Long.parseUnsignedLong(words[1]))
                .sum();
    }

    private static String read(long pid, String name) {
        try {
            return Files.readString(
                    Path.of("/proc", Long.toString(pid), name), StandardCharsets.ISO_8859_1);
        } catch (IOException _) {
            return ""; // The process has exited, or it belongs to another user.
        }
    }
}
