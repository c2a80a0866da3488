package org.pgwatchdog.daemon.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pgwatchdog.daemon.failover.ServerRole;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Report.State;

/// The health checks of a cluster whose primary is backend 0. Backend 1 confirms its commits, backend 2 does not, and an operator
/// has detached backend 3.
class DatabaseCheckPortTest {
    private static final ClusterView LED = new ClusterView(true, false, 0, Set.of(0, 1, 2));
    private static final ClusterView NO_LEADER = ClusterView.OUT_OF_TOUCH;
    private static final ClusterRecord RECORD =
            new ClusterRecord(1, 0, 1, Set.of(1), Set.of(), Set.of(3));
    private static final Optional<Boolean> PERMITTED = Optional.of(true);
    private static final Optional<Boolean> FENCED = Optional.of(false);
    private static final Optional<Boolean> UNFENCED = Optional.empty();

    private static final List<String> PATHS =
            List.of(
                    "/",
                    "/primary",
                    "/master",
                    "/read-write",
                    "/remote-replica",
                    "/replica",
                    "/read-only",
                    "/quorum",
                    "/synchronous",
                    "/sync",
                    "/read-only-quorum",
                    "/read-only-sync",
                    "/asynchronous",
                    "/async",
                    "/health");

    private final MultiThreadIoEventLoopGroup group =
            new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private volatile Optional<ServerRole> role = Optional.empty();
    private volatile OptionalLong lag = OptionalLong.of(2048);
    private final DatabaseCheckPort port =
            new DatabaseCheckPort(group.next(), () -> role, _ -> lag);
    private InetSocketAddress address;

    @BeforeEach
    void open() throws IOException {
        address = port.start(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    @AfterEach
    void close() {
        port.close();
        var _ = group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    @Test
    void eachServerPassesTheChecksOfItsRole() throws IOException {
        assertThat(passed(0, State.PRIMARY, LED, PERMITTED))
                .containsExactly(
                        "/",
                        "/primary",
                        "/master",
                        "/read-write",
                        "/read-only",
                        "/read-only-quorum",
                        "/read-only-sync",
                        "/health");
        assertThat(passed(1, State.STANDBY, LED, FENCED))
                .containsExactly(
                        "/replica",
                        "/read-only",
                        "/quorum",
                        "/synchronous",
                        "/sync",
                        "/read-only-quorum",
                        "/read-only-sync",
                        "/health");
        assertThat(passed(2, State.STANDBY, LED, FENCED))
                .containsExactly("/replica", "/read-only", "/asynchronous", "/async", "/health");
        assertThat(passed(3, State.STANDBY, LED, FENCED)).containsExactly("/health");
        assertThat(passed(0, State.STOPPED, LED, PERMITTED)).isEmpty();
    }

    @Test
    void aStandbyAtAnotherSiteServesOnlyItsOwnReaders() throws IOException {
        Report standby = Report.of(3, State.STANDBY);
        for (ClusterView view : List.of(LED, NO_LEADER)) {
            role =
                    Optional.of(
                            new ServerRole(
                                    standby.with(standby.details().with(Details.Flag.REMOTE)),
                                    view,
                                    ClusterRecord.NONE,
                                    FENCED,
                                    false));

            assertThat(status("GET", "/remote-replica")).isEqualTo(200);
            assertThat(status("GET", "/remote-replica?lag=1kB")).isEqualTo(503);
            assertThat(status("GET", "/replica")).isEqualTo(503);
        }
    }

    @Test
    void hostWithoutAServerPassesNothing() throws IOException {
        assertThat(status("GET", "/health")).isEqualTo(503);
    }

    @Test
    void changeOfTheLeaderChangesNoAnswer() throws IOException {
        assertThat(passed(0, State.PRIMARY, NO_LEADER, PERMITTED)).contains("/primary");
        assertThat(passed(1, State.STANDBY, NO_LEADER, FENCED)).contains("/replica", "/sync");
        assertThat(passed(3, State.STANDBY, NO_LEADER, FENCED)).containsExactly("/health");
    }

    @Test
    void onlyOneServerIsThePrimary() throws IOException {
        assertThat(passed(0, State.PRIMARY, LED, FENCED)).as("its permit has expired").isEmpty();
        assertThat(passed(1, State.PRIMARY, LED, PERMITTED))
                .as("another one is known")
                .containsExactly("/health");
        assertThat(passed(1, State.PRIMARY, LED, UNFENCED)).containsExactly("/health");
        assertThat(passed(0, State.PRIMARY, NO_LEADER, UNFENCED))
                .as("it may have been replaced")
                .containsExactly("/health");
        assertThat(passed(0, State.PRIMARY, LED, UNFENCED)).contains("/primary");
    }

    @Test
    void inMaintenanceModeTheRecordedPrimaryNeedsNoLeader() throws IOException {
        role =
                Optional.of(
                        new ServerRole(
                                Report.of(0, State.PRIMARY), NO_LEADER, RECORD, UNFENCED, true));

        assertThat(status("GET", "/primary")).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({
        "GET, /replica?lag=2048, 200",
        "HEAD, /replica?lag=2047, 503",
        "OPTIONS, /replica?lag=2kB, 200",
        "GET, /read-only?lag=1kb, 503",
        "GET, /sync?lag=16%20MB, 200",
        "GET, /replica?lag=999999999999999999TB, 200",
        "GET, /replica?lag=10s, 400",
        "GET, /replica?lag=-1, 400",
        "GET, /replica?lag=, 400",
        "GET, /replica?lag=%zz, 400",
        "GET, /replica?lag=1GB&lag=1, 400",
        "GET, /replica?zone=a, 400",
        "GET, /leader, 404",
        "GET, /status, 404",
        "GET, /metrics, 404"
    })
    void requestToAStandbyThatLagsTwoKilobytes(String method, String target, int expected)
            throws IOException {
        be(1, State.STANDBY, LED, FENCED);

        assertThat(status(method, target)).isEqualTo(expected);
    }

    @Test
    void unknownLagExceedsEveryLimit() throws IOException {
        be(1, State.STANDBY, NO_LEADER, FENCED);
        lag = OptionalLong.empty();

        assertThat(status("GET", "/replica?lag=1TB")).isEqualTo(503);
        assertThat(status("GET", "/replica")).isEqualTo(200);
    }

    private void be(int backend, State state, ClusterView view, Optional<Boolean> permitted) {
        role =
                Optional.of(
                        new ServerRole(Report.of(backend, state), view, RECORD, permitted, false));
    }

    private List<String> passed(
            int backend, State state, ClusterView view, Optional<Boolean> permitted)
            throws IOException {
        be(backend, state, view, permitted);
        List<String> passed = new ArrayList<>();
        for (String path : PATHS) {
            int status = status("GET", path);
            assertThat(status).isIn(200, 503);
            if (status == 200) {
                passed.add(path);
            }
        }
        return passed;
    }

    /// Asks as HAProxy does, without a Host header.
    private int status(String method, String target) throws IOException {
        try (Socket socket = new Socket(address.getAddress(), address.getPort())) {
            socket.setSoTimeout(20_000);
            String request = method + " " + target + " HTTP/1.0\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            String response =
                    new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
            return Integer.parseInt(response.split(" ", -1)[1]);
        }
    }
}
