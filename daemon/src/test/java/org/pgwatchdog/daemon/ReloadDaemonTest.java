package org.pgwatchdog.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.message.PeerMessageType;
import org.pgwatchdog.core.message.RecoveryPhase;
import org.pgwatchdog.core.model.PoolConfig;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.wire.peer.PeerPacket;

/// What a reload reports as applied has an effect in the running daemon.
@Tag("slow")
class ReloadDaemonTest extends TwoDaemons {
    /// `PoolDutiesIT` reloads these, because they need Pgpool-II, PostgreSQL or the service's log.
    private static final List<String> WITH_DATABASES =
            List.of(
                    "wd_log_level",
                    "leader_follows_primary",
                    "memory_cache_enabled",
                    "memqcache_method",
                    "clear_memqcache_on_escalation");

    /// Other values than the defaults for the parameters of Pgpool-II that a node only reports to its leader.
    private static final String REPORTED =
            """
            num_init_children = 77
            listen_backlog_multiplier = 77
            child_life_time = 77
            connection_life_time = 77
            child_max_connections = 77
            client_idle_limit = 77
            client_idle_limit_in_recovery = 77
            max_pool = 77
            min_spare_children = 7
            max_spare_children = 17
            process_management_mode = dynamic
            process_management_strategy = lazy
            replication_mode = on
            enable_pool_hba = on
            load_balance_mode = off
            allow_clear_text_frontend_auth = on
            replication_stop_on_mismatch = on
            failover_if_affected_tuples_mismatch = on
            replicate_select = on
            connection_cache = off
            insert_lock = off
            """;

    private static final Pattern IN_SAMPLE =
            Pattern.compile("(?m)^#([a-z_]+) = .*\\n((?: +#.*\\n)+)");

    @Test
    void eachParameterThatAReloadAppliesHasATest() throws IOException {
        List<String> tested = new ArrayList<>(WITH_DATABASES);
        tested.addAll(names(REPORTED));
        Stream.of(ReloadDaemonTest.class, DriftDaemonTest.class, KeyChangeDaemonTest.class)
                .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                .flatMap(method -> Stream.of(method.getAnnotationsByType(Reloads.class)))
                .forEach(reloads -> tested.addAll(List.of(reloads.value())));

        // SampleFileTest checks these remarks against the table of parameters.
        assertThat(
                        IN_SAMPLE
                                .matcher(Files.readString(Path.of("../conf/pgpool.conf.sample")))
                                .results()
                                .filter(one ->
                                        !one.group(2)
                                                .replaceAll("[\\s#]+", " ")
                                                .contains("(change requires restart)"))
                                .map(one -> one.group(1)))
                .containsExactlyInAnyOrderElementsOf(tested);
    }

    @Test
    void brokenConfigurationChangesNothingOnReload() throws Exception {
        started(0);
        Files.writeString(
                config(0), "wd_priority = nonsense\n", java.nio.file.StandardOpenOption.APPEND);
        ControlAnswer answer = ask(0, new ControlRequest.Reload());
        assertThat(answer.done()).isFalse();
        assertThat(answer.text()).contains("nothing was changed").contains("wd_priority");
    }

    @Test
    void reloadNamesWhatNeedsARestart() throws Exception {
        started(0);
        Files.writeString(
                config(0),
                "wd_heartbeat_keepalive = '300ms'\n",
                java.nio.file.StandardOpenOption.APPEND);
        ControlAnswer answer = ask(0, new ControlRequest.Reload());
        assertThat(answer.done()).isTrue();
        assertThat(answer.text()).contains("wd_heartbeat_keepalive");
    }

    @Test
    @Reloads("wd_de_escalation_command")
    void aReloadChangesTheCommandThatPrecedesTheReleaseOfAHeldAddress() throws Exception {
        Daemon zero = started(0);
        started(1);
        await().atMost(LIMIT)
                .until(() -> status(0).getAsJsonObject("vip").get("held").getAsBoolean());
        Path ran = directory.resolve("ran");
        Files.writeString(
                config(0),
                "wd_de_escalation_command = 'touch " + ran + "'\n",
                java.nio.file.StandardOpenOption.APPEND);

        assertThat(ask(0, new ControlRequest.Reload()).text())
                .isEqualTo("applied: wd_de_escalation_command");
        zero.stop("test");

        assertThat(zero.await()).isZero();
        assertThat(ran).exists();
    }

