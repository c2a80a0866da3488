package org.pgwatchdog.itest.systemd;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// While it is open, gives the processes of a unit as much CPU time as they would get on a machine of their own. They keep that
/// priority until they exit.
///
/// The kernel divides CPU time among sessions, so `Nice=` in the unit has no effect on a test host; see "autogroup" in sched(7).
public final class CpuPriority implements AutoCloseable {
    private static final String NICE = "-15";
    private static final int PERIOD_MILLIS = 50;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    CpuPriority(Supplier<List<Long>> processes) {
        var _ =
                timer.scheduleWithFixedDelay(
                        () -> processes.get().forEach(CpuPriority::raise),
                        0,
                        PERIOD_MILLIS,
                        TimeUnit.MILLISECONDS);
    }

    private static void raise(long pid) {
        Path process = Path.of("/proc", String.valueOf(pid));
        try {
            // A process that systemd has only just created is still in the session of systemd.
            if (Files.readString(process.resolve("status")).contains("\nNSsid:\t" + pid + "\t")) {
                Files.writeString(process.resolve("autogroup"), NICE);
            }
        } catch (IOException _) {
            // The process has exited, or the kernel has no autogroups.
        }
    }

    @Override
    public void close() {
        timer.close();
    }
}
