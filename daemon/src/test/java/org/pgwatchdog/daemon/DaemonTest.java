package org.pgwatchdog.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.message.RecoveryPhase;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.daemon.wiring.StartupFailure;
import org.pgwatchdog.session.testing.FreePorts;

/// Whole nodes in this process, on loopback, with scripts for a virtual IP.
@Tag("slow")
class DaemonTest extends TwoDaemons {

    @Test
    void twoNodesElectALeaderWhoRaisesTheVipAndHandsItOverOnStop() throws Exception {
        Daemon zero = started(0);
        Daemon one = started(1);
        await().atMost(LIMIT)
                .until(() -> status(0).getAsJsonObject("vip").get("held").getAsBoolean());
        await().atMost(LIMIT).until(() -> stateOf(1).equals("STANDBY"));
        assertThat(Files.readString(directory.resolve("vip"))).startsWith("0");
        // What pcp_watchdog_info of 4.8 shows as "Lifecheck Started".
        await().atMost(LIMIT)
                .until(() ->
                        zero.pulse().join() instanceof ClusterSnapshot seen
                                && seen.localNode().lifecheckStarted());
        assertThat(httpStatus(0, "/leader")).isEqualTo(200);
        assertThat(httpStatus(1, "/leader")).isEqualTo(503);
        assertThat(httpStatus(1, "/readyz")).isEqualTo(200);
        assertThat(httpStatus(0, "/")).isEqualTo(200);
        for (RecoveryPhase phase : RecoveryPhase.values()) {
            ControlAnswer told = ask(1, new ControlRequest.Recovery(phase, false));
            assertThat(told.done()).as(told.text()).isTrue();
            assertThat(told.text()).contains("agreed: node 0");
        }

        zero.stop("test");
        assertThat(zero.await()).isZero();
        assertThat(directory.resolve("0/.s.PGWATCHDOG." + ports[0])).doesNotExist();
        assertThat(directory.resolve("0/.s.PGPOOLWD_CMD." + ports[0])).doesNotExist();
        await().atMost(LIMIT).untilAsserted(() -> assertThat(stateOf(1)).isNotEqualTo("STANDBY"));
        one.stop("test");
        assertThat(one.await()).isZero();
        assertThat(directory.resolve("vip")).doesNotExist();
    }

    @Test
    void aNodeThatIsCutOffStartsAndLeavesLeadershipToTheOther() throws Exception {
        extra = "np_targets = 'tcp:127.0.0.1:" + FreePorts.next() + "'\nnp_action = 'step-down'\n";
        started(0);
        await().atMost(LIMIT)
                .until(() -> !status(0).getAsJsonObject("outside").get("reached").getAsBoolean());
        extra = "";
        started(1);
        await().atMost(LIMIT).until(() -> stateOf(1).equals("LEADER"));
        await().atMost(LIMIT).until(() -> stateOf(0).equals("STANDBY"));
        await().atMost(LIMIT)
                .until(() -> status(1).getAsJsonObject("vip").get("held").getAsBoolean());

        Files.writeString(config(0), "np_targets = ''\n", java.nio.file.StandardOpenOption.APPEND);
        assertThat(ask(0, new ControlRequest.Reload()).text()).contains("applied: np_targets");
        assertThat(status(0).get("outside").isJsonNull()).isTrue();
        assertThat(ask(1, new ControlRequest.Switchover(OptionalInt.empty())).done()).isTrue();
        await().atMost(LIMIT).until(() -> stateOf(0).equals("LEADER"));
    }

    @Test
    void takenWatchdogPortIsOneLineAndExitCodeOne() throws Exception {
        try (ServerSocket other = new ServerSocket(ports[0], 1, InetAddress.getLoopbackAddress())) {
            assertThat(other.isBound()).isTrue();
            Daemon daemon = daemon(0);
            StartupFailure failure = catchThrowableOfType(StartupFailure.class, daemon::start);
            assertThat(failure.exitCode()).isEqualTo(1);
            assertThat(failure.getMessage())
                    .contains(String.valueOf(ports[0]))
                    .contains("use_watchdog")
                    .doesNotContain("\n");
            assertThat(daemon.await()).isEqualTo(1);
        }
    }

    @Test
    void aTakenPortOfTheStatusPageCostsNoVirtualIp() throws Exception {
        try (ServerSocket other = new ServerSocket(http[0], 1, InetAddress.getLoopbackAddress())) {
            assertThat(other.isBound()).isTrue();
            started(0);
            started(1);
            await().atMost(LIMIT)
                    .until(() -> status(0).getAsJsonObject("vip").get("held").getAsBoolean());
        }
        await().atMost(LIMIT).ignoreExceptions().until(() -> httpStatus(0, "/leader") == 200);
    }

    @Test
    void dumpWritesTheFlightRecorder() throws Exception {
        started(0);
        ControlAnswer answer = ask(0, new ControlRequest.Dump());
        assertThat(answer.done()).isTrue();
        Path file = Path.of(answer.text().substring(answer.text().indexOf('/')));
        assertThat(Files.readAllLines(file).getFirst()).contains("pgwatchdog-flight/2");
    }

    private int httpStatus(int id, String path) throws Exception {
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpRequest request =
                    HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + http[id] + path))
                            .timeout(LIMIT)
                            .build();
            return client.send(request, HttpResponse.BodyHandlers.ofString()).statusCode();
        }
    }
}
