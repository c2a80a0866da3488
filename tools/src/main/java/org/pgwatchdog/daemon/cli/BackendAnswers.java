package org.pgwatchdog.daemon.cli;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.daemon.client.Status.Backend;
import org.pgwatchdog.lifecheck.probe.GreetingProbe;
import org.pgwatchdog.lifecheck.probe.ProbeOutcome;

/// Whether the backends that the cluster has attached answer this host. One that has failed stays attached if no other
/// could take its place, and only the leader knows of that.
///
/// @param byId without those that were not asked, or not done in time
record BackendAnswers(Map<Integer, Boolean> byId) {
    private static final Duration LIMIT = Duration.ofSeconds(1);

    /// For all of them, because name servers that are down may take longer. Who is not done by then is not shown.
    private static final Duration ALL_MAX = Duration.ofSeconds(2);

    /// Asks all attached backends at the same time.
    static BackendAnswers of(List<Backend> backends) {
        Map<Integer, Task<Boolean>> asked = new HashMap<>();
        for (Backend backend : backends) {
            if (backend.isAttached()
                    && !backend.host().isEmpty()
                    && !backend.host().startsWith("/")) {
                asked.put(backend.id(), Task.start("backend-answer", () -> answers(backend)));
            }
        }
        var time = new TimeLimit(ALL_MAX);
        Map<Integer, Boolean> byId = new HashMap<>();
        asked.forEach((id, task) ->
                task.await(time.remaining()).ifPresent(answer -> byId.put(id, answer)));
        return new BackendAnswers(byId);
    }

    boolean isSilent(Backend backend) {
        return !byId.getOrDefault(backend.id(), true);
    }

    /// Whether it does not serve the clients of this node.
    boolean isBad(Backend backend) {
        return isSilent(backend) || backend.isDown() || backend.status().equals("quarantine");
    }

    private static boolean answers(Backend backend) {
        return new GreetingProbe(LIMIT).ask(backend.host(), backend.port())
                instanceof ProbeOutcome.Answered;
    }
}
