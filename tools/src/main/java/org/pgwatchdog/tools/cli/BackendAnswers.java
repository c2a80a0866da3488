package org.pgwatchdog.tools.cli;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.lifecheck.probe.GreetingProbe;
import org.pgwatchdog.session.ServerAddresses;
import org.pgwatchdog.tools.client.Status.Backend;

/// Whether the backends that the cluster has attached answer this host. One that has failed stays attached if no other
/// could take its place, and only the leader knows of that.
///
/// @param byId without those that were not asked, or not done in time
/// @param unresolved the backends that did not answer because their host name could not be resolved
record BackendAnswers(Map<Integer, Boolean> byId, Set<Integer> unresolved) {
    private static final Duration LIMIT = Duration.ofSeconds(1);

    /// The limit for all backends together. A backend whose check has not ended by then has no result.
    private static final Duration ALL_MAX = Duration.ofSeconds(2);

    private enum Result {
        ANSWERED,
        SILENT,
        UNRESOLVED
    }

    /// Asks all attached backends at the same time.
    static BackendAnswers of(List<Backend> backends) {
        Map<Integer, Task<Result>> asked = new HashMap<>();
        for (Backend backend : backends) {
            if (backend.isAttached()
                    && !backend.host().isEmpty()
                    && !backend.host().startsWith("/")) {
                asked.put(backend.id(), Task.start("backend-answer", () -> ask(backend)));
            }
        }
        var time = new TimeLimit(ALL_MAX);
        Map<Integer, Boolean> byId = new HashMap<>();
        Set<Integer> unresolved = new HashSet<>();
        asked.forEach((id, task) ->
                task.await(time.remaining())
                        .ifPresent(result -> {
                            byId.put(id, result == Result.ANSWERED);
                            if (result == Result.UNRESOLVED) {
                                unresolved.add(id);
                            }
                        }));
        return new BackendAnswers(byId, unresolved);
    }

    /// A backend whose name was not resolved in time has not been asked, and may be healthy.
    boolean isSilent(Backend backend) {
        return !byId.getOrDefault(backend.id(), true) && !unresolved.contains(backend.id());
    }

    /// Whether it does not serve the clients of this node.
    boolean isBad(Backend backend) {
        return isSilent(backend)
                || unresolved.contains(backend.id())
                || backend.isDown()
                || backend.status().equals("quarantine");
    }

    private static Result ask(Backend backend) {
        List<InetAddress> addresses;
        try {
            addresses = ServerAddresses.resolve(backend.host(), backend.port(), LIMIT);
        } catch (UnknownHostException _) {
            return Result.UNRESOLVED;
        }
        var probe = new GreetingProbe(LIMIT);
        List<Boolean> answered =
                Task.each(
                        "backend-address",
                        addresses,
                        addresses.size(),
                        address -> probe.ask(address.getHostAddress(), backend.port()).answered());
        return answered.contains(true) ? Result.ANSWERED : Result.SILENT;
    }
}
