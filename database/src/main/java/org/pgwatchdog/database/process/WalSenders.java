package org.pgwatchdog.database.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The WAL senders of a server that accepts no connections any more, as their process titles show them.
///
/// @param sent the LSN up to which each has sent WAL. It is 0 for logical replication, for a base backup, and if
///     `update_process_title` is off
record WalSenders(Map<ProcessHandle, Long> sent) {
    /// `cluster_name` can precede the kind of the process.
    private static final Pattern TITLE = Pattern.compile("postgres: (.*: )?walsender ");

    private static final Pattern STREAMING =
            Pattern.compile(" streaming ([0-9A-F]{1,8})/([0-9A-F]{1,8})");

    static WalSenders of(Postmaster postmaster) {
        Map<ProcessHandle, Long> sent = new HashMap<>();
        List<ProcessHandle> children =
                ProcessHandle.of(postmaster.pid()).stream()
                        .flatMap(ProcessHandle::children)
                        .toList();
        for (ProcessHandle child : children) {
            String title = title(child);
            if (TITLE.matcher(title).lookingAt()) {
                sent.put(child, lsn(title));
            }
        }
        return new WalSenders(sent);
    }

    List<ProcessHandle> all() {
        return List.copyOf(sent.keySet());
    }

    long highestLsn() {
        return sent.values().stream().mapToLong(Long::longValue).max().orElse(0);
    }

    /// The WAL senders that have sent less than another one.
    List<ProcessHandle> lagging() {
        long highest = highestLsn();
        return sent.entrySet().stream()
                .filter(sender -> sender.getValue() < highest)
                .map(Map.Entry::getKey)
                .toList();
    }

    private static long lsn(String title) {
        Matcher lsn = STREAMING.matcher(title);
        return lsn.find()
                ? (Long.parseLong(lsn.group(1), 16) << 32) + Long.parseLong(lsn.group(2), 16)
                : 0;
    }

    private static String title(ProcessHandle process) {
        try {
            return Files.readString(
                    ProcessStat.file(process.pid(), "cmdline"), StandardCharsets.ISO_8859_1);
        } catch (IOException _) {
            return ""; // The process has exited.
        }
    }
}
