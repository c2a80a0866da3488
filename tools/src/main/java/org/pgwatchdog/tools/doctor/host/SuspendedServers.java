package org.pgwatchdog.tools.doctor.host;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.daemon.placement.LocalServers;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.PrimaryFence;
import org.pgwatchdog.tools.doctor.check.Check;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.tools.doctor.check.Fact;

/// The PostgreSQL servers of this host whose processes are suspended. Over the network, they cannot be distinguished from
/// servers that hang. Thread-safe.
final class SuspendedServers {
    /// If the data directory does not respond within this time, its server counts as not suspended.
    private static final Duration LIMIT = Duration.ofSeconds(2);

    private final Fact<Map<Integer, CheckFinding>> found;

    SuspendedServers(WatchdogSettings settings) {
        found =
                new Fact<>(() ->
                        Task.start("doctor-suspended", () -> find(settings))
                                .await(LIMIT)
                                .orElse(Map.of()));
    }

    /// The finding for this backend, if it is one of them.
    Optional<CheckFinding> finding(int backend) {
        return Optional.ofNullable(found.get().get(backend));
    }

    /// Skips a check that would query a suspended server.
    Check.Body orElse(Check.Body check) {
        return time ->
                found.get().isEmpty()
                        ? check.look(time)
                        : CheckFinding.skipped(
                                        "the local PostgreSQL server is suspended, see backends")
                                .alone();
    }

    private static Map<Integer, CheckFinding> find(WatchdogSettings settings) {
        Map<Integer, CheckFinding> findings = new TreeMap<>();
        for (PrimaryFence.Server server : LocalServers.of(settings)) {
            var data = new DataDirectory(server.dataDirectory());
            try {
                if (data.isSuspended()) {
                    boolean fenced =
                            settings.bridge().primaryFencing()
                                    && data.role() == DataDirectory.Role.PRIMARY;
                    findings.put(server.backend(), describe(server.backend(), fenced));
                }
            } catch (IOException _) {
                // The check primary-fencing reports a data directory that cannot be read.
            }
        }
        return findings;
    }

    private static CheckFinding describe(int backend, boolean fenced) {
        return fenced
                ? CheckFinding.fail(
                        "backend "
                                + backend
                                + " is suspended: fencing suspends a primary while no leader with a quorum permits it to accept writes",
                        "do not stop or resume it by hand; check that pgwatchdog and Pgpool-II run on this host and on the others, and that the hosts can reach each other. pgwatchdog status shows what is missing")
                : CheckFinding.fail(
                        "backend "
                                + backend
                                + " does not answer, because a signal has suspended its postmaster",
                        "find out which program has sent the signal; pgwatchdog suspends only a primary, with primary_fencing");
    }
}
