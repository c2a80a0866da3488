package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.itest.InstalledCluster.STEP;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.pgwatchdog.itest.CatalogCluster.Hosts;
import org.pgwatchdog.itest.Change.Step;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.net.Safety;
import org.pgwatchdog.tools.client.Status;

/// Assertions on what follows the failure of the primary.
final class Outcomes {
    /// How long a harm must last after the cluster has reacted. A slow machine cannot make this check fail.
    private static final Duration LASTING = Duration.ofSeconds(5);

    private Outcomes() {}

    /// One of these standbys is promoted, and the application writes again.
    static Step promoted(Hosts candidates) {
        return cluster -> {
            cluster.awaitPrimary();
            cluster.client().write();
            List<Integer> primaries = cluster.primaries();
            assertThat(primaries)
                    .as(Safety.severalPrimaries(primaries).orElse("the new primary"))
                    .hasSize(1)
                    .isSubsetOf(cluster.ids(candidates));
        };
    }

    /// A standby is promoted, the application writes again, and the other standby streams from it.
    static Step standbysFollow() {
        return cluster -> {
            promoted(Hosts.STANDBYS).accept(cluster);
            Await.untilTrue(
                    "streaming to the other standby",
                    STEP,
                    () ->
                            cluster.streaming().stream()
                                    .anyMatch(cluster.ids(Hosts.STANDBYS)::contains));
        };
    }

    /// The nodes notice the failure, but promote no server.
    static Step noPrimary() {
        return cluster -> {
            Await.untilTrue(
                    "a reaction to the failure",
                    STEP,
                    () ->
                            cluster.running().stream()
                                    .flatMap(id -> cluster.status(id).stream())
                                    .anyMatch(status ->
                                            hasNoticed(status, cluster.id(Hosts.PRIMARY))));
            Await.during(
                    "the outage",
                    LASTING,
                    () ->
                            Optional.of(cluster.client().tryWrite())
                                    .filter(Command::succeeded)
                                    .map(_ -> "a write has succeeded"));
            assertThat(cluster.primaries())
                    .as("%s; none was expected", Safety.ONE_PRIMARY)
                    .isEmpty();
        };
    }

    private static boolean hasNoticed(Status status, int primary) {
        return status.noPrimary() != null || status.leaderId() != primary;
    }

    /// A standby is promoted, but the application gets an error that contains this regular expression.
    static Step clientsFail(String error) {
        return cluster -> {
            cluster.awaitPrimary();
            Await.until(
                    "the error '" + error + "'",
                    STEP,
                    () ->
                            Optional.of(cluster.client().tryWrite().errors())
                                    .filter(Pattern.compile(error).asPredicate().negate()));
        };
    }

    /// A standby is promoted, but the other one cannot stream from it, and logs this error.
    static Step noStandby(String error) {
        return cluster -> {
            cluster.awaitPrimary();
            cluster.client().write();
            Hosts standby =
                    cluster.primaries().equals(cluster.ids(Hosts.SUCCESSOR))
                            ? Hosts.OTHER_STANDBY
                            : Hosts.SUCCESSOR;
            cluster.await(standby, "tail -n 50 /var/log/postgresql/*.log | grep '" + error + "'");
            assertThat(cluster.streaming()).as("streaming standbys").isEmpty();
        };
    }
}
