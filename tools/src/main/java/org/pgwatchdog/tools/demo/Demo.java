package org.pgwatchdog.tools.demo;

import java.io.IOException;
import java.io.PrintStream;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Demonstrates a takeover and a failover: starts a cluster and a client that inserts rows, kills the leader and then the
/// primary with `kill -9` ([LeaderAct], [PrimaryAct]), and counts the rows. It also says which parts are real.
public final class Demo {
    private static final Duration END_LIMIT = Duration.ofSeconds(25);

    /// The exit code that a shell reports for a program ended by SIGINT.
    private static final int INTERRUPTED = 130;

    private final PrintStream out;
    private final boolean stay;
    private final List<String> java;
    private final DemoVariant variant;

    /// @param stay whether to leave the cluster running afterwards
    /// @param java the command that runs this program, without arguments
    public Demo(PrintStream out, boolean stay, List<String> java, DemoVariant variant) {
        this.out = out;
        this.stay = stay;
        this.java = java;
        this.variant = variant;
    }

    /// Runs the demonstration and returns the exit code. An interruption (Ctrl-C) also removes everything.
    ///
    /// @throws IOException naming the failed step, with the last log lines of the nodes
    public int run() throws IOException, InterruptedException {
        Thread demonstration = Thread.currentThread();
        CountDownLatch over = new CountDownLatch(1);
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() -> {
                            demonstration.interrupt();
                            awaitEnd(over);
                        }));
        try {
            introduce();
            showAll();
            out.println(
                    "\nDone; all processes of the demo were stopped and its files were removed.");
            return 0;
        } catch (InterruptedException _) {
            out.println(
                    "\nInterrupted; all processes of the demo were stopped and its files were removed.");
            return INTERRUPTED;
        } finally {
            over.countDown();
        }
    }

    private void introduce() {
        out.println(
                """
                pgwatchdog demo: a client keeps inserting rows while the leader and then the primary are killed.

                  The cluster has three nodes, each with pgwatchdog, Pgpool-II and PostgreSQL. Clients connect to
                  one address, the virtual IP, which leads to the Pgpool-II on the leader node. One PostgreSQL
                  server is the primary and accepts writes; the other two are standbys that replicate it. If the
                  leader fails, pgwatchdog moves the virtual IP. If the primary fails, it promotes a standby.
                """);
        out.println(
                "  Real:      three PostgreSQL servers, three pgwatchdog processes, kill -9, the client.");
        String label = "  Simulated: ";
        for (String line : variant.standsIn()) {
            out.println(label + line);
            label = " ".repeat(label.length());
        }
    }

    private void showAll() throws IOException, InterruptedException {
        DemoStage.step(out, "starting PostgreSQL");
        OrdinaryUser user = OrdinaryUser.find();
        try (DemoDirectory directory = DemoDirectory.create(user);
                DemoPostgres postgres = startPostgres(user, directory);
                DemoCluster cluster = new DemoCluster(directory.path(), postgres, java, variant)) {
            DemoStage stage = new DemoStage(out, cluster);
            stage.step("starting three nodes, which elect a leader");
            cluster.start();
            DemoNode leader =
                    stage.awaitLeader(
                            DemoCluster.NODES, DemoStage.FORM_LIMIT, "the cluster did not form");
            out.println(
                    "  node "
                            + leader.id()
                            + " is the leader and has the virtual IP; the other nodes are ready to take over");
            try (Prober prober = new Prober(cluster.vip().port())) {
                DemoNode last = show(stage, leader, prober);
                if (stay) {
                    invite(cluster, last);
                    Thread.sleep(Duration.ofDays(365));
                }
            }
        }
    }

    private DemoPostgres startPostgres(OrdinaryUser user, DemoDirectory directory)
            throws IOException, InterruptedException {
        try (var _ = new ProgressLines(out, "PostgreSQL is not ready yet")) {
            return DemoPostgres.start(user, directory.path(), line -> out.println("  " + line));
        }
    }

    /// Returns the node that leads in the end.
    private DemoNode show(DemoStage stage, DemoNode leader, Prober prober)
            throws IOException, InterruptedException {
        stage.step(
                "a client inserts rows through the virtual IP; each commit waits for one standby");
        int _ = stage.awaitDatabases(leader);
        stage.until(DemoStage.FORM_LIMIT, "the client got no answer", () -> prober.answers() > 100);
        out.println("  " + prober.answers() + " rows, " + prober.failures() + " failures");

        LeaderAct first = new LeaderAct(stage, prober);
        String takeover = first.kill(leader);
        DemoNode afterwards = first.repair(leader);
        String failover = new PrimaryAct(stage, prober).kill(afterwards);

        stage.step("summary");
        out.println(takeover);
        out.println(failover);
        countRows(prober);
        return afterwards;
    }

    private void countRows(Prober prober) throws IOException {
        Prober.Count count;
        try {
            count = prober.count();
        } catch (SQLException e) {
            throw new IOException("the rows could not be read: " + e.getMessage(), e);
        }
        if (count.missing() > 0) {
            throw new IOException(
                    count.missing()
                            + " of "
                            + count.acknowledged()
                            + " acknowledged rows are missing");
        }
        out.println(
                "  The client received confirmation of "
                        + count.acknowledged()
                        + " committed rows; none of them is missing.");
    }

    private void invite(DemoCluster cluster, DemoNode leader) {
        String node = " -f " + leader.config() + " --node-id " + leader.id();
        out.println("\nThe cluster stays up until Ctrl-C. Try:");
        out.println("  psql -h 127.0.0.1 -p " + cluster.vip().port() + " -U postgres postgres");
        out.println("  ./pgwatchdog status" + node);
        out.println("  ./pgwatchdog switchover" + node);
        out.println("  ./pgwatchdog database switchover" + node);
        out.println("  ./pgwatchdog explain" + node);
        out.println("  http://127.0.0.1:" + cluster.httpPort(0) + "/");
        cluster.vip().invitation().forEach(line -> out.println("  " + line));
    }

    private static void awaitEnd(CountDownLatch over) {
        try {
            if (!over.await(END_LIMIT.toSeconds(), TimeUnit.SECONDS)) {
                System.err.println("pgwatchdog demo: not everything could be stopped in time");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
