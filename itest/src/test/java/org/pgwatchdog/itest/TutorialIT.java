package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.itest.net.Browser;
import org.pgwatchdog.itest.net.FailureLogs;
import org.pgwatchdog.itest.net.Safety;
import org.pgwatchdog.itest.systemd.DebianRelease;
import org.pgwatchdog.itest.systemd.ManualPage;

/// Types the commands of docs/start/tutorial.md on three hosts with systemd, and then opens the status page in a browser.
@RequiresSystemd
@RunsDatabases
@Tag("night")
final class TutorialIT {
    private static final String PAGE = "start/tutorial.md";
    private static final String READY = "no acknowledged commit would be lost.";

    private final ManualPage page = new ManualPage(PAGE);

    @Test
    void theTutorialEndsWithBothRowsAfterAFailover() throws IOException {
        follow(new InstalledCluster(3));
    }

    @Test
    void theTutorialAlsoWorksOnTheNewestDebian() throws IOException {
        follow(InstalledCluster.of(DebianRelease.TRIXIE, 3));
    }

    private void follow(InstalledCluster cluster) throws IOException {
        try (cluster) {
            createCluster(cluster);

            cluster.type(0, PAGE, "create a user and a database:");
            String environment = page.linesAfter("create a table and insert a").getFirst();
            cluster.type(2, PAGE, "create a table and insert a");
            assertThat(cluster.type(2, environment + "\npsql -XAt -c 'SHOW POOL_NODES'"))
                    .as(
                            "the columns status and pg_status, as docs/connect/clients.md describes them")
                    .containsPattern("\\|pg2\\|5432\\|down\\|unknown\\|");

            cluster.type(
                    0,
                    page.blockAfter("simulate a crash of PostgreSQL:")
                            .replace("@15-", "@" + cluster.version(0) + "-"));
            cluster.awaitSuccessorOf(0);
            int successor = cluster.primary();
            awaitReady(cluster, successor);
            String queries = page.blockAfter("and read the table:");
            assertThat(cluster.type(2, environment + "\n" + queries))
                    .as(Safety.ROWS)
                    .contains("before the failover", "after the failover");

            assertThat(cluster.type(1, PAGE, "loses no data, but it terminates all sessions."))
                    .contains(page.codeAfter("The reply begins with"));
            cluster.awaitCluster(0);
            assertThatThePageListsBothChanges(cluster, successor);
        }
    }

    /// The page is that of the former primary's host, which has to learn of the failover from the other nodes.
    private static void assertThatThePageListsBothChanges(InstalledCluster cluster, int successor)
            throws IOException {
        try (Browser browser = Browser.on(cluster.network().host(0))) {
            browser.open("http://127.0.0.1:9900/");
            browser.awaitText("#primaries tbody tr", "switchover");
            browser.saveScreenshot(
                    FailureLogs.DIRECTORY.resolve("status-page-" + cluster.version(0) + ".png"));

            String first = Pattern.quote(InstalledCluster.label(0));
            String other = Pattern.quote(InstalledCluster.label(successor));
            String row = ".*\\d\\d:\\d\\d.*\t%s\tBackend %s\tBackend %s\tnone";
            assertThat(browser.textOf("#primaries tbody").lines())
                    .satisfiesExactly(
                            newest ->
                                    assertThat(newest)
                                            .matches(row.formatted("switchover", other, first)),
                            oldest ->
                                    assertThat(oldest)
                                            .matches(row.formatted("failover", first, other)));
            browser.awaitText("#day .figures", "without a writable primary");
            assertThat(browser.textOf("#sites .primary").lines()).contains("pg1", "running");
            assertThat(
                            browser.textOf("#sites .hosts")
                                    .lines()
                                    .filter(line -> line.matches("pg[0-9]")))
                    .containsExactly("pg1", "pg2", "pg3");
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
        assertThat(cluster.type(2, PAGE, "with one row for each host:"))
                .containsPattern("\npg1 +primary +\\S+ +running +1 +- +- +-\n")
                .containsPattern("\npg3 +standby +\\S+ +streaming +1 +\\d+ k?B +yes +-\n")
                .containsOnlyOnce(cluster.network().vip())
                .contains("Clients: served. Failover: ready");
        cluster.type(0, PAGE, "Then run the preflight check");
    }

    private static void awaitReady(InstalledCluster cluster, int primary) {
        cluster.awaitCluster(primary);
        cluster.awaitStatus(status -> status.contains(READY));
        assertThat(cluster.type(0, PAGE, "## 4. Check the cluster")).contains("QUORUM EXIST");
    }
}
