package org.pgwatchdog.daemon.cli;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.pgwatchdog.lifecheck.probe.GreetingProbe;
import org.pgwatchdog.lifecheck.probe.ProbeOutcome;

/// Looks from this host whether the backends answer that the cluster has attached. One that has failed stays attached if no
/// other could take its place, and only the leader knows of that.
final class BackendAnswers {
    static final String MEMBER = "answers";

    private static final Duration LIMIT = Duration.ofSeconds(1);

    /// For all of them, because name servers that are down may take longer. Who is not done by then is not shown.
    private static final Duration ALL_MAX = Duration.ofSeconds(2);

    private BackendAnswers() {}

    /// Adds [#MEMBER] to each attached backend of the status document.
    static void addTo(JsonObject status) throws InterruptedException {
        List<JsonObject> attached =
                status.getAsJsonArray("backends").asList().stream()
                        .map(JsonElement::getAsJsonObject)
                        .filter(BackendAnswers::isReachedByNetwork)
                        .toList();
        CountDownLatch open = new CountDownLatch(attached.size());
        Map<Integer, Boolean> answers = new ConcurrentHashMap<>();
        for (int index = 0; index < attached.size(); index++) {
            JsonObject backend = attached.get(index);
            int place = index;
            String host = backend.get("host").getAsString();
            int port = backend.get("port").getAsInt();
            Thread.ofVirtual()
                    .name("backend-answer")
                    .start(() -> {
                        answers.put(
                                place,
                                new GreetingProbe(LIMIT).ask(host, port)
                                        instanceof ProbeOutcome.Answered);
                        open.countDown();
                    });
        }
        boolean _ = open.await(ALL_MAX.toMillis(), TimeUnit.MILLISECONDS);
        answers.forEach((place, answer) -> attached.get(place).addProperty(MEMBER, answer));
    }

    private static boolean isReachedByNetwork(JsonObject backend) {
        String host = backend.get("host").getAsString();
        return List.of("up", "waiting").contains(backend.get("status").getAsString())
                && !host.isEmpty()
                && !host.startsWith("/");
    }
}
