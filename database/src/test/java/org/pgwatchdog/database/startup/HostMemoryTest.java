package org.pgwatchdog.database.startup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostMemoryTest {
    @TempDir private Path root;

    @ParameterizedTest
    @CsvSource({
        // The pool has 100 pages, of which the running server maps 64.
        "100, 0, 0, false, 100",
        "80, 44, 0, false, 36",
        "80, 44, 0, true, 100",
        "60, 44, 0, true, 80",
        "100, 0, 20, false, 120"
    })
    void pagesOfOtherProcessesAreNotAvailable(
            int free, int reserved, int overcommit, boolean running, long available)
            throws IOException {
        write("proc/meminfo", "MemTotal: 1000000 kB\nHugepagesize:       2048 kB");
        write(
                "proc/7/maps",
                "7f0000000000-7f0008000000 rw-s 00000000 00:0f 1  /anon_hugepage (deleted)\n7f1000000000-7f1008000000 rw-p 00000000 00:00 0");
        for (var count :
                Map.of(
                                "nr",
                                100,
                                "free",
                                free,
                                "resv",
                                reserved,
                                "nr_overcommit",
                                overcommit,
                                "surplus",
                                0)
                        .entrySet()) {
            write(
                    "sys/kernel/mm/hugepages/hugepages-2048kB/" + count.getKey() + "_hugepages",
                    count.getValue().toString());
        }
        var memory = new HostMemory(root);
        Optional<Long> postmaster = Optional.of(7L).filter(_ -> running);

        assertThat(memory.lackOfHugePages(available << 21, 0, postmaster)).isEmpty();
        assertThat(memory.lackOfHugePages((available << 21) + 1, 0, postmaster).orElseThrow())
                .contains("needs " + (available + 1), "has " + available);
        assertThat(memory.lackOfHugePages(1, 1 << 20, postmaster).orElseThrow())
                .contains("does not support");
    }

    private void write(String name, String text) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        Files.writeString(root.resolve(name), text + "\n");
    }
}
