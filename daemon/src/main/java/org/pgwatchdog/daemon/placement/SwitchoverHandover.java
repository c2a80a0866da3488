package org.pgwatchdog.daemon.placement;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.pgwatchdog.bridge.access.ClientHold;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.WatchdogState;
import org.pgwatchdog.daemon.peer.PeerRequests;
import org.pgwatchdog.daemon.peer.RequestFailure;
import org.pgwatchdog.daemon.peer.RequestType;

/// Moves the leadership to the successor's node at the beginning of a switchover. Thread-safe; the methods block, with a limit.
///
/// That node first makes the clients of its Pgpool-II wait. The sessions that the move terminates therefore reconnect only
/// once, when the new primary is ready. A move after the promotion would reset the connections that have waited for it.
public final class SwitchoverHandover {
    /// How long the check of the successor's node may take. Clients are still served meanwhile.
    private static final Duration CHECK_MAX = Duration.ofSeconds(15);

    /// How long each of the two nodes waits for the election.
    private static final Duration ELECTION_MAX = Duration.ofSeconds(15);

    /// How long an announcement is valid, and how long clients wait if no switchover follows it.
    private static final Duration VALIDITY = Duration.ofSeconds(5);

    private static final String PREFIX = "expect-switchover ";

    /// The request names the primary and its successor, and the reply repeats it.
    static final RequestType<String, String> TYPE =
            new RequestType<>(
                    PREFIX,
                    RequestType.Codec.TEXT,
                    RequestType.Codec.TEXT.withPrefix(PREFIX),
                    _ -> "",
                    _ -> Duration.ofSeconds(2),
                    RequestType.Tls.OPTIONAL);

    private final PrimaryFollower follower;
    private final PeerRequests peers;
    private final ClientHold clients;
    private final AtomicReference<Optional<Announcement>> expected =
            new AtomicReference<>(Optional.empty());

    private record Announcement(String backends, TimeLimit validity) {}

    public SwitchoverHandover(PrimaryFollower follower, PeerRequests peers, ClientHold clients) {
        this.follower = follower;
        this.peers = peers;
        this.clients = clients;
        peers.register(TYPE, (_, backends) -> Optional.of(expect(backends)));
    }

    /// Whether `leader_follows_primary = 'at_promotion'` is in effect.
    public boolean isOn() {
        return follower.followsAtPromotion();
    }

    /// Runs on the leader.
    ///
    /// @return whether it has tried to hand over, which it does only once for each switchover
    public boolean handOver(int old, int successor) {
        NodeId next = follower.leaderOfSwitchover(successor).orElse(null);
        if (next == null) {
            return false;
        }
        long term = follower.cluster().map(ClusterSnapshot::term).orElse(0L);
        String cause = "backend " + successor + " on its host is about to become the primary";
        if (follower.move(next, cause, CHECK_MAX, () -> announce(next, old, successor))) {
            boolean _ = follower.await(ELECTION_MAX, now -> now.term() > term && isLed(now));
            // A route, a DNS record or a load balancer can still lead clients here.
            Task.run("client-hold", () -> clients.holdAfterLogins(VALIDITY));
        }
        return true;
    }

    private static boolean isLed(ClusterSnapshot now) {
        WatchdogState state = now.localNode().state();
        return now.quorum().permitsEscalation()
                && (state == WatchdogState.STANDBY || state == WatchdogState.LEADER);
    }

    private Optional<String> announce(NodeId next, int old, int successor) {
        try {
            String _ = peers.ask(next, TYPE, backends(old, successor));
            return Optional.empty();
        } catch (RequestFailure e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private String expect(String backends) {
        clients.holdAfterLogins(VALIDITY);
        expected.set(Optional.of(new Announcement(backends, new TimeLimit(VALIDITY))));
        return backends;
    }

    /// Runs on the new leader. It waits for the primary's node to join, because the core would otherwise have the primary
    /// terminated instead of shut down.
    ///
    /// @return whether the previous leader has announced this switchover, and it can begin now
    public boolean takeOver(int old, int successor, Set<NodeId> besideOld) {
        return expected.getAndSet(Optional.empty())
                        .filter(one ->
                                one.backends().equals(backends(old, successor))
                                        && !one.validity().spent())
                        .isPresent()
                && follower.await(
                        ELECTION_MAX,
                        now ->
                                now.nodes().stream()
                                        .anyMatch(one ->
                                                besideOld.contains(one.id())
                                                        && one.joined()
                                                        && one.state() == WatchdogState.STANDBY));
    }

    private static String backends(int old, int successor) {
        return old + " " + successor;
    }
}
