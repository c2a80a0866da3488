package org.pgwatchdog.itest;

import com.google.gson.JsonParser;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.net.LocalHttp;
import org.pgwatchdog.itest.net.Safety;
import org.pgwatchdog.itest.net.TestHosts;
import org.pgwatchdog.itest.systemd.OperatorHosts;

/// Three hosts with PostgreSQL and Pgpool-II, each of which runs either the built-in watchdog or pgwatchdog.
final class MigratingCluster {
    /// `wd_heartbeat_deadtime`, as the script sets it. It is shorter than the time before a built-in watchdog sends heartbeats.
    static final Duration DEADTIME = Duration.ofSeconds(4);

    private static final String FIRST_DAY = "first-day.sh";
    private static final String SCRIPT = "/checkout/itest/src/test/resources/operator/migration.sh";
    private static final Duration PATIENCE = Duration.ofSeconds(120);

    /// The backend that is detached and attached. It is never the primary.
    private static final int STANDBY = 2;

    private final OperatorHosts hosts;
    private final MigrationLogs logs;
    private final Set<Integer> migrated = new TreeSet<>();

    /// Starts the cluster with built-in watchdogs.
    ///
    /// @param release the directory of another release of Pgpool-II; empty for the distribution's
    MigratingCluster(OperatorHosts hosts, String release) {
        this.hosts = hosts;
        hosts.typeOnAll(FIRST_DAY, "database");
        for (int host = 0; host < OperatorHosts.COUNT; host++) {
            hosts.shell(host, SCRIPT + " prepare " + release);
            hosts.type(FIRST_DAY, "configure", host);
            hosts.shell(host, SCRIPT + " start " + DEADTIME.toSeconds());
        }
        awaitAllNodes();
        this.logs = new MigrationLogs(hosts.machines());
    }

    TestHosts network() {
        return hosts.network();
    }

    MigrationLogs logs() {
        return logs;
    }

    /// Types the commands that replace the built-in watchdog, in the directory of the package.
    void migrate(int host, String commands) {
        hosts.shell(host, "cd /checkout/itest/target/packages\n" + commands);
        migrated.add(host);
    }

    /// Types the commands that bring the built-in watchdog back.
    void restore(int host, String commands) {
        migrated.remove(host);
        hosts.shell(host, commands);
    }

    void typeOnAll(String commands) {
        IntStream.range(0, OperatorHosts.COUNT).forEach(host -> hosts.shell(host, commands));
    }

    /// The host that has the virtual IP.
    int leader() {
        Set<Integer> holders = new TreeSet<>();
        await(
                "one holder of the virtual IP",
                () -> {
                    holders.clear();
                    holders.addAll(network().holders());
                    return holders.isEmpty()
                            ? Optional.of("no host has it")
                            : Safety.severalHolders(holders);
                });
        return holders.iterator().next();
    }

    /// Waits until every Pgpool-II serves clients, every built-in watchdog has joined, and every pgwatchdog node sees one leader and
    /// two standby nodes.
    void awaitAllNodes() {
        awaitStandby(true);
        for (int host = 0; host < OperatorHosts.COUNT; host++) {
            int asked = host;
            await(
                    "the watchdog of host " + host,
                    () ->
                            migrated.contains(asked)
                                    ? missingNodes(asked)
                                    : MigrationLogs.unfinishedJoin(hosts.machine(asked)));
        }
        leader();
    }

    private Optional<String> missingNodes(int host) {
        Optional<String> status =
                LocalHttp.get(
                        network().host(host),
                        InstalledCluster.HTTP_PORT,
                        "/status",
                        Duration.ofSeconds(10));
        if (status.isEmpty()) {
            return Optional.of("the node does not answer");
        }
        List<String> states =
                JsonParser.parseString(status.get())
                        .getAsJsonObject()
                        .getAsJsonArray("nodes")
                        .asList()
                        .stream()
                        .map(node -> node.getAsJsonObject().get("state").getAsString())
                        .sorted()
                        .toList();
        return states.equals(List.of("LEADER", "STANDBY", "STANDBY")) ? Optional.empty() : status;
    }

    /// Detaches a standby through the Pgpool-II of one host, and waits until all have done so.
    void detachStandby(int host) {
        change(host, "pcp_detach_node", false);
    }

    void attachStandby(int host) {
        change(host, "pcp_attach_node", true);
    }

    /// An accepted request is repeated only in a cluster without pgwatchdog. With the short deadtime, built-in watchdogs can declare a
    /// returning one lost before its first heartbeat, and they drop requests until it has joined again.
    private void change(int host, String program, boolean attached) {
        String request = SCRIPT + " pcp " + program + " " + STANDBY;
        // Pgpool-II restarts its PCP process after the previous change, and then closes the
        // connection.
        await(
                program,
                () ->
                        Optional.of(hosts.machine(host).type(PATIENCE, request))
                                .filter(MigratingCluster::wasDisconnected)
                                .map(Command::output));
        if (migrated.isEmpty()) {
            await(
                    "the effect of " + program,
                    () -> {
                        Await.elapse(Duration.ofSeconds(2));
                        Optional<String> problem = otherStatus(host, attached);
                        problem.ifPresent(_ -> hosts.shell(host, request + " || true"));
                        return problem;
                    });
        }
        awaitStandby(attached);
    }

    private static boolean wasDisconnected(Command request) {
        if (request.output().contains("unable to read data from socket")) {
            return true;
        }
        request.orThrow();
        return false;
    }

    private void awaitStandby(boolean attached) {
        for (int host = 0; host < OperatorHosts.COUNT; host++) {
            int asked = host;
            await(
                    "the backends [true, true, " + attached + "] on host " + host,
                    () -> otherStatus(asked, attached));
        }
    }

    /// What the Pgpool-II of a host shows, unless that is the expected status.
    private Optional<String> otherStatus(int host, boolean attached) {
        Command nodes = psql(network().host(host).address(), 9999, "SHOW POOL_NODES");
        // Up to 3.5, the status is a number.
        List<Boolean> found =
                nodes.output()
                        .lines()
                        .map(line -> line.split("\\|", -1)[3])
                        .map(status -> status.matches("up|waiting|1|2"))
                        .toList();
        return found.equals(List.of(true, true, attached))
                ? Optional.empty()
                : Optional.of(nodes.toString());
    }

    /// Runs a statement on the primary, and not through Pgpool-II.
    String sql(String statement) {
        return psql(network().host(0).address(), 5432, statement).orThrow().output();
    }

    /// What the Pgpool-II of a host answers to a query, unless that is the expected result.
    Optional<String> otherResult(int host, String query, String expected) {
        Command answer = psql(network().host(host).address(), 9999, query);
        return Optional.of((answer.output() + answer.errors()).strip())
                .filter(result -> !result.equals(expected));
    }

    private Command psql(String address, int port, String statement) {
        String login = "host=%s port=%d user=postgres connect_timeout=20".formatted(address, port);
        return network()
                .client()
                .run(Command.PATIENCE, VerifyingClient.PSQL, "-XAtw", login, "-c", statement);
    }

    void await(String what, Supplier<Optional<String>> problem) {
        Await.until(what, PATIENCE, problem);
    }
}
