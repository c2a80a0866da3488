package org.pgwatchdog.bridge.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.pgwatchdog.bridge.engine.BackendRole;
import org.pgwatchdog.session.FailureKind;
import org.pgwatchdog.session.testing.PostgresServer;

@Timeout(60)
@Tag("slow")
class RoleSurveyTest {
    private static final Duration LIMIT = Duration.ofSeconds(10);
    private static final int CANCEL_OR_TLS = 8;

    /// Without these, the driver refuses a server.
    private static final List<String> PARAMETERS =
            List.of(
                    "server_version\0" + "15.4\0",
                    "client_encoding\0UTF8\0",
                    "standard_conforming_strings\0on\0",
                    "integer_datetimes\0on\0",
                    "DateStyle\0ISO, MDY\0",
                    "TimeZone\0UTC\0");

    /// A proxy, for example, that answers every question alike.
    @Test
    void anAnswerThatIsNotUnderstoodHidesNoOtherBackend() throws Exception {
        try (PostgresServer primary = PostgresServer.start();
                ServerSocket odd = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                RoleSurvey survey = new RoleSurvey(Targets.login("postgres", "", "postgres"))) {
            Thread.startVirtualThread(() -> answerAllAlike(odd));
            List<BackendSighting> seen =
                    survey.survey(
                            List.of(
                                    Targets.target(0, "127.0.0.1", odd.getLocalPort(), ""),
                                    Targets.target(1, primary.host(), primary.port(), "")),
                            LIMIT);
            assertThat(seen)
                    .extracting(BackendSighting::role)
                    .containsExactly(BackendRole.UNKNOWN, BackendRole.PRIMARY);
            assertThat(seen.getFirst().problem())
                    .hasValueSatisfying(problem -> {
                        assertThat(problem.reason()).contains("not understood");
                        assertThat(problem.kind()).isEqualTo(FailureKind.UNSEEN);
                    });
        }
    }

    @Test
    void aPrimaryTellsWhetherItsCommitsWaitForAStandby() throws Exception {
        try (PostgresServer primary = PostgresServer.start();
                RoleSurvey survey = new RoleSurvey(Targets.login("postgres", "", "postgres"))) {
            BackendTarget target = Targets.target(0, primary.host(), primary.port(), "");
            assertThat(survey.isSynchronous(target, LIMIT)).isFalse();

            primary.execute("ALTER SYSTEM SET synchronous_standby_names = 'ANY 1 (*)'");
            primary.stop("fast");
            primary.restart();

            assertThat(survey.isSynchronous(target, LIMIT)).isTrue();
        }
    }

    private static void answerAllAlike(ServerSocket odd) {
        while (!odd.isClosed()) {
            try {
                Socket client = odd.accept();
                Thread.startVirtualThread(() -> answerAllAlike(client));
            } catch (IOException _) { // The test is over.
            }
        }
    }

    private static void answerAllAlike(Socket client) {
        try (client) {
            answerAllAlike(
                    new DataInputStream(client.getInputStream()),
                    new DataOutputStream(client.getOutputStream()));
        } catch (IOException _) { // The client has left.
        }
    }

    /// Each answer is one row with one column, `f`: a primary, in answer to the first question.
    private static void answerAllAlike(DataInputStream in, DataOutputStream out)
            throws IOException {
        int length = in.readInt();
        in.skipNBytes(length - 4L);
        if (length == CANCEL_OR_TLS) {
            out.write('N');
            in.skipNBytes(in.readInt() - 4L);
        }
        message(out, 'R', 0, 0, 0, 0);
        for (String parameter : PARAMETERS) {
            message(out, 'S', parameter.getBytes(StandardCharsets.US_ASCII));
        }
        message(out, 'Z', 'I');
        while (true) {
            in.readByte();
            in.skipNBytes(in.readInt() - 4L);
            message(
                    out, 'T', 0, 1, 'a', 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 25, 0xff, 0xff, 0xff, 0xff,
                    0xff, 0xff, 0, 0);
            message(out, 'D', 0, 1, 0, 0, 0, 1, 'f');
            message(out, 'C', "SELECT 1\0".getBytes(StandardCharsets.US_ASCII));
            message(out, 'Z', 'I');
        }
    }

    private static void message(DataOutputStream out, char type, int... body) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (int one : body) {
            bytes.write(one);
        }
        message(out, type, bytes.toByteArray());
    }

    private static void message(DataOutputStream out, char type, byte[] body) throws IOException {
        out.write(type);
        out.writeInt(4 + body.length);
        out.write(body);
    }
}
