package org.pgwatchdog.tools.doctor.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pgwatchdog.bridge.conf.SettingsResult;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.replication.login.LoginProblem;
import org.pgwatchdog.session.LoginTarget;
import org.pgwatchdog.session.PoolPassword;
import org.pgwatchdog.tools.doctor.check.Result;

class LoginsCheckTest {
    private static final int STARTUP = 3 << 16;

    @TempDir Path directory;

    /// Where a backend is flagged as the primary, nobody has to log in to find it.
    @Test
    void userThatIsRefusedMattersOnlyWhereThePrimaryIsSearchedFor() throws Exception {
        try (var backend = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            Thread.ofVirtual().start(() -> refuseAll(backend, "28000", "InitializeSessionUserId"));
            int port = backend.getLocalPort();
            assertThat(result(port, "ALLOW_TO_FAILOVER")).isEqualTo(Result.FAIL);
            assertThat(result(port, "ALWAYS_PRIMARY|DISALLOW_TO_FAILOVER")).isEqualTo(Result.OK);
        }
    }

    @Test
    void aLoginThatTimesOutIsUndecided() throws Exception {
        try (var silent = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            assertThat(result(silent.getLocalPort(), "ALLOW_TO_FAILOVER"))
                    .isEqualTo(Result.UNDECIDED);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    53100 | write_item               | free some space
                    42501 | mdopenfork               | see the server log
                    53300 | InitProcess              | end some sessions
                    57P03 | ProcessStartupPacket     | wait
                    42501 | CheckMyDatabase          | grant the role CONNECT
                    28P01 | auth_failed              | edit pg_hba.conf
                    28000 | ClientAuthentication     | edit pg_hba.conf
                    """)
    void remedyFitsTheError(String state, String routine, String remedy) throws IOException {
        try (var backend = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            Thread.ofVirtual().start(() -> refuseAll(backend, state, routine));
            var login =
                    new LoginTarget(
                            "127.0.0.1",
                            backend.getLocalPort(),
                            "postgres",
                            "checker",
                            PoolPassword.NONE,
                            "test");
            await().atMost(Duration.ofSeconds(30))
                    .untilAsserted(() ->
                            assertThat(
                                            LoginRemedy.of(
                                                    LoginProblem.byRepeating(login),
                                                    "edit pg_hba.conf"))
                                    .startsWith(remedy));
        }
    }

    private Result result(int port, String flag) throws Exception {
        Path file =
                Files.writeString(
                        directory.resolve("pgpool.conf"),
                        """
                        hostname0 = '127.0.0.1'
                        wd_port0 = 9000
                        pgpool_port0 = 9999
                        wd_lifecheck_method = 'external'
                        backend_hostname0 = '127.0.0.1'
                        backend_port0 = %d
                        backend_flag0 = '%s'
                        sr_check_user = 'checker'
                        """
                                .formatted(port, flag));
        if (WatchdogSettings.load(List.of(file), OptionalInt.of(0))
                instanceof SettingsResult.Loaded(var settings, _)) {
            return new LoginsCheck(settings, LoginsCheck.survey(settings))
                    .look()
                    .getFirst()
                    .result();
        }
        throw new IllegalStateException("the configuration is refused");
    }

    private static void refuseAll(ServerSocket backend, String state, String routine) {
        while (!backend.isClosed()) {
            try (Socket client = backend.accept()) {
                refuse(client, state, routine);
            } catch (IOException _) {
                // The client or the test has gone.
            }
        }
    }

    /// Declines encryption, and answers the startup packet with this error.
    private static void refuse(Socket client, String state, String routine) throws IOException {
        var in = new DataInputStream(client.getInputStream());
        while (true) {
            int length = in.readInt();
            boolean startup = in.readInt() == STARTUP;
            in.skipNBytes(length - 8L);
            if (startup) {
                break;
            }
            client.getOutputStream().write('N');
        }
        byte[] fields =
                "SFATAL\0VFATAL\0C%s\0R%s\0Mabgelehnt\0\0"
                        .formatted(state, routine)
                        .getBytes(StandardCharsets.UTF_8);
        client.getOutputStream()
                .write(
                        ByteBuffer.allocate(5 + fields.length)
                                .put((byte) 'E')
                                .putInt(4 + fields.length)
                                .put(fields)
                                .array());
    }
}
