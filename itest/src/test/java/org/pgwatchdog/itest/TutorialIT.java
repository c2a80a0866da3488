package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.pgwatchdog.itest.net.Safety;
import org.pgwatchdog.itest.systemd.ManualPage;

/// Types the commands of docs/tutorial.md on three hosts with systemd.
@Tag("night")
@RequiresSystemd
@ResourceLock(PackageIT.BUILD_LOCK)
final class TutorialIT {
    private static final String PAGE = "tutorial.md";
    private static final String READY = "no acknowledged commit would be lost.";

    private final ManualPage page = new ManualPage(PAGE);

    @Test
    void theTutorialEndsWithBothRowsAfterAFailover() throws IOException {
        try (InstalledCluster cluster = new InstalledCluster(3)) {
            createCluster(cluster);

            cluster.type(0, PAGE, "create a user and a database:");
            String environment = page.linesAfter("create a table and insert a").getFirst();
            cluster.type(2, PAGE, "create a table and insert a");

            cluster.type(0, PAGE, "simulate a crash of PostgreSQL:");
            cluster.awaitSuccessorOf(0);
            awaitReady(cluster, cluster.primary());
            String queries = page.blockAfter("and read the table:");
            assertThat(cluster.type(2, environment + "\n" + queries))
                    .as(Safety.ROWS)
                    .contains("before the failover", "after the failover");

            assertThat(cluster.type(1, PAGE, "loses no data, but it terminates all sessions."))
                    .contains(page.codeAfter("The reply begins with"));
            cluster.awaitCluster(0);
        }
    }

    private void createCluster(InstalledCluster cluster) {
        for (int id : cluster.backends()) {
            // The hosts have PostgreSQL and Pgpool-II already, and cannot reach a repository.
            cluster.createDatabase(id);
            cluster.type(id, page.linesAfter("Then install the packages").getLast());
            cluster.type(id, PAGE, "To see the changes without making them");
        }
        cluster.backends().forEach(id -> cluster.type(id, PAGE, "## 3. Start the cluster"));
        awaitReady(cluster, 0);
        cluster.type(0, PAGE, "Then run the preflight check");
    }

    private static void awaitReady(InstalledCluster cluster, int primary) {
        cluster.awaitCluster(primary);
        cluster.awaitStatus(status -> status.contains(READY));
        assertThat(cluster.type(0, PAGE, "## 4. Check the cluster")).contains("QUORUM EXIST");
    }
}
