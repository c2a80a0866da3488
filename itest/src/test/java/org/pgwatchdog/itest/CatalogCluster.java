package org.pgwatchdog.itest;

import static org.pgwatchdog.itest.InstalledCluster.HTTP_PORT;
import static org.pgwatchdog.itest.InstalledCluster.STEP;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.net.LocalHttp;
import org.pgwatchdog.itest.net.Netns;
import org.pgwatchdog.itest.net.Safety;
import org.pgwatchdog.itest.systemd.SystemdHost;
import org.pgwatchdog.tools.client.Status;

/// The README's cluster with an application, to which the rows of the [ChangeCatalog] are applied one after the other.
final class CatalogCluster implements AutoCloseable {
    /// Hosts by the roles that they had when the row began.
    enum Hosts {
        PRIMARY(0, 1),
        /// The standby that the prediction named as the successor.
        SUCCESSOR(1, 2),
        OTHER_STANDBY(2, 3),
        STANDBYS(1, 3),
        ALL(0, 3);

        private final int from;
        private final int to;

        Hosts(int from, int to) {
            this.from = from;
            this.to = to;
        }
    }

    private final InstalledCluster installed = InstalledCluster.withDisks(3);
    private final VerifyingClient client = new VerifyingClient(installed.network());
    private List<Integer> roles = installed.backends();

    /// Boots the hosts.
    CatalogCluster() throws IOException {}

    /// Creates the cluster and the application's database.
    void install() {
        installed.createAsInTheReadme();

        awaitHealth();
        sql("CREATE USER app PASSWORD 'secret'");
        sql("CREATE DATABASE app OWNER app");
        trustCertificates();
        client.createTable();
    }

    VerifyingClient client() {
        return client;
    }

    /// Has the application trust the current certificates of Pgpool-II.
    void trustCertificates() {
        running()
                .forEach(id ->
                        client.trust(id, installed.sh(id, "cat /etc/pgpool2/pgpool-server.crt")));
    }

    List<Integer> ids(Hosts hosts) {
        return roles.subList(hosts.from, hosts.to);
    }

    int id(Hosts host) {
        return ids(host).getFirst();
    }

    SystemdHost machine(Hosts host) {
        return installed.machine(id(host));
    }

    /// The hosts that have the virtual IP.
    Set<Integer> holders() {
        return installed.network().holders();
    }

    /// Runs a script as root on each of the hosts. It can use the definitions in `operator/changes.sh`, and must succeed.
    void sh(Hosts hosts, String script) {
        for (int id : ids(hosts)) {
            installed.sh(id, withDefinitions(id, script));
            // The change must survive the power failure that follows.
            installed.machine(id).sync();
        }
    }

    /// Repeats a script until it has succeeded on each of the hosts.
    void await(Hosts hosts, String script) {
        for (int id : ids(hosts)) {
            Await.untilSparingly(
                    script,
                    STEP,
                    () ->
                            Optional.of(
                                            installed
                                                    .machine(id)
                                                    .run(
                                                            STEP,
                                                            "sh",
                                                            "-ec",
                                                            withDefinitions(id, script)))
                                    .filter(result -> !result.succeeded())
                                    .map(result -> result.output() + result.errors()));
        }
    }

    private static String withDefinitions(int id, String script) {
        return "ID=" + id + "; . /checkout/itest/src/test/resources/operator/changes.sh\n" + script;
    }

    /// Runs a statement as the superuser on the server that is the primary now.
    void sql(String statement) {
        awaitPrimary();
        query(primaries().getFirst(), statement).orThrow();
    }

    /// The rows change no settings of `template1`. A fenced server does not answer, so the connection has a time limit.
    private Command query(int id, String statement) {
        return installed
                .machine(id)
                .runAs(
                        "postgres",
                        VerifyingClient.PSQL,
                        "-XAtq",
                        "dbname=template1 connect_timeout=10",
                        "-c",
                        statement);
    }

    /// The hosts whose servers say that they are not in recovery.
    List<Integer> primaries() {
        return serversWhere("NOT pg_is_in_recovery()");
    }

    /// The hosts whose servers stream from the primary.
    List<Integer> streaming() {
        List<String> names =
                primaries().stream()
                        .flatMap(id ->
                                query(
                                                id,
                                                "SELECT application_name FROM pg_stat_replication WHERE state = 'streaming'")
                                        .output()
                                        .lines())
                        .toList();
        return running().stream().filter(id -> names.contains("backend" + id)).toList();
    }

    private List<Integer> serversWhere(String condition) {
        return running().stream()
                .filter(id -> query(id, "SELECT " + condition).output().equals("t\n"))
                .toList();
    }

    void awaitPrimary() {
        Await.untilSparingly(
                "exactly one primary",
                STEP,
                () -> {
                    List<Integer> found = primaries();
                    return found.isEmpty()
                            ? Optional.of("no primary")
                            : Safety.severalPrimaries(found);
                });
    }

