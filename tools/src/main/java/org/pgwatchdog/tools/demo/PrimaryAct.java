package org.pgwatchdog.tools.demo;

import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.tools.client.Status;

/// The second act of the demonstration: the primary is killed, a standby is promoted, and the old primary follows it.
record PrimaryAct(DemoStage stage, Prober prober) {
    /// The codes of the events that the timeline shows.
    private static final Set<String> OF_DATABASES =
            Set.of(
                    NoticeCode.FAILOVER_STARTED.name(),
                    NoticeCode.FAILOVER_ENDED.name(),
                    "REPLICATION");

    /// Troubles that an installation without `pg_rewind`, or a host that cannot start the server, does not get over.
    private static final Set<String> LASTING =
            Set.of("rewind-refused", "rewind-failed", "start-failed");

    /// Shows the failover, and returns the lines for the summary.
    String kill(DemoNode leader) throws IOException, InterruptedException {
        int old = stage.awaitPrimary(leader);
        ProcessHandle postmaster = stage.cluster().server(old).postmaster();
        stage.step(
                "kill -9 %d: PostgreSQL on node %d, the primary (\"backend %d\"), dies"
                        .formatted(postmaster.pid(), old, old));
        Instant killed = Instant.now();
        postmaster.destroyForcibly();
        String pause = stage.awaitClient(prober, killed);
        int successor = stage.awaitPrimary(leader);
        Status.Backend former =
                stage.await(
                        DemoStage.TAKEOVER_LIMIT,
                        "the old primary did not rejoin",
                        "the old primary has not rejoined yet",
                        () -> settled(old));
        stage.timeline(prober, killed, entry -> OF_DATABASES.contains(entry.code()))
                .lines()
                .forEach(stage.out()::println);
        String end =
                obstacle(former)
                        .map(why ->
                                "the old primary cannot rejoin automatically on this machine: "
                                        + why)
                        .orElse("the old primary rejoined automatically as a standby");
        return "  The primary, backend %d, was killed, backend %d was promoted:\n    the client could not write for %s;\n    %s."
                .formatted(old, successor, pause, end);
    }

    /// The database as its own node sees it, once it is a standby or is known not to become one.
    private Optional<Status.Backend> settled(int id) {
        return stage.cluster().node(id).databases().stream()
                .filter(one ->
                        one.id() == id && (DemoStage.isStandby(one) || obstacle(one).isPresent()))
                .findFirst();
    }

    /// Why it will not be a standby without an operator.
    private static Optional<String> obstacle(Status.Backend database) {
        return database.trouble()
                .filter(one -> LASTING.contains(one.code()))
                .map(Status.Problem::cause);
    }
}
