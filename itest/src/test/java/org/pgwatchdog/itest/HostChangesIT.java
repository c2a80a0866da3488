package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.itest.InstalledCluster.STEP;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Safety;
import org.pgwatchdog.itest.systemd.ManualPage;

/// The procedures of docs/operate/hosts-by-hand.md. In CI, [MembersIT] adds and replaces hosts.
@RunsDatabases
@Tag("night")
class HostChangesIT extends ProcedureScenario {
    private static final ManualPage PAGE = new ManualPage("operate/hosts-by-hand.md");
    private static final String INSTALL = "apt install ./pgwatchdog_*.deb";
    private static final String JOIN = "On the new host, join the cluster:";
    private static final String SESSIONS =
            "SELECT pid FROM pg_stat_activity WHERE application_name = 'long_session'";

    /// The number of the network address that each name has.
    private final Map<String, Integer> names =
            new TreeMap<>(Map.of("pg1", 0, "pg2", 1, "pg3", 2, "pg4", 3));

    @Override
    int spareAddresses() {
        return 2;
    }

    @Test
    @Order(1)
    void firstHostIsReplacedByAnEmptyOneWithTheSameAddress() {
        lose(0, List.of(1, 2));
        Session session = openSession();

        install(0, "pg1");
        assertThat(
                        refusal(
                                0,
                                new ManualPage("../README.md")
                                        .linesAfter("**A new cluster**")
                                        .get(1)))
                .contains("the cluster already exists", "--join");
        cluster.type(0, PAGE.blockAfter(JOIN));
        assertThat(cluster.sh(0, "cat /etc/pgpool2/pool_hba.conf"))
                .as("the rules from a primary that was a standby at first")
                .contains("host all postgres all reject");

        assertUndisturbed(session, List.of(0, 1, 2));
    }

    @Test
    @Order(2)
    void hostIsReplacedByOneWithTheSameNameAndAnotherAddress() {
        lose(1, List.of(0, 2));
        Session session = openSession();

        names.put("pg2", 4);
        install(1, "pg2");
        assertThat(refusal(1, PAGE.linesAfter(JOIN).getFirst())).contains("no pg_hba.conf entry");
        for (int id : List.of(0, 2)) {
            assertThat(cluster.type(id, PAGE.blockAfter("add the new address to `pg_hba.conf`:")))
                    .contains("next: nothing");
        }
        cluster.type(1, PAGE.blockAfter(JOIN));
        removeRules(1, List.of(0, 2));

        assertUndisturbed(session, List.of(0, 1, 2));
    }

    @Test
    @Order(3)
    void hostIsReplacedByOneWithAnotherName() {
        List<String> commands = PAGE.linesAfter("change the name:");
        assertThat(refusal(0, commands.getFirst())).contains("still running on pg3");
        lose(2, List.of(0, 1));

        for (int id : leaderLast()) {
            assertThat(cluster.type(id, commands.getFirst()))
                    .contains("next: " + commands.getLast());
            cluster.type(id, commands.getLast());
            awaitJoined(id);
            client.awaitWrite();
        }
        install(2, "pg4");
        cluster.type(2, PAGE.blockAfter(JOIN).replace("pg3", "pg4"));
        removeRules(2, List.of(0, 1));

        cluster.expect(List.of(0, 1, 2), 0);
        cluster.awaitCluster(cluster.primary());
        assertThat(cluster.status()).contains("pg4:9000", "pg4:5432").doesNotContain("pg3:9000");
    }

    /// If the previous test has left the name `pg3` unused, the page's last two names change places.
    @Test
    @Order(4)
    void fourthHostIsAddedAndCanServeClients() {
        List<String> commands = PAGE.linesAfter("extend the list:");
        boolean renamed = cluster.status().contains("pg4:9000");
        String added = renamed ? "pg3" : "pg4";
        String lastTwo = renamed ? "pg4,pg3" : "pg3,pg4";
        String setup = commands.getFirst().replace("pg3,pg4", lastTwo);
        install(3, added);
        Session session = openSession();

        for (int id : leaderLast()) {
            assertThat(cluster.type(id, setup)).contains("next: " + commands.getLast());
            cluster.type(id, commands.getLast());
            awaitJoined(id);
        }
        assertThat(refusal(0, setup + ",pg5")).contains("node 3 (" + added + ") has not joined");
        cluster.type(3, PAGE.blockAfter(JOIN).replace("pg3", lastTwo));

        assertUndisturbed(session, List.of(0, 1, 2, 3));
        assertThat(cluster.status()).contains("3 of 4 needed");
        cluster.sh(leaderLast().getLast(), "pgwatchdog switchover --to 3");
        assertThat(leaderLast().getLast()).isEqualTo(3);
    }