    void awaitStreaming() {
        Await.untilTrue("two streaming standbys", STEP, () -> streaming().size() == 2);
    }

    List<Integer> running() {
        return roles.stream().filter(installed::isRunning).toList();
    }

    void powerOff(Hosts hosts) {
        ids(hosts).forEach(installed::lose);
    }

    /// Gives the other hosts a permanent ARP entry for this one. If it is off, connections to it then hang instead of failing after
    /// three seconds, as they do in a cloud.
    void pinAddressOf(Hosts host) {
        Netns target = installed.network().host(id(host));
        String mac = target.ip("-brief", "link", "show", "eth0").split("\\s+", -1)[2];
        for (int id : roles) {
            if (id != id(host)) {
                installed
                        .network()
                        .host(id)
                        .ip("neigh", "replace", target.address(), "lladdr", mac, "dev", "eth0");
            }
        }
    }

    /// Boots those of the hosts that are off.
    void powerOn(Hosts hosts) {
        ids(hosts).stream().filter(id -> !installed.isRunning(id)).forEach(installed::powerOn);
    }

    private Optional<JsonObject> document(int id) {
        return LocalHttp.get(
                        installed.network().host(id), HTTP_PORT, "/status", Duration.ofSeconds(10))
                .map(text -> JsonParser.parseString(text).getAsJsonObject());
    }

    /// Empty if the node does not answer.
    Optional<Status> status(int id) {
        return document(id).map(Status::of);
    }

    private Optional<Prediction> prediction(int id) {
        return document(id)
                .map(json -> new Gson().fromJson(json.get("failover"), Prediction.class));
    }

    /// The first prediction of a running node that does not meet the condition.
    Optional<String> predictionOtherThan(Predicate<Prediction> expected) {
        for (int id : running()) {
            Optional<Prediction> found = prediction(id);
            if (found.map(expected.negate()::test).orElseGet(() -> !isStopped(id))) {
                return Optional.of("node " + id + ": " + found);
            }
        }
        return Optional.empty();
    }

    private boolean isStopped(int id) {
        return installed.machine(id).property("pgwatchdog", "ActiveState").equals("inactive");
    }

    /// Waits until the cluster is fully redundant and has no warnings, and assigns the [Hosts] anew. The virtual IP is moved to
    /// the primary's host, so that every row begins in the same situation.
    void awaitHealth() {
        Await.untilSparingly(
                "a healthy cluster",
                STEP,
                () ->
                        findRoles()
                                .or(this::moveVirtualIp)
                                .or(() ->
                                        predictionOtherThan(it ->
                                                it.is(Prediction.READY)
                                                        && it.synchronous()
                                                        && it.warnings().isEmpty())));
    }

    /// Waits only until a failover is possible and both standbys are in service, and assigns the [Hosts] anew.
    void awaitRedundancy() {
        Await.untilSparingly("a redundant cluster", STEP, this::findRoles);
    }

    private Optional<String> findRoles() {
        List<Integer> found =
                serversWhere(
                        "count(*) = 2 FROM pg_stat_replication WHERE state = 'streaming' AND sync_state = 'quorum'");
        if (found.size() != 1) {
            return Optional.of("no primary has two synchronous standbys");
        }
        int primary = found.getFirst();
        Status status = status(primary).orElse(null);
        if (status == null
                || status.failover() == null
                || !status.failover().ready()
                || !status.backends().stream().allMatch(Status.Backend::isAttached)) {
            return Optional.of(String.valueOf(status));
        }
        int successor = status.failover().successor();
        int other =
                roles.stream()
                        .filter(id -> id != primary && id != successor)
                        .findFirst()
                        .orElseThrow();
        roles = List.of(primary, successor, other);
        return Optional.empty();
    }

    private Optional<String> moveVirtualIp() {
        int primary = id(Hosts.PRIMARY);
        Set<Integer> holders = installed.network().holders();
        if (holders.size() != 1) {
            return Safety.severalHolders(holders)
                    .or(() -> Optional.of("no host has the virtual IP"));
        }
        if (holders.contains(primary)) {
            return Optional.empty();
        }
        Command move =
                installed
                        .machine(holders.iterator().next())
                        .run("pgwatchdog", "switchover", "--to", String.valueOf(primary));
        return Optional.of("the virtual IP was on another host: " + move);
    }

    /// Writes the status and the logs of the running hosts into a directory.
    void saveLogs(Path directory) throws IOException {
        Files.createDirectories(directory);
        String script =
                "exec 2>&1; pgwatchdog status; journalctl -o short-precise -n 500 -u pgwatchdog; journalctl -n 500; tail -n 300 /var/log/postgresql/*.log";
        for (int id : running()) {
            Files.writeString(
                    directory.resolve("pg" + (id + 1) + ".log"),
                    installed.machine(id).run("sh", "-c", script).output());
        }
    }

    @Override
    public void close() {
        try (installed) {
            client.close();
        }
    }
}
