package org.pgwatchdog.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.session.testing.PostgresServer;

/// What each way to fail says of the server, with both ways to log in.
@Tag("slow")
class FailureKindTest {
    private static final Duration LIMIT = Duration.ofSeconds(10);
    private static final String MD5 = "md500000000000000000000000000000000";

    private static PostgresServer server;

    @BeforeAll
    static void start() throws Exception {
        server = PostgresServer.start();
    }

    @AfterAll
    static void stop() throws Exception {
        server.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", MD5})
    void portThatRefusesIsEvidence(String password) throws Exception {
        int port;
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = taken.getLocalPort();
        }
        assertThat(failure("127.0.0.1", port, "trusting", password, "").kind())
                .isEqualTo(FailureKind.DOWN);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", MD5})
    void whoAcceptsAndHangsUpIsEvidence(String password) throws Exception {
        try (ServerSocket rude = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            Thread.startVirtualThread(() -> {
                while (!rude.isClosed()) {
                    try {
                        rude.accept().close();
                    } catch (IOException _) {
                        return;
                    }
                }
            });
            assertThat(failure("127.0.0.1", rude.getLocalPort(), "x", password, "").kind())
                    .isEqualTo(FailureKind.DOWN);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "scrambled, TEXTwrong, postgres",
        "nobody-of-this-name, TEXTx, postgres",
        "trusting, '', no-such-database",
        "scrambled, '', postgres",
        "scrambled, md500000000000000000000000000000000, postgres"
    })
    void serverThatTurnsTheLoginAwayIsThere(String user, String password, String database) {
        SessionException failure = failure(server.host(), server.port(), user, password, database);
        assertThat(failure.kind()).as(failure.getMessage()).isEqualTo(FailureKind.REFUSES);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", MD5})
    void unknownNameSaysNothing(String password) {
        assertThat(failure("no-such-host.invalid", 5432, "trusting", password, "").kind())
                .isEqualTo(FailureKind.UNSEEN);
    }

    @Test
    void missingRouteSaysNothingAndUnreachableHostDoes() throws Exception {
        var here = new InetSocketAddress("127.0.0.1", 5432);
        assertThat(FailureKind.of(new SocketException("unreachable"), here))
                .isEqualTo(FailureKind.DOWN);
        // A scope that no interface has: the kernel finds no way there.
        byte[] linkLocal = InetAddress.getByName("fe80::1").getAddress();
        var nowhere =
                new InetSocketAddress(
                        java.net.Inet6Address.getByAddress("x", linkLocal, 999_999), 5432);
        assertThat(FailureKind.of(new SocketException("unreachable"), nowhere))
                .isEqualTo(FailureKind.UNSEEN);
    }

    @Test
    void unixSocketIsEvidenceIfNobodyListensOrItIsGone(@TempDir Path directory) throws Exception {
        assertThat(failure(directory.toString(), 5432, "x", "", "").kind())
                .isEqualTo(FailureKind.DOWN);
        Path file = directory.resolve(".s.PGSQL.5432");
        try (var left = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            left.bind(UnixDomainSocketAddress.of(file));
        }
        assertThat(file).exists();
        assertThat(failure(directory.toString(), 5432, "x", "", "").kind())
                .isEqualTo(FailureKind.DOWN);
    }

    @ParameterizedTest
    @CsvSource({"53300, REFUSES", "57P03, PASSING", "28P01, REFUSES", "58030, DOWN", "XX001, DOWN"})
    void serverThatIsBrokenSaysSo(String state, FailureKind kind) {
        assertThat(FailureKind.ofServer(state)).isEqualTo(kind);
    }

    private static SessionException failure(
            String host, int port, String user, String password, String database) {
        LoginTarget target =
                new LoginTarget(
                        host,
                        port,
                        database.isEmpty() ? "postgres" : database,
                        user,
                        new PoolPassword("password", password, Optional.empty(), Optional.empty()),
                        "failure_kind_test");
        try (LoginLine line =
                new LoginLine("failure-kind-test", target, LoginTarget.Limits.of(LIMIT))) {
            return catchThrowableOfType(SessionException.class, line::open);
        }
    }
}