    /// Cuts the power of a host, and waits until the other hosts serve the client.
    private void lose(int id, List<Integer> remaining) {
        cluster.lose(id);
        cluster.expect(remaining, remaining.getFirst());
        cluster.awaitSuccessorOf(id);
        cluster.awaitStatus(status -> status.matches("(?s).*\n" + id + " +pg.:5432 +down .*"));
        cluster.awaitCluster(cluster.primary());
        client.awaitWrite();
    }

    /// Installs the packages on a new machine, and makes the current names known on all running hosts.
    private void install(int id, String name) {
        cluster.install(id, names.get(name));
        String hosts =
                names.entrySet().stream()
                        .map(one ->
                                cluster.network().host(one.getValue()).address()
                                        + " "
                                        + one.getKey()
                                        + "\n")
                        .collect(Collectors.joining("", "127.0.0.1 localhost\n", ""));
        cluster.machine(id).write("/etc/hosts", hosts);
        cluster.backends().forEach(other -> cluster.machine(other).write("/etc/hosts", hosts));
        cluster.type(id, INSTALL);
    }

    /// Types a command that `setup` must refuse.
    private String refusal(int id, String command) {
        return cluster.type(id, "code=0; " + command + " || code=$?; test $code = 2");
    }

    private List<Integer> leaderLast() {
        String status = cluster.status();
        return cluster.backends().stream()
                .sorted(
                        Comparator.comparing(
                                id -> status.matches("(?s).*\n" + id + " +pg.:9000 +LEADER .*")))
                .toList();
    }

    /// Waits until this host sees all running nodes in one cluster.
    private void awaitJoined(int id) {
        cluster.expect(cluster.backends(), id);
        cluster.awaitStatus(status ->
                status.contains("QUORUM EXIST")
                        && cluster.backends().stream()
                                .allMatch(node ->
                                        status.matches(
                                                "(?s).*\n"
                                                        + node
                                                        + " +pg.:9000 +(LEADER|STANDBY) .*")));
    }

    /// @param pid its process on the primary
    /// @param holders the hosts that had the virtual IP when it was opened
    private record Session(int primary, String pid, Set<Integer> holders) {}

    /// Opens a session through the virtual IP that sends a query every second, and ends at the first error.
    private Session openSession() {
        int primary = cluster.primary();
        cluster.sql(primary, "SELECT pg_terminate_backend(pid) FROM (" + SESSIONS + ") AS earlier");
        awaitResult(primary, SESSIONS, "");
        cluster.sh(
                primary,
                """
                printf '%%s\\n' 'SELECT 1 \\watch 1' >/tmp/session.sql
                systemd-run psql -X -o /dev/null -f /tmp/session.sql \
                  'host=%s port=9999 user=app password=secret dbname=postgres application_name=long_session'
                """
                        .formatted(cluster.network().vip()));
        Await.untilTrue("the session", STEP, () -> !cluster.sql(primary, SESSIONS).isEmpty());
        client.awaitWrite();
        client.takeErrors();
        return new Session(primary, cluster.sql(primary, SESSIONS), cluster.network().holders());
    }

    /// Waits until these backends are in service, and checks that no client has noticed the change.
    private void assertUndisturbed(Session session, List<Integer> backends) {
        cluster.expect(backends, session.primary());
        cluster.awaitCluster(session.primary());
        client.awaitWrite();

        assertThat(client.takeErrors()).as(cluster::logs).isEmpty();
        assertThat(cluster.sql(session.primary(), SESSIONS))
                .as(cluster::logs)
                .isEqualTo(session.pid());
        assertThat(cluster.network().holders()).as(Safety.ONE_HOLDER).isEqualTo(session.holders());
    }
}
