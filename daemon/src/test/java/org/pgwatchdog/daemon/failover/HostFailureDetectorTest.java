package org.pgwatchdog.daemon.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.bridge.conf.SettingsResult;
import org.pgwatchdog.bridge.conf.TimeoutFactor;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.ClusterSnapshot.VipPhase;
import org.pgwatchdog.core.model.LostReason;
import org.pgwatchdog.core.model.MembershipStatus;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.core.model.QuorumStatus;
import org.pgwatchdog.core.model.WatchdogState;

/// Backend N runs on the host of node N, which is 127.0.0.N+1.
class HostFailureDetectorTest {
    private static final String NODE =
            """
            hostname%1$d = '127.0.0.%2$d'
            wd_port%1$d = 9000
            pgpool_port%1$d = 9999
            backend_hostname%1$d = '127.0.0.%2$d'
            backend_port%1$d = 5432
            """;

    private final List<Integer> silent = new ArrayList<>();
    private final List<HostFailureDetector.Question> asked = new ArrayList<>();
    private final List<Integer> refusing = new ArrayList<>();
    private HostFailureDetector.Answer answer = HostFailureDetector.Answer.NOTHING;
    private Duration inState = Duration.ofSeconds(1);
    private LostReason reason = LostReason.NOT_REACHABLE;
    private QuorumStatus quorum = QuorumStatus.EXIST;
    private Duration lastHeard = Duration.ofSeconds(1);
    private HostFailureDetector hosts;

    @TempDir private Path directory;

    @BeforeEach
    void configure() throws IOException {
        configureWith("");
    }

    private void configureWith(String lines) throws IOException {
        StringBuilder text = new StringBuilder("use_watchdog = on\nprimary_fencing = on\n" + lines);
        for (int node = 0; node < 3; node++) {
            text.append(NODE.formatted(node, node + 1));
        }
        Path file = Files.writeString(directory.resolve("pgpool.conf"), text);
        SettingsResult result = WatchdogSettings.load(List.of(file), OptionalInt.of(0));
        WatchdogSettings settings = ((SettingsResult.Loaded) result).settings();
        hosts =
                new HostFailureDetector(
                        settings,
                        CompletableFuture::new,
                        (_, question) -> {
                            asked.add(question);
                            return answer;
                        },
                        new HostFailureDetector.Listener() {
                            @Override
                            public void hostSilent(int backend) {
                                silent.add(backend);
                            }

                            @Override
                            public void refused(int backend) {
                                refusing.add(backend);
                            }
                        });
    }

    @Test
    void databaseOnTheHostOfALostNodeIsReportedIfItDoesNotAnswer() {
        hosts.look(cluster(WatchdogState.LOST, false));

        assertThat(silent).containsExactly(1);
    }

    @Test
    void hostThatHasNotBootedIsReportedOnlyWithAClusterRecord() throws IOException {
        hosts.look(cluster(WatchdogState.DEAD, false));
        assertThat(silent).isEmpty();

        configureWith(
                "wd_authkey = 'key'\nmanage_replication = on\nreplication_synchronous = on\n");
        hosts.look(cluster(WatchdogState.DEAD, false));

        assertThat(silent).containsExactly(1);
    }

    @Test
    void timeSinceTheStartCountsTowardsTheWaitForAHostThatHasNotBooted() throws IOException {
        configureWith(
                "wd_authkey = 'key'\nmanage_replication = on\nreplication_synchronous = on\n");
        inState = Duration.ZERO;
        ClusterSnapshot starting = cluster(WatchdogState.DEAD, false);
        for (int round = 0; round < 100; round++) {
            assertThat(hosts.pause(starting)).hasMillis(100);
            hosts.look(starting);
        }

        assertThat(asked.subList(0, 11)).containsOnly(HostFailureDetector.Question.PORT);
        assertThat(asked.subList(11, 99)).containsOnly(HostFailureDetector.Question.PORT_SOON);
        assertThat(hosts.pause(starting)).hasSeconds(1);
    }

    /// The life check waits for `wd_heartbeat_deadtime`.
    @Test
    void aLeaderDoesNotWaitForTheLossOfASilentStandby() {
        lastHeard = Duration.ofSeconds(7);
        hosts.look(cluster(WatchdogState.STANDBY, true));

        assertThat(silent).containsExactly(1);
    }

    @Test
    void aHostWithoutAQuorumMayBeTheOneThatIsCutOff() {
        quorum = QuorumStatus.ABSENT;
        hosts.look(cluster(WatchdogState.LOST, false));

        assertThat(silent).isEmpty();
    }

    @Test
    void databaseThatAnswersHasLostNothingButItsWatchdog() {
        answer = HostFailureDetector.Answer.CONNECTION;
        hosts.look(cluster(WatchdogState.LOST, false));

        assertThat(silent).isEmpty();
    }

