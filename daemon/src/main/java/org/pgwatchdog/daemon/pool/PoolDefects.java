package org.pgwatchdog.daemon.pool;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.bridge.access.PoolTraces;
import org.pgwatchdog.bridge.conf.PgpoolConf;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.daemon.wiring.LifecheckWiring;
import org.pgwatchdog.lifecheck.detect.ProcessSight;
import org.pgwatchdog.lifecheck.probe.LocalPgpoolProbe;

/// Finds out whether one run of the local Pgpool-II refuses clients although most of its processes are idle. Load cannot cause that,
/// and only a restart ends it. Blocks, with a limit.
public final class PoolDefects {
    private final LocalPgpoolProbe probe;
    private final PoolTraces traces;
    private final int reserved;

    /// @param files the configuration files, which are read now
    public PoolDefects(WatchdogSettings settings, List<Path> files) {
        this.probe = new LocalPgpoolProbe(LifecheckWiring.localOf(settings));
        this.traces = PoolTraces.of(settings.local());
        this.reserved =
                PgpoolConf.read(files)
                        .value("reserved_connections")
                        .filter(text -> text.matches("[0-9]{1,6}"))
                        .map(Integer::parseInt)
                        .orElse(0);
    }

    /// Returns what is wrong at this moment, as the predicate of a sentence.
    public Optional<String> find() {
        // A child that is killed during a session never decrements the shared count
        // (connection_count_down in child.c).
        if (reserved > 0 && probe.refusesAsFull() && isMostlyIdle(traces.occupancy(), reserved)) {
            return Optional.of(
                    "refuses clients as too many although most of its processes are idle, because it still counts the sessions of processes that have crashed");
        }
        if (hasLostSemaphores()
                && probe.ignoresClients()
                && isMostlyIdle(traces.occupancy(), reserved)) {
            return Optional.of(
                    "accepts no clients, and its semaphores have been removed, for example by RemoveIPC in logind.conf");
        }
        return Optional.empty();
    }

    /// With more sessions, a restart would disconnect more clients than it would admit.
    static boolean isMostlyIdle(List<Boolean> occupancy, int reserved) {
        return 2L * Collections.frequency(occupancy, true) < occupancy.size() - reserved;
    }

    /// Pgpool-II has one set of System V semaphores without a key. PostgreSQL uses none on Linux.
    private boolean hasLostSemaphores() {
        if (!(probe.process() instanceof ProcessSight.Running(long pid))) {
            return false;
        }
        Path process = Path.of("/proc/" + pid);
        try {
            String owner = String.valueOf(Files.getAttribute(process, "unix:uid"));
            return Files.readAllLines(Path.of("/proc/sysvipc/sem")).stream()
                            .map(line -> line.strip().split(" +", -1))
                            .noneMatch(set -> set[0].equals("0") && set[4].equals(owner))
                    && Files.isSameFile(process.resolve("ns/ipc"), Path.of("/proc/self/ns/ipc"));
        } catch (IOException _) {
            return false;
        }
    }
}