    @Test
    void aHeldAddressIsReleasedByTheCommandThatBelongsToItsEscalation() throws Exception {
        Path ran = directory.resolve("ran");
        extra = "wd_escalation_command = 'true'\nwd_de_escalation_command = 'touch " + ran + "'\n";
        Daemon zero = started(0);
        extra = "";
        started(1);
        await().atMost(LIMIT)
                .until(() -> status(0).getAsJsonObject("vip").get("held").getAsBoolean());
        Files.writeString(
                config(0),
                "wd_escalation_command = ''\nwd_de_escalation_command = 'true'\n",
                java.nio.file.StandardOpenOption.APPEND);

        assertThat(ask(0, new ControlRequest.Reload()).done()).isTrue();
        zero.stop("test");

        assertThat(zero.await()).isZero();
        assertThat(ran).exists();
    }

    @Test
    void theLeaderIsToldTheNewValuesOfPgpool() throws Exception {
        extra =
                "backend_hostname0 = '127.0.0.1'\nbackend_port0 = "
                        + ports[2]
                        + "\n"
                        + poolPortOf(0);
        started(1);
        PoolConfig before = reportedBy(1);

        reload(1, REPORTED);

        PoolConfig after = reportedBy(1);
        assertThat(names(REPORTED))
                .allSatisfy(name ->
                        assertThat(after.setting(name))
                                .as(name)
                                .isPresent()
                                .isNotEqualTo(before.setting(name)));
    }

    @Test
    @Reloads("wd_escalation_command")
    void theNextEscalationRunsTheNewCommand() throws Exception {
        Daemon zero = startBoth().getFirst();
        Path ran = directory.resolve("ran");

        reload(1, "wd_escalation_command = 'touch " + ran + "'");
        zero.stop("test");

        await().atMost(LIMIT).until(() -> Files.exists(ran));
    }

    @Test
    @Reloads("vip_command_timeout")
    void aCommandIsEndedAfterTheNewTimeLimit() throws Exception {
        Path ran = directory.resolve("ran");
        extra = "wd_de_escalation_command = 'sleep 20; touch " + ran + "'\n";
        Daemon zero = started(0);
        extra = "";
        started(1);
        awaitAddress();

        reload(0, "vip_command_timeout = 1");
        zero.stop("test");

        zero.await();
        assertThat(ran).doesNotExist();
    }

    @Test
    @Reloads({"np_targets", "np_action"})
    void aLeaderStepsDownForANewTarget() throws Exception {
        startBoth();

        reload(0, "np_targets = 'tcp:127.0.0.1:" + ports[2] + "'\nnp_action = 'step-down'");

        await().atMost(LIMIT).until(() -> stateOf(1).equals("LEADER"));
    }

    @Test
    @Reloads("wd_no_show_node_removal_timeout")
    void aNodeThatHasNeverAppearedIsRemoved() throws Exception {
        started(0);
        assertThat(members()).isEqualTo(2);

        reload(0, "wd_no_show_node_removal_timeout = 1");

        await().atMost(LIMIT).until(() -> members() == 1);
    }

    @Test
    @Reloads("wd_remove_shutdown_nodes")
    void aNodeThatShutsDownIsRemoved() throws Exception {
        Daemon one = startBoth().getLast();

        reload(0, "wd_remove_shutdown_nodes = on");
        one.stop("test");

        await().atMost(LIMIT).until(() -> members() == 1);
    }

    @Test
    @Reloads("wd_lost_node_removal_timeout")
    void aLostNodeIsRemoved() throws Exception {
        extra = poolPortOf(1);
        started(0);
        try (Socket peer = introduceAs(1, 0, "")) {
            var _ =
                    answerTo(
                            peer,
                            new PeerPacket(PeerMessageType.REQUEST_INFO.code(), 7, new byte[0]));
        }
        assertThat(members()).isEqualTo(2);

        reload(0, "wd_lost_node_removal_timeout = 1");

        await().atMost(LIMIT).until(() -> members() == 1);
    }

