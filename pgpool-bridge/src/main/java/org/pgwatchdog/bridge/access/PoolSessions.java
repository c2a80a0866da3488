package org.pgwatchdog.bridge.access;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import org.pgwatchdog.bridge.conf.Endpoint;
import org.pgwatchdog.session.HostNames;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The connections of the local pgpool's processes to its backends. Ends them without asking pgpool, which may hang
/// there. Other programs' connections to the same backends stay.
///
/// @param backends where each backend is, by its number
public record PoolSessions(PoolTraces traces, List<Endpoint> backends, Reset reset) {
    private static final Logger LOG = LoggerFactory.getLogger(PoolSessions.class);

    /// Time for pgpool's worker process to ask the other backends, and to give back its lock.
    private static final Duration WORKER_ROUND = Duration.ofMillis(100);

    /// How long to wait for a name server.
    private static final Duration RESOLVE_MAX = Duration.ofSeconds(1);

    /// Resets TCP connections of this host.
    public interface Reset {
        /// Resets those of these sockets that are connected to `remote`.
        ///
        /// @param sockets the numbers of the sockets that may be reset, as in `/proc/PID/fd`
        /// @return how many of them were connected to `remote`
        /// @throws IOException if there are some, and this host does not allow it
        int reset(InetSocketAddress remote, Set<Long> sockets) throws IOException;

        /// The same for those that are still connecting to `remote`.
        default int abortConnecting(InetSocketAddress remote, Set<Long> sockets)
                throws IOException {
            return 0;
        }
    }

    /// Ends pgpool's attempts to connect to these backends, and its worker's connections to them. Blocks for a moment.
    void stopWaiting(List<Integer> ids) {
        Set<Long> all = new TreeSet<>();
        Set<Long> ofWorker = new TreeSet<>();
        for (PoolProcess process : traces.processes()) {
            Set<Long> sockets = process.sockets();
            all.addAll(sockets);
            if (process.isWorker()) {
                ofWorker.addAll(sockets);
            }
        }
        for (int id : ids) {
            if (isRemote(id) && !all.isEmpty()) {
                boolean _ = stopWaiting(backends.get(id), all, ofWorker, "is detached");
            }
        }
    }

    /// Aborts those of these sockets that are still connecting to a backend. Blocks for a moment.
    void abortAtStart(Set<Long> sockets) {
        for (int id = 0; id < backends.size(); id++) {
            if (isRemote(id)) {
                boolean _ = stopWaiting(backends.get(id), sockets, Set.of(), "delays its start");
            }
        }
    }

    /// @param why completes the log message
    /// @return whether there was anything to end
    private boolean stopWaiting(Endpoint backend, Set<Long> all, Set<Long> ofWorker, String why) {
        try {
            int count = 0;
            for (InetAddress address : HostNames.resolve(backend.host(), RESOLVE_MAX)) {
                var remote = new InetSocketAddress(address, backend.port());
                count += reset.abortConnecting(remote, all) + reset.reset(remote, ofWorker);
            }
            if (count > 0) {
                LOG.info(
                        "Pgpool-II was still waiting for {}, which {}: connections reset: {}",
                        backend,
                        why,
                        count);
            }
            return count > 0;
        } catch (IOException e) {
            LOG.debug("cannot reset the connections of Pgpool-II to {}", backend, e);
            return false;
        }
    }

    private List<PoolProcess> workers() {
        return traces.processes().stream().filter(PoolProcess::isWorker).toList();
    }

    /// Sends pgpool's worker process the signal with which pgpool itself has it restart.
    void wakeWorker() {
        workers().forEach(worker -> worker.signal(PoolProcess.SIGUSR1));
    }

    /// Ends the attempt of pgpool's worker process to connect to a backend that is about to be detached. It keeps a lock
    /// meanwhile, for which pgpool would wait in steps of a second. Blocks for a moment.
    void freeWorker(int id) {
        Set<Long> sockets = isRemote(id) ? socketsOf(workers()) : Set.of();
        if (!sockets.isEmpty() && stopWaiting(backends.get(id), sockets, Set.of(), "is detached")) {
            LockSupport.parkNanos(WORKER_ROUND.toNanos());
        }
    }

