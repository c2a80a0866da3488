package org.pgwatchdog.bridge.access;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.pgwatchdog.command.time.Waits;

/// Keeps a starting Pgpool-II from waiting for a host that does not answer.
///
/// Pgpool-II opens its PCP port only after it has searched for the primary among the backends of its status file. In that search it
/// ignores `connect_timeout` (native `connect_with_timeout` with `retry`), so it waits until the kernel gives up, which can take two
/// minutes. If the attempt is aborted, it starts without that server, and the bridge gives it the cluster's primary.
record StartupSearch(PoolSessions sessions) {
    /// How long an attempt to connect lasts at least before it is aborted.
    private static final Duration CONNECT_MIN = Duration.ofMillis(250);

    private static final Duration POLL = Duration.ofMillis(25);

    /// Aborts the attempts that remain pending for [#CONNECT_MIN], and blocks that long. Call it whenever PCP does not answer.
    void check() {
        PoolTraces traces = sessions.traces();
        Optional<String> sign = traces.sign();
        List<PoolProcess> processes = traces.processes();
        // After the search, Pgpool-II starts its worker process and writes its status file.
        if (processes.isEmpty() || processes.stream().anyMatch(PoolProcess::isWorker)) {
            return;
        }
        Set<Long> sockets = processes.getFirst().sockets();
        if (!Waits.until(CONNECT_MIN, POLL, () -> !traces.sign().equals(sign))) {
            sessions.abortAtStart(sockets);
        }
    }
}
