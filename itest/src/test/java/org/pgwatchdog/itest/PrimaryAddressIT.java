package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.net.LocalHttp;
import org.pgwatchdog.itest.net.Netns;
import org.pgwatchdog.itest.net.Safety;
import org.pgwatchdog.itest.systemd.ManualPage;

/// `docs/connect/primary-address.md`: the address is added to the README's cluster, and follows its primary through each kind of
/// change. The drivers of `docs/connect/clients.md` are tried at both addresses, before and after a failover.
@RequiresSystemd
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(Steps.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@RunsDatabases
class PrimaryAddressIT {
    private static final String PAGE = "connect/primary-address.md";
    private static final String ADDRESS = "10.77.0.99";

    /// Generous for a busy machine. Without a reset, the client would wait for hours.
    private static final Duration PROMPTLY = Duration.ofSeconds(20);

    /// The features that fail through Pgpool-II 4.3.5, each with its error.
    private static final Map<String, String> LIMITS_OF_POOL =
            Map.of(
                    "psycopg_server_cursor", "unable to get the bind message",
                    "libpq_channel_binding", "channel binding required but not supported",
                    "libpq_without_tls", "pool_passwd",
                    "libpq_client_address", ": f$");

    private InstalledCluster cluster;
    private PrimaryAddressWatch watch;

    @BeforeAll
    void createCluster() throws IOException {
        cluster = new InstalledCluster(3);
        cluster.restoreAsInTheReadme();
        cluster.sql(0, RowWriter.SCHEMA);
        watch = new PrimaryAddressWatch(cluster.network(), ADDRESS);
        cluster.sql(0, "ALTER USER postgres PASSWORD 'secret'");
        String commands = new ManualPage(PAGE).blockAfter("Then run these commands on each host");
        for (int id : cluster.backends()) {
            assertThat(cluster.type(id, commands.replace("192.0.2.9", ADDRESS)))
                    .contains("next: systemctl restart pgwatchdog");
        }
        cluster.awaitCluster(cluster.primary());
    }

    @AfterEach
    void addressWasNeverOnTwoHosts() {
        assertThat(watch.violations()).as(Safety.ONE_PRIMARY_ADDRESS).isEmpty();
    }

    @AfterAll
    void removeCluster() {
        if (watch != null) {
            watch.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    @Order(1)
    void addressLeadsToThePrimaryAndIsShown() {
        int primary = cluster.primary();
        int standby = othersThan(primary).getFirst();

        awaitAddressAt(primary);

        assertThat(cluster.sh(standby, "pgwatchdog status"))
                .contains("address " + ADDRESS + "  on node " + primary);
        assertThat(metrics(primary)).contains("pgwatchdog_primary_address_held 1\n");
        assertThat(metrics(standby)).contains("pgwatchdog_primary_address_held 0\n");
        assertThat(cluster.doctor(standby))
                .containsPattern("(?i)primary-address +ok +" + ADDRESS + " is on node " + primary)
                .containsPattern("\naccess-rules +ok");
        assertThatDriversWorkAtBothAddresses();
    }

    @Tag("night")
    @Test
    @Order(2)
    void newLeaderMaintenanceModeAndRestartEndNoSession() throws SQLException {
        int primary = cluster.primary();
        awaitAddressAt(primary);
        try (Connection session = connect(ADDRESS, 5432)) {
            String server = DirectClients.who(session);
            int first = leader();
            int next =
                    othersThan(primary).stream()
                            .filter(id -> id != first)
                            .findFirst()
                            .orElseThrow();
            cluster.type(first, "pgwatchdog switchover --to " + next);
            assertThat(DirectClients.who(session)).isEqualTo(server);

            cluster.type(0, "pgwatchdog maintenance on");
            Await.during(
                    "the address in maintenance mode",
                    Duration.ofSeconds(4),
                    () -> problemUnless(watch.holders(), List.of(primary)));
            cluster.type(0, "pgwatchdog maintenance off");
            assertThat(DirectClients.who(session)).isEqualTo(server);

            cluster.type(primary, "systemctl restart pgwatchdog");
            assertThat(DirectClients.who(session)).isEqualTo(server);

            int lost = leader();
            cluster.network().isolate(lost);
            cluster.await(
                    "another leader",
                    () ->
                            Optional.of("none yet")
                                    .filter(_ ->
                                            othersThan(lost).stream()
                                                    .noneMatch(
                                                            cluster.network().holders()
                                                                    ::contains)));
            assertThat(DirectClients.who(session)).isEqualTo(server);
            cluster.network().heal();
        }
        cluster.awaitCluster(primary);
    }

    @Test
    @Order(3)
    void addressFollowsASwitchover() {
        int old = cluster.primary();
        CompletableFuture<String> waiting = waitingClient(ADDRESS, 5432);

        cluster.type(old, "pgwatchdog database switchover");

        awaitAddressAtSuccessorOf(old);
        assertThat(waiting).succeedsWithin(PROMPTLY);
        assertThat(cluster.sh(old, "pgwatchdog explain --primary"))
                .contains("PRIMARY_IP_RELEASED", "PRIMARY_IP_ASSIGNED");
        cluster.awaitCluster(cluster.primary());
    }

    @Test
    @Order(4)
    void clientsOfASeparatedHostGetAnErrorAtBothAddresses() {
        int old = cluster.primary();
        if (leader() != old) {
            cluster.type(leader(), "pgwatchdog switchover --to " + old);
        }
        CompletableFuture<String> direct = waitingClient(ADDRESS, 5432);
        CompletableFuture<String> pooled = waitingClient(cluster.network().vip(), 9999);
        observeWithout(old);

        Set<Netns> others =
                othersThan(old).stream().map(cluster.network()::host).collect(Collectors.toSet());
        long separated = Instant.now().getEpochSecond();
        cluster.network().cut(Set.of(cluster.network().host(old)), others);

        awaitAddressAtSuccessorOf(old);
        assertThat(cluster.sh(cluster.primary(), "journalctl -u pgwatchdog --since @" + separated))
                .as("the wait overlaps with the failover, so it is too short to be reported")
                .contains(ADDRESS + " is assigned")
                .doesNotContain("node " + old + " does not answer, and its host may keep");
        assertThat(direct).succeedsWithin(PROMPTLY);
        assertThat(pooled).succeedsWithin(PROMPTLY);
        Await.until(
                "the end of the sessions on the separated host",
                PROMPTLY,
                () ->
                        problemUnless(
                                cluster.sh(
                                        old,
                                        "ss -Htn state established '( src %s or src %s )'"
                                                .formatted(ADDRESS, cluster.network().vip())),
                                ""));
        cluster.network().heal();
        cluster.awaitCluster(cluster.primary());
        awaitServerAt(cluster.network().vip(), 9999, cluster.primary());
        assertThatDriversWorkAtBothAddresses();
    }

    @Tag("night")
    @Test
    @Order(5)
    void failoverNeedsNoPgpoolAndNoHelpFromAFrozenDaemon() {
        int old = cluster.primary();
        cluster.backends().forEach(id -> cluster.sh(id, "systemctl stop pgpool2"));
        cluster.await("no virtual IP", () -> problemUnless(cluster.network().holders(), Set.of()));
        awaitAddressAt(old);
        cluster.awaitStatus(status -> status.contains("Failover: ready"));
        observeWithout(old);

        // The watchdog of systemd kills the daemon some seconds later.
        cluster.machine(old).expectDaemonExit();
        Optional<Long> daemon = cluster.machine(old).mainPid("pgwatchdog");
        signalDaemon(old, "STOP");
        Await.untilTrue("the removal", PROMPTLY, () -> watch.holders().isEmpty());
        assertThat(cluster.machine(old).mainPid("pgwatchdog"))
                .as("the frozen daemon")
                .isEqualTo(daemon);
        cluster.sh(old, "kill -KILL $(head -n 1 /var/lib/postgresql/*/main/postmaster.pid)");

        awaitAddressAtSuccessorOf(old);
        assertThat(cluster.network().holders()).isEmpty();
        cluster.awaitCluster(cluster.primary());
        cluster.sh(old, "systemctl start pgpool2");
        cluster.await(
                "the virtual IP beside Pgpool-II",
                () -> problemUnless(cluster.network().holders(), Set.of(old)));
        awaitServerAt(cluster.network().vip(), 9999, cluster.primary());
    }

    @Tag("night")
    @Test
    @Order(6)
    void joiningHostTakesTheAddressOver() {
        int standby = othersThan(cluster.primary()).getFirst();
        String file = "/etc/pgwatchdog/pgwatchdog.conf";
        cluster.sh(standby, "cp %1$s /tmp/kept; sed -i /^primary_ip/d %1$s".formatted(file));

        String plan = cluster.type(standby, "pgwatchdog setup --join --dry-run");

        cluster.sh(standby, "cp /tmp/kept " + file);
        assertThat(plan).contains("primary_ip = '" + ADDRESS + "'");
    }

    @Tag("night")
    @Test
    @Order(7)
    void addressOfAKilledDaemonIsRemovedAndReturns() {
        int primary = cluster.primary();
        awaitAddressAt(primary);
        cluster.machine(primary).expectDaemonExit();

        signalDaemon(primary, "KILL");

        Await.untilTrue("the removal", PROMPTLY, () -> !watch.holders().contains(primary));
        awaitAddressAt(soleHolder("the primary address", watch::holders));
    }

    @Test
    @Order(8)
    void virtualIpLeavesAHostThatThePrimaryRefuses() {
        cluster.backends().forEach(id -> cluster.sh(id, "systemctl start pgpool2"));
        int primary = cluster.primary();
        cluster.awaitCluster(primary);
        int refused = othersThan(primary).getFirst();
        String move = "pgwatchdog switchover --to " + refused + " 2>&1 || true";
        cluster.await(
                "the leader",
                () -> Optional.of(cluster.sh(leader(), move)).filter(_ -> leader() != refused));

        editRules(
                primary,
                "1i host all all " + cluster.network().host(refused).address() + "/32 reject");

        cluster.awaitStatus(status -> status.contains("NOT SERVED: the primary refuses"));
        cluster.await("another leader", () -> problemUnless(leader() != refused, true));
        awaitServerAt(cluster.network().vip(), 9999, primary);
        cluster.await(
                "the refusal of a move back",
                () ->
                        Optional.of(cluster.sh(leader(), move))
                                .filter(text ->
                                        !text.contains("not fit to lead: the primary refuses")));
        var nodes =
                JsonParser.parseString(cluster.sh(primary, "pgwatchdog status --json"))
                        .getAsJsonObject()
                        .getAsJsonArray("nodes");
        assertThat(nodes)
                .map(JsonElement::getAsJsonObject)
                .filteredOn(node -> node.get("id").getAsInt() == refused)
                .map(node -> node.get("priority").getAsInt())
                .containsExactly(0);
        editRules(primary, "1d");
    }

    @Test
    @Order(9)
    void primaryLeavesAHostThatHasLostTheInterfaceOfItsAddress() {
        int old = cluster.primary();
        observeWithout(old);
        cluster.sh(
                old,
                """
                systemctl stop pgpool2
                ip link add spare up type veth peer name spare-peer
                ip link set spare-peer up
                echo "vip_interface = 'spare'" >>/etc/pgwatchdog/pgwatchdog.conf
                """);
        cluster.await("another leader", () -> problemUnless(leader() != old, true));
        cluster.type(0, "pgwatchdog maintenance on");
        cluster.type(old, "systemctl restart pgwatchdog");
        cluster.awaitStatus(status -> status.contains(ADDRESS + "  on node " + old));

        cluster.sh(old, "ip link delete spare");

        cluster.awaitStatus(status ->
                status.contains(
                        "clients NOT SERVED: node " + InstalledCluster.label(old) + " lacks"));
        assertThat(metrics(leader())).contains("pgwatchdog_primary_address_outage 1\n");
        cluster.type(0, "pgwatchdog maintenance off");
        awaitAddressAtSuccessorOf(old);
        assertThat(cluster.sh(old, "pgwatchdog events"))
                .contains("automatic switchover to backend");
    }

    private void editRules(int id, String edit) {
        cluster.sh(id, "sed -i '" + edit + "' /etc/postgresql/*/main/pg_hba.conf");
        cluster.sql(id, "SELECT pg_reload_conf()");
    }

    /// The table of `docs/connect/clients.md`. Both addresses are tried at the same time.
    private void assertThatDriversWorkAtBothAddresses() {
        Drivers direct = drivers(ADDRESS, 5432, "/etc/pgwatchdog/postgresql-server.crt");
        Drivers pooled = drivers(cluster.network().vip(), 9999, "/etc/pgpool2/pgpool-server.crt");
        var atAddress = CompletableFuture.supplyAsync(direct::results, Thread.ofPlatform()::start);
        Map<String, String> throughPool = pooled.results();

        assertThat(atAddress.join())
                .containsOnlyKeys(throughPool.keySet())
                .allSatisfy(
                        (feature, result) -> assertThat(result).as(feature).isEqualTo(Drivers.OK));
        assertThat(throughPool)
                .containsKeys(LIMITS_OF_POOL.keySet().toArray(String[]::new))
                .allSatisfy((feature, result) ->
                        assertThat(result)
                                .as(feature)
                                .containsPattern(LIMITS_OF_POOL.getOrDefault(feature, "^ok$")));
        assertThat(direct.psql("user=postgres", "true")).contains("pg_hba.conf rejects");
        assertThat(direct.psql("user=pgwatchdog", "true")).contains("pg_hba.conf rejects");
        assertThat(pooled.psql("user=postgres", "true")).contains("no pool_hba.conf entry");
    }

    private Drivers drivers(String address, int port, String certificate) {
        String roots =
                cluster.backends().stream()
                        .map(id -> cluster.sh(id, "cat " + certificate))
                        .collect(Collectors.joining());
        return new Drivers(cluster.network().client(), address, port, roots);
    }

    private void signalDaemon(int id, String signal) {
        cluster.sh(id, "systemctl kill --kill-who=main --signal=" + signal + " pgwatchdog");
    }

    private int leader() {
        return soleHolder("the virtual IP", () -> List.copyOf(cluster.network().holders()));
    }

    private int soleHolder(String address, Supplier<List<Integer>> holders) {
        var found = new AtomicReference<List<Integer>>(List.of());
        cluster.await(
                "one host with " + address,
                () -> problemUnless(found.updateAndGet(_ -> holders.get()).size(), 1));
        return found.get().getFirst();
    }

    private List<Integer> othersThan(int id) {
        return cluster.backends().stream().filter(other -> other != id).toList();
    }

    private void observeWithout(int id) {
        cluster.expect(cluster.backends(), othersThan(id).getFirst());
    }

    private String metrics(int id) {
        return LocalHttp.get(
                        cluster.network().host(id),
                        InstalledCluster.HTTP_PORT,
                        "/metrics",
                        PROMPTLY)
                .orElseThrow();
    }

    private static Optional<String> problemUnless(Object found, Object expected) {
        return found.equals(expected) ? Optional.empty() : Optional.of("found " + found);
    }

    private void awaitAddressAtSuccessorOf(int old) {
        cluster.awaitSuccessorOf(old);
        awaitAddressAt(cluster.primary());
    }

    private void awaitAddressAt(int id) {
        cluster.await(
                "the address on host " + id, () -> problemUnless(watch.holders(), List.of(id)));
        awaitServerAt(ADDRESS, 5432, id);
    }

    /// Waits until a client at this address reaches the server of that host, which must be out of recovery.
    private void awaitServerAt(String address, int port, int id) {
        cluster.await(
                "the primary at " + address,
                () -> {
                    Command asked =
                            cluster.network()
                                    .client()
                                    .run(
                                            Command.PATIENCE,
                                            VerifyingClient.PSQL,
                                            "-XAtw",
                                            "host=%s port=%d dbname=postgres user=app password=secret connect_timeout=3"
                                                    .formatted(address, port),
                                            "-c",
                                            DirectClients.WHO);
                    String server = port == 5432 ? address : cluster.network().host(id).address();
                    return problemUnless(
                            (asked.output() + asked.errors()).strip(), server + " false");
                });
    }

    private Connection connect(String address, int port) {
        String url = "jdbc:postgresql://%s:%d/postgres?socketTimeout=170".formatted(address, port);
        return cluster.network()
                .client()
                .call(Command.PATIENCE, () -> DriverManager.getConnection(url, "app", "secret"));
    }

    /// Starts a client that waits for a result and sends nothing meanwhile.
    ///
    /// @return completes with the error that ends the wait
    private CompletableFuture<String> waitingClient(String address, int port) {
        Connection session = connect(address, port);
        String query = "SELECT pg_sleep(" + port + ")";
        var ended = new CompletableFuture<String>();
        Thread.ofPlatform()
                .daemon()
                .start(() -> {
                    try (session;
                            Statement statement = session.createStatement()) {
                        statement.execute(query);
                    } catch (SQLException e) {
                        ended.complete(e.toString());
                    }
                });
        String count = "SELECT count(*) FROM pg_stat_activity WHERE query = '" + query + "'";
        cluster.await("the query", () -> problemUnless(cluster.sql(cluster.primary(), count), "1"));
        return ended;
    }
}
