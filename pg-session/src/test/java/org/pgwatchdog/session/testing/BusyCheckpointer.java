package org.pgwatchdog.session.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// Keeps the checkpointer of a real server busy with I/O, as a large checkpoint would. It reads a configuration file that is a
/// named pipe, and makes progress only during [#workFor].
public final class BusyCheckpointer implements AutoCloseable {
    /// The query for the process ID that the constructor needs.
    public static final String PID =
            "SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'";

    private final OutputStream pipe;

    public BusyCheckpointer(Path data, String pid) throws Exception {
        Path file = data.resolve("pipe.conf");
        run("mkfifo", "-m", "644", file.toString());
        Files.writeString(
                data.resolve("postgresql.conf"),
                "include_if_exists 'pipe.conf'\n",
                StandardOpenOption.APPEND);
        run("sh", "-c", "kill -HUP " + pid);
        pipe = Files.newOutputStream(file);
        Files.delete(file);
    }

    public void workFor(int seconds) throws Exception {
        for (int i = 0; i < seconds * 10; i++) {
            pipe.write('\n');
            Thread.sleep(100);
        }
    }

    @Override
    public void close() throws IOException {
        pipe.close();
    }

    private static void run(String... command) throws Exception {
        assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
    }
}
