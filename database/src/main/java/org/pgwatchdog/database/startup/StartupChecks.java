package org.pgwatchdog.database.startup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.configuration.TrialConfiguration;
import org.pgwatchdog.database.process.Postmaster;
import org.pgwatchdog.database.process.ProcessStat;
import org.pgwatchdog.database.programs.PostgresPrograms;

/// The checks of a start that `postgres -C` does not make. Each returns the reason why the server would not start.
record StartupChecks(DataDirectory data, TrialConfiguration trial) {
    /// A page of `shared_buffers`, with its descriptor and its entries in other tables.
    private static final long BUFFER_BYTES = 8192 + 192;

    /// The other shared memory with the default settings, including the largest automatic `wal_buffers`.
    private static final long OTHER_BYTES = 24 << 20;

    /// The rings of the auxiliary processes, the sockets, and the 58 descriptors that PostgreSQL requires to be free.
    private static final long OTHER_DESCRIPTORS = 80;

    private static final Pattern OPEN_FILES = Pattern.compile("Max open files +([0-9]+)");

    private static final Pattern SEGMENT = Pattern.compile("Bytes per WAL segment: *([0-9]+)");

    /// The checks for versions before 15, in which `postgres -C` only parses the files. The memory is an estimate.
    Optional<String> insteadOfPostgres(long sharedBuffers) throws IOException {
        Matcher segment = SEGMENT.matcher(PostgresPrograms.of(data).printControlData());
        long megabytes = segment.find() ? number(segment.group(1)) >> 20 : 0;
        for (String name : List.of("min_wal_size", "max_wal_size")) {
            if (number(text(name)) < 2 * megabytes) {
                return Optional.of("\"" + name + "\" must be at least twice \"wal_segment_size\"");
            }
        }
        if (number(text("superuser_reserved_connections")) >= number(text("max_connections"))) {
            return Optional.of("superuser_reserved_connections must be less than max_connections");
        }
        return afterPostgres(sharedBuffers * BUFFER_BYTES + OTHER_BYTES);
    }

    /// The checks that follow the calculation of the shared memory.
    Optional<String> afterPostgres(long sharedBytes) throws IOException {
        String highest = text("ssl_max_protocol_version");
        if (!highest.isEmpty() && text("ssl_min_protocol_version").compareTo(highest) > 0) {
            return Optional.of(
                    "ssl_min_protocol_version cannot be higher than ssl_max_protocol_version");
        }
        Optional<String> conflict = new StoredStateChecks(data, trial).startupError();
        if (conflict.isPresent()) {
            return conflict;
        }
        var memory = new HostMemory(Path.of("/"));
        if (!text("huge_pages").equals("on")) {
            return memory.lackOfMemory(sharedBytes);
        }
        if (!text("shared_memory_type").equals("mmap")) {
            return Optional.of("huge_pages = on needs shared_memory_type = mmap");
        }
        return memory.lackOfHugePages(
                sharedBytes,
                number(text("huge_page_size")),
                data.postmaster().map(Postmaster::pid));
    }

    /// With `io_method = io_uring`, the postmaster opens a file descriptor for each possible process. Its limit is usually lower than
    /// that of a trial, which inherits the limit of Java.
    Optional<String> ofRingDescriptors() throws IOException {
        Optional<Postmaster> running = data.postmaster();
        Matcher limit =
                OPEN_FILES.matcher(
                        running.isPresent()
                                ? Files.readString(ProcessStat.file(running.get().pid(), "limits"))
                                : "");
        long needed = OTHER_DESCRIPTORS;
        for (String name :
                List.of(
                        "max_connections",
                        "autovacuum_worker_slots",
                        "max_worker_processes",
                        "max_wal_senders")) {
            needed += number(text(name));
        }
        return limit.find() && number(limit.group(1)) < needed
                ? Optional.of(
                        "io_method = io_uring needs about "
                                + needed
                                + " open files, but the server may have "
                                + limit.group(1)
                                + "; raise LimitNOFILE in its unit, and restart it first")
                : Optional.empty();
    }

    private String text(String name) throws IOException {
        return trial.value(name).orElse("");
    }

    /// Zero if the text is not a number.
    static long number(String text) {
        return text.matches("[0-9]{1,18}") ? Long.parseLong(text) : 0;
    }
}
