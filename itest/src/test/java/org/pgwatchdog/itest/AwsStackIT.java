package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.pgwatchdog.itest.aws.MotoStack;
import org.pgwatchdog.itest.aws.StackNode;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Safety;
import org.pgwatchdog.itest.systemd.DebianRelease;
import org.pgwatchdog.itest.systemd.ManualPage;

/// The tutorial of docs/aws/aws.md and the replacements of docs/aws/aws-stack.md, on Debian 13 hosts that run the user data of a stack in moto.
/// After the tutorial, a client writes at each of the two addresses.
@Tag("night")
@RunsDatabases
@RequiresSystemd
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(Steps.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class AwsStackIT {
    private static final String STARTED = "has started its services";
    private static final String WITHOUT_PACKAGES =
            "sh /checkout/itest/src/test/resources/systemd/move-to-archive.sh";

    /// The first successful `setup` does not return to the boot procedure.
    private static final String HALT_AFTER_SETUP =
            """
            cat >/usr/local/bin/pgwatchdog <<'END'
            #!/bin/sh -e
            /usr/bin/pgwatchdog "$@"
            rm "$0"
            sync /usr/local/bin
            echo halted after setup
            sleep infinity
            END
            chmod 755 /usr/local/bin/pgwatchdog
            """;

    private final ManualPage page = new ManualPage("aws/aws.md");

    /// The clients, by their databases.
    private final Map<String, RowWriter> clients = new TreeMap<>();

    private MotoStack stack;

    @BeforeAll
    void createStack() throws IOException {
        stack = new MotoStack();
        stack.create(
                DebianRelease.TRIXIE.root("aws-trixie", "awscli,e2fsprogs,dpkg-repack,apt-utils"));
        stack.followRoutes();
    }

    @AfterAll
    void removeStack() {
        try (var _ = stack) {
            clients.values().forEach(RowWriter::close);
        }
    }

    @Test
    @Order(1)
    void theInstancesFormAClusterAlthoughTwoLosePower() {
        stack.node(2).launch(WITHOUT_PACKAGES);
        stack.node(1).launch(HALT_AFTER_SETUP);
        stack.node(0).launch(HALT_AFTER_SETUP);
        interruptAfterSetup(stack.node(1));
        interruptAfterSetup(stack.node(0));

        stack.nodes().forEach(node -> node.awaitLog(STARTED));
        awaitReady();
        assertThat(primary()).isZero();
    }

    @Test
    @Order(2)
    void theTutorialEndsWithBothRows() {
        // Root needs no sudo, which would bypass the repetition of doctor on a busy machine.
        System.out.println(
                stack.node(0)
                        .sh(
                                page.blockAfter("and create a user and a database:")
                                        .replace("sudo pgwatchdog doctor", "pgwatchdog doctor")));
        startClient("pooled", MotoStack.VIRTUAL_IP, 9999);
        startClient("direct", MotoStack.PRIMARY_IP, 5432);
        String firstRow = page.blockAfter("write a row through the virtual IP:");
        stack.type(firstRow);

        stack.node(0).sh(page.blockAfter("simulate a crash of the primary:"));
        awaitStatus("(?s).*\n[12] +\\S+:5432 +up +primary.*");
        awaitReady();

        String environment = firstRow.substring(0, firstRow.indexOf('\n') + 1);
        assertThat(stack.type(environment + page.blockAfter("rows at the primary address:")))
                .contains("before the failover", "after the failover");
    }

    @Test
    @Order(3)
    void theInstanceOfThePrimaryIsReplacedAndKeepsItsVolume() {
        int lost = primary();
        String ids = stack.node(lost).sh("id -u postgres");
        StackNode node = stack.node(lost);
        String configuration =
                "cat /etc/pgwatchdog/{pgwatchdog.conf,*.crt} /etc/pgpool2/pgpool.conf /etc/systemd/system/p*.service.d/*";
        String before = node.sh(configuration);

        terminate(lost);
        assertRowsAreKept();
        node.launch(WITHOUT_PACKAGES + "; adduser --system --group another");

        node.awaitLog("continues with the data");
        awaitReady();
        assertThat(primary()).isNotEqualTo(lost);
        assertThat(node.sh("id -u postgres")).isNotEqualTo(ids);
        assertThat(node.sh(configuration)).isEqualTo(before);
    }

    @Test
    @Order(4)
    void theFirstPrimaryWaitsWithAnEmptyVolumeUntilItsPeersReturn() {
        terminate(0);
        assertRowsAreKept();
        List<StackNode> peers = stack.nodes().subList(1, 3);
        peers.forEach(StackNode::losePower);
        StackNode first = stack.node(0);
        first.replaceVolume();
        first.launch(HALT_AFTER_SETUP);

        first.awaitLog("--join needs a running cluster");
        assertThat(first.sh("ss -Hltn not src 127.0.0.1 and not src [::1]"))
                .as(Safety.ONE_PRIMARY)
                .isEmpty();

        peers.forEach(StackNode::powerOn);
        interruptAfterSetup(first);
        first.awaitLog(STARTED);
        awaitReady();
    }

    @Test
    @Order(5)
    void clientsWriteAndNodesRestartWhileTheApiIsUnreachable() {
        int primary = primary();
        int leader =
                IntStream.range(0, 3)
                        .filter(id -> stack.network().host(id).holds(MotoStack.VIRTUAL_IP))
                        .findFirst()
                        .orElseThrow();
        StackNode standby =
                stack.node(
                        IntStream.range(0, 3)
                                .filter(id -> id != primary && id != leader)
                                .findFirst()
                                .orElseThrow());
        stack.moto().setReachable(false);

        standby.machine().shutDown(MotoStack.STEP);
        standby.machine().close();
        standby.powerOn();
        standby.awaitLog(STARTED);
        awaitStatus("(?s)(.*? up +standby[^\n]* follows){2}.*");
        try (var _ = stack.node(leader).machine().prioritizeDaemon()) {
            stack.node(leader).sh("systemctl restart pgwatchdog");
        }
        assertRowsAreKept();
        // By then, every call has timed out, and each node has checked its readiness.
        Await.elapse(Duration.ofSeconds(75));
        assertRowsAreKept();

        stack.moto().setReachable(true);
        awaitReady();
    }

    private static void interruptAfterSetup(StackNode node) {
        node.awaitLog("halted after setup");
        node.losePower();
        node.powerOn();
    }

    private void startClient(String database, String address, int port) {
        sql(0, "postgres", "CREATE DATABASE " + database + " OWNER app");
        sql(0, database, "SET ROLE app; CREATE TABLE written (n int PRIMARY KEY)");
        var client =
                new RowWriter(
                        stack.network(),
                        this::await,
                        "host=%s port=%d dbname=%s connect_timeout=5 keepalives_idle=2 tcp_user_timeout=5000"
                                .formatted(address, port, database));
        clients.put(database, client);
        client.start();
    }

    private void terminate(int id) {
        String old = stack.node(id).instance();
        stack.node(id).losePower();
        stack.type(
                new ManualPage("aws/aws-stack.md")
                        .blockAfter("To replace the instance of node 0:")
                        .replace("pg-0", "pg-" + id));
        assertThat(stack.node(id).instance()).isNotEqualTo(old);
    }

    private void awaitReady() {
        awaitStatus("(?s)(.*? up +standby[^\n]* follows){2}.*Failover: ready.*");
        assertRowsAreKept();
    }

    private void assertRowsAreKept() {
        clients.forEach((database, client) -> {
            client.awaitWrite();
            List<String> acknowledged = client.acknowledged();
            assertThat(sql(primary(), database, "SELECT n FROM written").lines())
                    .as(Safety.ROWS)
                    .containsAll(acknowledged);
            System.out.printf("itest: all %d rows of %s exist%n", acknowledged.size(), database);
        });
    }

    private int primary() {
        List<Integer> primaries =
                IntStream.range(0, 3)
                        .filter(id -> stack.node(id).isRunning())
                        .filter(id -> sql(id, "postgres", "SELECT pg_is_in_recovery()").equals("f"))
                        .boxed()
                        .toList();
        assertThat(primaries).as(Safety.ONE_PRIMARY).hasSizeLessThan(2);
        return primaries.getFirst();
    }

    private String sql(int id, String database, String statement) {
        return stack.node(id)
                .machine()
                .runAs("postgres", "psql", "-XAtd", database, "-c", statement)
                .orThrow()
                .output()
                .strip();
    }

    private String status() {
        return stack.nodes().stream()
                .filter(StackNode::isRunning)
                .findFirst()
                .orElseThrow()
                .machine()
                .run("pgwatchdog", "status")
                .output();
    }

    private void awaitStatus(String pattern) {
        Await.untilSparingly(
                pattern,
                MotoStack.STEP,
                () -> Optional.of(status()).filter(text -> !text.matches(pattern)));
    }

    private void await(String what, Supplier<Optional<String>> problem) {
        try {
            Await.untilSparingly(what, MotoStack.STEP, problem);
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + "\n" + status(), e);
        }
    }
}