    @Test
    void databaseThatRefusesHasDiedWithItsWatchdogUnlessThatSaidGoodbye() {
        answer = HostFailureDetector.Answer.REFUSAL;

        hosts.look(cluster(WatchdogState.SHUTDOWN, false));
        assertThat(refusing).isEmpty();
        hosts.look(cluster(WatchdogState.LOST, false));

        assertThat(refusing).containsExactly(1);
        assertThat(silent).isEmpty();
    }

    /// Its watchdog says goodbye first, and then PostgreSQL stops.
    @Test
    void databaseOnAHostThatIsRebootedIsReported() {
        hosts.look(cluster(WatchdogState.SHUTDOWN, false));

        assertThat(silent).containsExactly(1);
    }

    @Test
    void nobodyIsAskedForNodesThatAreThere() {
        hosts.look(cluster(WatchdogState.STANDBY, true));

        assertThat(silent).isEmpty();
    }

    @Test
    void aLeaderLooksAgainWhenAStandbyWillCountAsSilent() {
        lastHeard = Duration.ofMillis(500);
        assertThat(hosts.pause(cluster(WatchdogState.STANDBY, true))).hasSeconds(1);

        lastHeard = Duration.ofMillis(1500);
        lastHeard = lastHeard.plus(hosts.pause(cluster(WatchdogState.STANDBY, true)));
        hosts.look(cluster(WatchdogState.STANDBY, true));

        assertThat(lastHeard).hasMillis(1800);
        assertThat(silent).containsExactly(1);
    }

    @Test
    void theHostOfALeaderThatWasJustReplacedForItsSilenceGetsLittleTime() {
        reason = LostReason.MISSING_BEACON_REPLIES;
        hosts.look(cluster(WatchdogState.LOST, false));
        inState = Duration.ofSeconds(3);
        hosts.look(cluster(WatchdogState.LOST, false));

        assertThat(asked)
                .containsExactly(
                        HostFailureDetector.Question.PORT_SOON, HostFailureDetector.Question.PORT);
    }

    /// After a good-bye the primary is not suspended, and may only be busy.
    @Test
    void postgresqlItselfMustAnswerBesideAWatchdogThatDiedAndStaysAway() {
        hosts.look(cluster(WatchdogState.LOST, false));
        inState = Duration.ofSeconds(5);
        hosts.look(cluster(WatchdogState.SHUTDOWN, false));
        hosts.look(cluster(WatchdogState.LOST, false));

        assertThat(asked)
                .containsExactly(
                        HostFailureDetector.Question.PORT,
                        HostFailureDetector.Question.PORT,
                        HostFailureDetector.Question.SERVER);
    }

    @Test
    void forAServerThatTakesNoConnectionOnlyItsPortAnswers() throws Exception {
        InetAddress host = InetAddress.getLoopbackAddress();
        try (ServerSocket suspended = new ServerSocket(0, 5, host)) {
            int port = suspended.getLocalPort();

            assertThat(
                            HostFailureDetector.answers(
                                    host,
                                    port,
                                    HostFailureDetector.Question.PORT,
                                    new TimeoutFactor(1)))
                    .isEqualTo(HostFailureDetector.Answer.CONNECTION);
            assertThat(
                            HostFailureDetector.answers(
                                    host,
                                    port,
                                    HostFailureDetector.Question.SERVER,
                                    new TimeoutFactor(1)))
                    .isEqualTo(HostFailureDetector.Answer.NOTHING);
        }
    }

    /// @param state of node 1
    private ClusterSnapshot cluster(WatchdogState state, boolean reachable) {
        return new ClusterSnapshot(
                NodeId.of(0),
                Optional.of(NodeId.of(0)),
                1,
                quorum,
                2,
                2,
                2,
                true,
                VipPhase.ESCALATED,
                List.of(
                        node(0, WatchdogState.LEADER, true, Optional.empty()),
                        node(1, state, reachable, Optional.of(lastHeard)),
                        node(2, WatchdogState.STANDBY, true, Optional.of(Duration.ZERO))),
                Optional.empty(),
                false);
    }

    private NodeSnapshot node(
            int id, WatchdogState state, boolean reachable, Optional<Duration> lastHeard) {
        return new NodeSnapshot(
                new NodeAddress(NodeId.of(id), "127.0.0." + (id + 1), 9000, 9999),
                state,
                inState,
                MembershipStatus.MEMBER,
                "node" + id,
                "",
                1,
                Optional.of(reason).filter(_ -> !reachable),
                lastHeard,
                NodeSnapshot.Kind.PGWATCHDOG,
                "4.3",
                true,
                reachable,
                state == WatchdogState.STANDBY);
    }
}