    /// Ends the sessions of clients that have a connection to this backend: by a reset of it, or where that is not possible, all
    /// sessions by the signal with which pgpool ends them itself. Blocks for a moment.
    void endSessions(int id) {
        List<PoolProcess> children =
                traces.processes().stream().filter(PoolProcess::hasClient).toList();
        int count = isRemote(id) ? resetOrQuit(backends.get(id), children) : quit(children);
        if (count > 0) {
            LOG.info(
                    "Pgpool-II still had sessions on its former primary: backend={} ended={}",
                    id,
                    count);
        }
    }

    private int resetOrQuit(Endpoint backend, List<PoolProcess> children) {
        try {
            return reset(backend, socketsOf(children));
        } catch (IOException e) {
            LOG.debug("cannot reset the connections of Pgpool-II to {}", backend, e);
            return quit(children);
        }
    }

    private static int quit(List<PoolProcess> children) {
        children.forEach(child -> child.signal(PoolProcess.SIGQUIT));
        return children.size();
    }

    private static Set<Long> socketsOf(List<PoolProcess> processes) {
        Set<Long> sockets = new TreeSet<>();
        processes.forEach(one -> sockets.addAll(one.sockets()));
        return sockets;
    }

    private boolean isRemote(int id) {
        return id < backends.size()
                && !backends.get(id).host().isEmpty()
                && !backends.get(id).host().startsWith("/");
    }

    /// Resets all connections of pgpool to these backends. Blocks for a moment.
    ///
    /// @param byForce whether to end pgpool's worker process if it has such a connection that cannot be reset
    /// @return what was done, for operators; empty if there were none
    String end(List<Integer> ids, boolean byForce) {
        List<PoolProcess> processes = traces.processes();
        Set<Long> sockets = socketsOf(processes);
        List<String> done = new ArrayList<>();
        for (int id : ids) {
            if (isRemote(id) && !sockets.isEmpty()) {
                String waited =
                        "Pgpool-II was still waiting for backend " + id + ", which is detached: ";
                end(backends.get(id), sockets, byForce ? processes : List.of())
                        .ifPresent(what -> done.add(waited + what));
            }
        }
        return String.join("; ", done);
    }

    /// @param mayEnd the processes of which the worker may be ended
    private Optional<String> end(Endpoint backend, Set<Long> sockets, List<PoolProcess> mayEnd) {
        try {
            int count = reset(backend, sockets);
            return count == 0 ? Optional.empty() : Optional.of("connections reset: " + count);
        } catch (UnknownHostException e) {
            LOG.debug("cannot find the connections of Pgpool-II to {}", backend, e);
            return Optional.empty();
        } catch (IOException e) {
            LOG.debug("cannot reset the connections of Pgpool-II to {}", backend, e);
            return mayEnd.stream()
                    .filter(one -> one.isWorker() && hangsAt(backend, one))
                    .filter(PoolProcess::terminate)
                    .findFirst()
                    .map(one ->
                            "the connection cannot be reset ("
                                    + e.getMessage()
                                    + "), so Pgpool-II's worker process "
                                    + one.pid()
                                    + " was terminated; restart Pgpool-II when you can, because it"
                                    + " does not check the replication delay until then");
        }
    }

    private int reset(Endpoint backend, Set<Long> sockets) throws IOException {
        int count = 0;
        for (InetAddress address : HostNames.resolve(backend.host(), RESOLVE_MAX)) {
            count += reset.reset(new InetSocketAddress(address, backend.port()), sockets);
        }
        return count;
    }

    /// Whether a process has a connection to this backend, on a host that does not let it be reset.
    private boolean hangsAt(Endpoint backend, PoolProcess process) {
        try {
            return reset(backend, process.sockets()) > 0;
        } catch (IOException _) {
            return true;
        }
    }
}