    @Test
    @Reloads("recovery_timeout")
    void anOnlineRecoveryGetsTheNewTimeLimit() throws Exception {
        startBoth();

        reload(0, "recovery_timeout = 77");

        assertThat(ask(0, new ControlRequest.Recovery(RecoveryPhase.START, false)).done()).isTrue();
        assertThat(dumpOf(0)).containsPattern("RecoveryRequested.*77000000000");
    }

    @Test
    @Reloads({
        "trusted_server_command",
        "wd_lifecheck_dbname",
        "wd_lifecheck_user",
        "wd_lifecheck_password"
    })
    void theLifeCheckUsesTheNewLoginAndCommand() throws Exception {
        try (var pool = new ServerSocket(ports[2], 0, InetAddress.getLoopbackAddress())) {
            pool.setSoTimeout((int) LIMIT.toMillis());
            extra =
                    """
                    wd_lifecheck_method = query
                    wd_interval = 1
                    wd_life_point = 100
                    pgpool_port1 = %d
                    trusted_servers = localhost
                    trusted_server_command = 'true %%h'
                    """
                            .formatted(ports[2]);
            started(0);

            reload(
                    0,
                    """
                    wd_lifecheck_dbname = shop
                    wd_lifecheck_user = clerk
                    wd_lifecheck_password = sesame
                    trusted_server_command = 'touch %s/%%h'\
                    """
                            .formatted(directory));

            await().atMost(LIMIT)
                    .pollInSameThread()
                    .untilAsserted(
                            () -> assertThat(nextLogin(pool)).contains("shop", "clerk", "sesame"));
            await().atMost(LIMIT).until(() -> Files.exists(directory.resolve("localhost")));
        }
    }

    /// The startup message and the password of the next client.
    private static String nextLogin(ServerSocket pool) throws IOException {
        try (Socket client = pool.accept()) {
            client.setSoTimeout((int) LIMIT.toMillis());
            var in = new DataInputStream(client.getInputStream());
            byte[] startup = in.readNBytes(in.readInt() - Integer.BYTES);
            if (startup.length == Integer.BYTES) { // SSLRequest
                client.getOutputStream().write('N');
                startup = in.readNBytes(in.readInt() - Integer.BYTES);
            }
            client.getOutputStream().write(new byte[] {'R', 0, 0, 0, 8, 0, 0, 0, 3});
            byte[] password =
                    in.read() == 'p' ? in.readNBytes(in.readInt() - Integer.BYTES) : new byte[0];
            return new String(startup, StandardCharsets.UTF_8)
                    + new String(password, StandardCharsets.UTF_8);
        } catch (EOFException | SocketException _) {
            return "";
        }
    }

    private List<Daemon> startBoth() throws Exception {
        List<Daemon> both = List.of(started(0), started(1));
        awaitAddress();
        await().atMost(LIMIT).until(() -> stateOf(1).equals("STANDBY"));
        return both;
    }

    private void awaitAddress() {
        await().atMost(LIMIT)
                .until(() -> status(0).getAsJsonObject("vip").get("held").getAsBoolean());
    }

    private int members() throws IOException {
        return status(0).getAsJsonObject("quorum").get("members").getAsInt();
    }

    private void reload(int id, String lines) throws IOException {
        Files.writeString(config(id), lines + "\n", StandardOpenOption.APPEND);
        assertThat(ask(id, new ControlRequest.Reload()).text())
                .isEqualTo("applied: " + String.join(", ", names(lines)));
    }

    private static List<String> names(String lines) {
        return lines.lines().map(line -> line.split(" ", 2)[0]).sorted().toList();
    }

    /// Asks a node for its configuration, as a built-in leader does.
    private PoolConfig reportedBy(int id) throws Exception {
        try (Socket socket = introduceAs(1 - id, id, "")) {
            var question =
                    new PeerPacket(PeerMessageType.ASK_FOR_POOL_CONFIG.code(), 7, new byte[0]);
            return ((PeerMessage.PoolConfigData) answerTo(socket, question)).config();
        }
    }

    private String dumpOf(int id) throws IOException {
        String answer = ask(id, new ControlRequest.Dump()).text();
        return Files.readString(Path.of(answer.substring(answer.indexOf('/'))));
    }
}
