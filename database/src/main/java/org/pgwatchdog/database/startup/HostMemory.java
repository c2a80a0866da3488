package org.pgwatchdog.database.startup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.pgwatchdog.database.configuration.MemoryInfo;

/// Determines whether this host can provide the shared memory of a server.
///
/// @param root the directory that contains `proc` and `sys`
record HostMemory(Path root) {
    /// Empty if the memory is sufficient.
    Optional<String> lackOfMemory(long bytes) throws IOException {
        long total = kilobytes("MemTotal") << 10;
        return total > 0 && bytes > total * 9 / 10
                ? Optional.of(
                        "the shared memory of "
                                + (bytes >> 20)
                                + " MB would need more than 90 % of this host's memory")
                : Optional.empty();
    }

    /// Empty if there are enough huge pages.
    ///
    /// @param configuredSize `huge_page_size` in kB; zero for the default
    /// @param postmaster the running server, which releases its pages before it starts again
    Optional<String> lackOfHugePages(long bytes, long configuredSize, Optional<Long> postmaster)
            throws IOException {
        long size = configuredSize > 0 ? configuredSize : kilobytes("Hugepagesize");
        Path pool = root.resolve("sys/kernel/mm/hugepages/hugepages-" + size + "kB");
        if (!Files.isDirectory(pool)) {
            return Optional.of(
                    "huge_pages is on, but this host does not support huge pages of this size");
        }
        long needed = Math.ceilDiv(bytes, size << 10);
        long own = postmaster.map(this::hugeBytesOf).orElse(0L) / (size << 10);
        long unused = count(pool, "free") - count(pool, "resv");
        long available =
                Math.min(count(pool, "nr"), unused + own)
                        + Math.max(0, count(pool, "nr_overcommit") - count(pool, "surplus"));
        return needed <= available
                ? Optional.empty()
                : Optional.of(
                        "huge_pages is on and the server needs "
                                + needed
                                + " huge pages, but this host has "
                                + available
                                + " available (vm.nr_hugepages)");
    }

    /// If the mappings cannot be read, all pages in use are assumed to belong to this process.
    private long hugeBytesOf(long pid) {
        try {
            return Files.readAllLines(
                            root.resolve("proc/" + pid + "/maps"), StandardCharsets.ISO_8859_1)
                    .stream()
                    .filter(line -> line.contains("/anon_hugepage"))
                    .map(line -> line.split("[- ]", 3))
                    .mapToLong(range ->
                            Long.parseUnsignedLong(range[1], 16)
                                    - Long.parseUnsignedLong(range[0], 16))
                    .sum();
        } catch (IOException _) {
            return Long.MAX_VALUE;
        }
    }

    private static long count(Path pool, String kind) throws IOException {
        return Long.parseLong(Files.readString(pool.resolve(kind + "_hugepages")).strip());
    }

    private long kilobytes(String key) throws IOException {
        return new MemoryInfo(root.resolve("proc/meminfo")).value(key);
    }
}
