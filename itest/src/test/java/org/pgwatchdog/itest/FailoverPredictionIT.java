package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalTime;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.pgwatchdog.itest.CatalogCluster.Hosts;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.FailureLogs;
import org.pgwatchdog.itest.net.Safety;

/// Applies each row of the [ChangeCatalog] to a healthy cluster, reads the prediction on all nodes, fails the primary, and checks
/// that the outcome is the predicted one. The rows share a cluster, which is replaced if one of them fails.
///
/// Most rows run only at night. The property `itest.changes` is a regular expression that selects rows by their names.
@RequiresSystemd
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@RunsDatabases
class FailoverPredictionIT {
    private CatalogCluster cluster;

    static Stream<Change> changes() {
        String selection = System.getProperty("itest.changes");
        if (selection == null) {
            return ChangeCatalog.rows()
                    .filter(change -> change.isInCi || TestEnvironment.isNight());
        }
        return ChangeCatalog.rows().filter(change -> change.name.matches(selection));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("changes")
    void outcomeIsThePredictedOne(Change change) throws IOException {
        boolean isNew = cluster == null;
        if (isNew) {
            cluster = new CatalogCluster();
        }
        try {
            if (isNew) {
                cluster.install();
            }
            predict(change);
            failOver(change);
            restore(change);
        } catch (AssertionError | RuntimeException e) {
            log(change, "failed: " + e.getMessage());
            Path logs =
                    FailureLogs.DIRECTORY.resolve(
                            "FailoverPredictionIT-"
                                    + change
                                    + "-"
                                    + Instant.now().getEpochSecond());
            try {
                cluster.saveLogs(logs);
            } finally {
                removeCluster();
            }
            throw new AssertionError(change + " (logs in " + logs + "): " + e.getMessage(), e);
        }
    }

    private void predict(Change change) {
        log(change, "change");
        cluster.client().write();
        run(change.steps);
        cluster.client().write();
        Await.untilSparingly(
                "the prediction '" + change.verdict + "' with '" + change.reason + "'",
                InstalledCluster.STEP,
                () -> cluster.predictionOtherThan(change::isPredictedBy));
    }

    private void failOver(Change change) {
        log(change, "failure");
        cluster.client().write();
        run(change.failure);
        run(change.outcome);
        log(change, "remedy");
        run(change.remedy);
        cluster.client().write();
        List<String> missing = cluster.client().takeMissingRows();
        if (change.lossless) {
            assertThat(missing).as(Safety.ROWS + " in the failover").isEmpty();
        }
    }

    private void restore(Change change) {
        log(change, "restore");
        cluster.powerOn(Hosts.ALL);
        run(change.undo);
        cluster.awaitHealth();
        assertThat(cluster.client().takeMissingRows())
                .as(Safety.ROWS + " after the failover")
                .isEmpty();
    }

    private void run(List<Change.Step> steps) {
        steps.forEach(step -> step.accept(cluster));
    }

    private static void log(Change change, String phase) {
        System.out.printf("itest: %tT %s: %s%n", LocalTime.now(), change, phase);
    }

    @AfterAll
    void removeCluster() {
        try (CatalogCluster _ = cluster) {
            cluster = null;
        }
    }
}
