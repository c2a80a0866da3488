package org.pgwatchdog.database.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Reads `/proc/PID/stat` (`proc(5)`) without allocating anything.
public final class ProcessStat {
    /// Blanks between the state and the time of the start.
    private static final int FIELDS_TO_START = 19;

    private ProcessStat() {}

    /// A file of a process in `/proc`.
    public static Path file(long pid, String name) {
        return Path.of("/proc", Long.toString(pid), name);
    }

    /// The state as in `ps`: `R` running, `S` sleeping, `T` stopped, `Z` ended …
    public static char state(byte[] text, int length) {
        int index = afterName(text, length);
        return index < length ? (char) text[index] : 0;
    }

    /// When the process was started, in ticks since boot.
    static long started(byte[] text, int length) {
        int index = afterName(text, length);
        for (int field = 0; field < FIELDS_TO_START && index < length; index++) {
            if (text[index] == ' ') {
                field++;
            }
        }
        return number(text, index, length);
    }

    /// When the process was started; 0 if there is none.
    public static long started(long pid) {
        try {
            byte[] text = Files.readAllBytes(file(pid, "stat"));
            return started(text, text.length);
        } catch (IOException _) {
            return 0;
        }
    }

    /// Whether that very process still runs, and is not only waiting for its parent to notice its end.
    public static boolean isAlive(Postmaster postmaster) {
        try {
            byte[] text = Files.readAllBytes(postmaster.file());
            return started(text, text.length) == postmaster.started()
                    && state(text, text.length) != 'Z';
        } catch (IOException _) {
            return false;
        }
    }

    public static boolean isSuspended(Postmaster postmaster) {
        return state(postmaster.pid()) == 'T';
    }

    /// Whether the process has exited, and is waiting for its parent to notice that.
    public static boolean isZombie(long pid) {
        return state(pid) == 'Z';
    }

    /// The state of a process; 0 if there is none.
    static char state(long pid) {
        try {
            byte[] text = Files.readAllBytes(file(pid, "stat"));
            return state(text, text.length);
        } catch (IOException _) {
            return 0;
        }
    }

    /// The name is in parentheses, and may contain blanks and parentheses itself.
    private static int afterName(byte[] text, int length) {
        int index = length - 1;
        while (index > 0 && text[index] != ')') {
            index--;
        }
        return index + 2;
    }

    private static long number(byte[] text, int start, int length) {
        long number = 0;
        for (int index = start; index < length && text[index] >= '0'; index++) {
            number = number * 10 + text[index] - '0';
        }
        return number;
    }
}
