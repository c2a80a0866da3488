package org.pgwatchdog.database;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/// Ends the process of a standby that receives the write-ahead log, as `pg_terminate_backend` does. It writes out what it has.
final class WalReceivers {
    /// Its title: `cluster_name` if there is one, its kind, and what it does unless `update_process_title` is off.
    private static final Pattern TITLE =
            Pattern.compile(
                    "postgres: (.*: )?walreceiver( (streaming|idle|restarting|stopping|starting).*)?");

    private WalReceivers() {}

    /// Ends that process of this standby; false if it has none.
    static boolean end(Postmaster standby) {
        return ProcessHandle.of(standby.pid()).stream()
                .filter(_ -> ProcessStat.isAlive(standby))
                .flatMap(ProcessHandle::children)
                .filter(child -> TITLE.matcher(titleOf(child)).matches())
                .anyMatch(ProcessHandle::destroy);
    }

    static String titleOf(ProcessHandle process) {
        try {
            Path file = ProcessStat.file(process.pid(), "cmdline");
            return Files.readString(file, StandardCharsets.ISO_8859_1).replace('\0', ' ').strip();
        } catch (IOException _) {
            return ""; // It has ended.
        }
    }
}
