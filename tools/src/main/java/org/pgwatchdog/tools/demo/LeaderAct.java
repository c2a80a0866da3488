package org.pgwatchdog.tools.demo;

import static org.pgwatchdog.tools.demo.DemoStage.FORM_LIMIT;
import static org.pgwatchdog.tools.demo.DemoStage.TAKEOVER_LIMIT;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.tools.client.Status;

/// The first act of the demonstration: the leader is killed, another node takes over, and the killed one comes back.
record LeaderAct(DemoStage stage, Prober prober) {
    private static final Duration QUIET_RUN = Duration.ofSeconds(2);

    /// The codes of the events that the timeline leaves out.
    private static final Set<String> DETAILS =
            Set.of(NoticeCode.STATE_CHANGED.name(), NoticeCode.BACKENDS_SYNCED.name());

    /// Shows the takeover, and returns the lines for the summary.
    String kill(DemoNode leader) throws IOException, InterruptedException {
        stage.step(
                "kill -9 %d: node %d, the leader, dies, and its Pgpool-II with it"
                        .formatted(leader.pid(), leader.id()));
        Instant killed = Instant.now();
        leader.kill();
        DemoNode successor =
                stage.awaitLeader(DemoCluster.NODES - 1, TAKEOVER_LIMIT, "no node took over");
        String pause = stage.awaitClient(prober, killed);
        stage.out().println("  From the logs of the nodes, and what the client saw:");
        DemoTimeline timeline =
                stage.timeline(prober, killed, entry -> !DETAILS.contains(entry.code()));
        stage.cluster().vip().addTo(timeline);
        timeline.lines().forEach(stage.out()::println);
        String phases =
                successor
                        .daemon()
                        .status()
                        .map(Status::lastTakeover)
                        .map(LeaderAct::phases)
                        .orElse("");
        return "  Node %d was killed, node %d took over:\n%s    the client received no answer for %s."
                .formatted(leader.id(), successor.id(), phases, pause);
    }

    /// Starts the killed node again, and returns the node that leads afterwards.
    DemoNode repair(DemoNode killed) throws IOException, InterruptedException {
        stage.step("starting node " + killed.id() + " again, as after a repair");
        Instant restarted = Instant.now();
        killed.start();
        DemoNode leader =
                stage.awaitLeader(DemoCluster.NODES, FORM_LIMIT, "the node did not rejoin");
        int _ = stage.awaitDatabases(leader);
        Thread.sleep(QUIET_RUN);
        long interruptions =
                prober.outages().stream().filter(one -> one.end().isAfter(restarted)).count();
        stage.out()
                .println(
                        "  it rejoined as a standby node; node %d is the leader; client interruptions since the restart: %d"
                                .formatted(leader.id(), interruptions));
        return leader;
    }

    /// One line of the summary, with its end; nothing unless the virtual IP has moved.
    private static String phases(Status.Takeover takeover) {
        Status.Phases took = takeover.phasesMs();
        return took.acquire() == null
                ? ""
                : "    failure detected after %d ms, leader elected in %d ms, virtual IP moved in %d ms;\n"
                        .formatted(took.detect(), took.elect(), took.acquire());
    }
}
