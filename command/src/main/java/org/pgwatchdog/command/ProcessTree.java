package org.pgwatchdog.command;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.pgwatchdog.command.time.TimeLimit;

/// Finds every living process that a command started: its descendants, the members of its session and process group,
/// and those that have its mark in their environment. The mark finds daemons that have left all three.
///
/// @param root the command's process, leader of its own session
/// @param mark `NAME=value`, unique to this run
record ProcessTree(long root, String mark) {
    private static final Path PROC = Path.of("/proc");

    private static final Duration PAUSE = Duration.ofMillis(20);

    /// What is done while the processes exit.
    interface Meanwhile<E extends Exception> {
        void run() throws E;
    }

    /// Kills every process of the tree, and searches again until none is left.
    ///
    /// @return the survivors
    <E extends Exception> Set<Long> terminate(Meanwhile<E> meanwhile) throws E {
        var grace = new TimeLimit(CommandLimits.KILL_GRACE);
        var whole = new TimeLimit(CommandLimits.KILL_GRACE.plus(CommandLimits.KILL_LIMIT));
        Set<Long> members = members();
        signal(members, ProcessHandle::destroy);
        while (!members.isEmpty() && !grace.spent()) {
            LockSupport.parkNanos(PAUSE.toNanos());
            meanwhile.run();
            members = members();
        }
        while (!members.isEmpty() && !whole.spent()) {
            signal(members, ProcessHandle::destroyForcibly);
            LockSupport.parkNanos(PAUSE.toNanos());
            members = members();
        }
        return members;
    }

    private static void signal(Set<Long> members, Consumer<ProcessHandle> how) {
        for (long pid : members) {
            ProcessHandle.of(pid).ifPresent(how);
        }
    }

    /// The processes that live now, without zombies.
    Set<Long> members() {
        Map<Long, Entry> table = table();
        var members = new LinkedHashSet<Long>();
        for (Entry entry : table.values()) {
            if (!entry.zombie() && belongs(entry, table)) {
                members.add(entry.pid);
            }
        }
        return members;
    }

    /// The ended children of `parent` for which it has not waited yet.
    static Set<Long> zombiesOf(long parent) {
        return table().values().stream()
                .filter(entry -> entry.parent == parent && entry.zombie())
                .map(Entry::pid)
                .collect(Collectors.toSet());
    }

    /// A line of the process table (`proc(5)`, `/proc/PID/stat`).
    private record Entry(long pid, char state, long parent, long group, long session) {
        boolean zombie() {
            return state == 'Z' || state == 'X';
        }
    }

    private boolean belongs(Entry entry, Map<Long, Entry> table) {
        if (root <= 0) {
            return carriesMark(entry.pid);
        }
        if (entry.pid == root || entry.session == root || entry.group == root) {
            return true;
        }
        // A chain of parents cannot be longer than the table.
        Entry ancestor = entry;
        for (int depth = 0; depth < table.size() && ancestor != null; depth++) {
            if (ancestor.parent == root) {
                return true;
            }
            ancestor = table.get(ancestor.parent);
        }
        return carriesMark(entry.pid);
    }

    private boolean carriesMark(long pid) {
        try {
            String environment =
                    Files.readString(PROC.resolve(pid + "/environ"), StandardCharsets.ISO_8859_1);
            return List.of(environment.split("\0")).contains(mark);
        } catch (IOException e) {
            // It has ended meanwhile, or belongs to another user.
            return false;
        }
    }

    private static Map<Long, Entry> table() {
        var table = new HashMap<Long, Entry>();
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(PROC, "[0-9]*")) {
            for (Path process : processes) {
                try {
                    Entry entry =
                            parse(
                                    Files.readString(
                                            process.resolve("stat"), StandardCharsets.ISO_8859_1));
                    table.put(entry.pid, entry);
                } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException e) {
                    // It ended during the search.
                }
            }
        } catch (IOException e) {
            return Map.of();
        }
        return table;
    }

    private static Entry parse(String stat) {
        // The name is in parentheses, and may contain blanks and parentheses itself.
        long pid = Long.parseLong(stat.substring(0, stat.indexOf(' ')));
        List<String> rest = List.of(stat.substring(stat.lastIndexOf(')') + 2).split(" "));
        return new Entry(
                pid,
                rest.get(0).charAt(0),
                Long.parseLong(rest.get(1)),
                Long.parseLong(rest.get(2)),
                Long.parseLong(rest.get(3)));
    }
}
