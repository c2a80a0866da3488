package org.pgwatchdog.daemon.configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.daemon.wiring.PoolProgram;
import org.pgwatchdog.session.PoolPassword;
import org.pgwatchdog.session.testing.FreePorts;

/// A real Pgpool-II starts with invalid rules or an unusable TLS key, and then refuses clients. `config restart` must not get that far.
@Tag("slow")
class RestartObstaclesTest {
    private static final String TYPO = "host all app 10.0.0.0/8 scram-sha256";

    @TempDir private Path directory;
    private ServiceNode node;
    private Process pool;

    @BeforeEach
    void createFiles() throws Exception {
        Path host = directory.resolve("host");
        new ServiceNode(0, host, Map.of())
                .append(
                        "pgpool.conf",
                        """
                        port = %d
                        pcp_port = %d
                        backend_port0 = %d
                        socket_dir = '%4$s'
                        pcp_socket_dir = '%4$s'
                        unix_socket_directories = '%4$s'
                        logdir = '%4$s'
                        num_init_children = 3
                        search_primary_node_timeout = 1
                        sr_check_period = 0
                        ssl = on
                        ssl_cert = 'server.crt'
                        ssl_key = 'server.key'
                        """
                                .formatted(
                                        FreePorts.next(),
                                        FreePorts.next(),
                                        FreePorts.next(),
                                        host));
        node = new ServiceNode(0, host, Map.of());
        Files.writeString(node.file("pcp.conf"), "");
        generate("server.key", "server.crt");
    }

    private void generate(String key, String certificate) throws Exception {
        String command =
                "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=test -keyout %s -out %s";
        assertThat(run(command.formatted(key, certificate).split(" ", -1)).waitFor()).isZero();
    }

    private Process run(String... words) throws IOException {
        return new ProcessBuilder(words)
                .directory(node.file("").toFile())
                .redirectErrorStream(true)
                .redirectOutput(node.file("log").toFile())
                .start();
    }

    private void startPool() throws IOException {
        pool =
                run(
                        PoolProgram.installedFile(Path.of("/")).orElseThrow().toString(),
                        "-n",
                        "-f",
                        node.file("pgpool.conf").toString(),
                        "-F",
                        node.file("pcp.conf").toString(),
                        "-a",
                        node.file("pool_hba.conf").toString(),
                        "-k",
                        node.file("key").toString());
        assertThat(
                        Waits.until(
                                Duration.ofSeconds(30),
                                Duration.ofMillis(100),
                                () -> pool.children().count() > 3))
                .as(() -> "Pgpool-II has started; see " + node.file("log"))
                .isTrue();
    }

    @AfterEach
    void stopPool() throws InterruptedException {
        if (pool != null) {
            pool.destroy();
            pool.waitFor();
        }
    }

    private String obstacle() {
        return node.keeper.report().standing().obstacle();
    }

    @Test
    void poolIsNotStoppedWhileItWouldRefuseClientsAfterwards() throws IOException {
        startPool();
        assertThat(obstacle()).isEmpty();
        node.append("pgpool.conf", "child_life_time = 200");
        assertThat(node.keeper.report().pending().pool()).containsExactly("child_life_time");
        assertThat(obstacle()).isEmpty();

        node.append("pool_hba.conf", TYPO);
        assertThat(obstacle()).contains("would refuse all clients", "scram-sha256");
        assertThatIOException().isThrownBy(() -> node.keeper.restart(false));

        Files.writeString(node.file("pool_hba.conf"), ServiceNode.RULES);
        Files.delete(node.file("server.key"));
        assertThat(obstacle()).contains("would offer no TLS", "server.key");
        assertThatIOException().isThrownBy(() -> node.keeper.restart(false));
    }

    @Test
    void poolIsNotStoppedWithoutTheKeyOfItsPasswords() throws IOException {
        Files.writeString(node.file("key"), "the key\n");
        var codec = new PoolPassword("", "", Optional.empty(), Optional.of(node.file("key")));
        node.append("pool_passwd", "app:" + codec.encrypt("secret"));
        node.append("pool_passwd", "outdated:AESIzlD2y7/y5p03NBNxW6Myg==");
        startPool();
        assertThat(obstacle()).isEmpty();
        node.append("pgpool.conf", "child_life_time = 200");
        assertThat(obstacle()).isEmpty();

        Files.writeString(node.file("key"), "another key\n");
        assertThat(obstacle()).contains("would refuse", node.file("key").toString());

        Files.delete(node.file("key"));
        assertThat(obstacle()).contains("would refuse", node.file("key").toString());
        assertThatIOException().isThrownBy(() -> node.keeper.restart(false));
    }

    @Test
    void poolThatHasStartedWithoutItsRulesStopsTheRestartOfTheOthers() throws IOException {
        node.append("pool_hba.conf", TYPO);
        startPool();

        assertThat(obstacle()).contains("refuses all clients", "scram-sha256");
    }

    @Test
    void poolThatHasStartedWithTheKeyOfAnotherCertificateDoesSoToo() throws Exception {
        generate("server.key", "other.crt");
        startPool();

        assertThat(obstacle()).contains("offers no TLS");
    }
}
