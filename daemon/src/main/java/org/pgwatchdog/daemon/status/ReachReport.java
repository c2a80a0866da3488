package org.pgwatchdog.daemon.status;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.json.JsonOut;

/// What this node can reach: pgpool through the virtual IP, hosts outside the cluster, and the state of its
/// availability zone.
///
/// @param vip empty on a node that cannot test it, because it holds the address or there is none
/// @param zone empty unless `aws_az_check` is on and a first result exists
/// @param outside empty without `np_targets`
/// @param peers recent reports of peers about the virtual IP; without peers that cannot test it or do not report
/// @param duplicates the MAC addresses of machines other than the leader that answer for the virtual IP
public record ReachReport(
        Optional<Vip> vip,
        Optional<Zone> zone,
        Optional<Outside> outside,
        Map<NodeId, Peer> peers,
        List<String> duplicates) {
    /// Nothing is monitored.
    public static final ReachReport NONE =
            new ReachReport(
                    Optional.empty(), Optional.empty(), Optional.empty(), Map.of(), List.of());

    public ReachReport {
        peers = Map.copyOf(peers);
        duplicates = List.copyOf(duplicates);
    }

    /// Whether peers have tested the virtual IP, and none of them reaches it.
    public boolean isMissedByPeers() {
        return !peers.isEmpty() && peers.values().stream().noneMatch(Peer::ok);
    }

    /// A peer's report on whether it reaches pgpool through the virtual IP.
    ///
    /// @param ok false after several failed attempts
    /// @param since when this result began
    /// @param latency the duration of its last successful attempt
    public record Peer(boolean ok, Instant since, Optional<Duration> latency) {
        JsonOut toJson() {
            return new JsonOut()
                    .put("ok", ok)
                    .put("since", since)
                    .put("latencyMs", latency.map(ReachReport::millis));
        }
    }

    /// The last attempt to reach pgpool through the virtual IP.
    ///
    /// @param since when the current series of successes or failures began
    /// @param latency the time until pgpool answered; empty if it did not
    /// @param via the address that answered
    /// @param error the step at which a failed attempt ended
    public record Vip(
            boolean ok,
            Instant checkedAt,
            Instant since,
            Optional<Duration> latency,
            Optional<String> via,
            Optional<String> error) {
        JsonOut toJson() {
            return new JsonOut()
                    .put("ok", ok)
                    .put("checkedAt", checkedAt)
                    .put("since", since)
                    .put("latencyMs", latency.map(ReachReport::millis))
                    .put("via", via)
                    .put("error", error);
        }
    }

    /// The availability zone as AWS reports it.
    ///
    /// @param name as configured or discovered; may be empty
    /// @param state the state that AWS reports, or `unknown`
    /// @param messages the explanations that AWS gives
    /// @param since when this node first saw this state
    /// @param error why the state is unknown
    /// @param problem the current problem with its remedy, if there is one
    public record Zone(
            String name,
            String state,
            List<String> messages,
            Instant checkedAt,
            Instant since,
            Optional<String> error,
            Optional<KnownProblem> problem) {
        public Zone {
            messages = List.copyOf(messages);
        }

        JsonOut toJson() {
            return new JsonOut()
                    .putOrNull("name", name)
                    .put("state", state)
                    .put("messages", messages)
                    .put("checkedAt", checkedAt)
                    .put("since", since)
                    .put("error", error)
                    .put("code", problem.map(KnownProblem::code))
                    .put("remedy", problem.map(KnownProblem::remedy));
        }
    }

    /// The hosts outside the cluster (`np_targets`).
    ///
    /// @param detail the observation at the last change; empty before the first one
    public record Outside(boolean reached, Optional<Instant> since, String detail) {
        JsonOut toJson() {
            return new JsonOut().put("reached", reached).put("since", since).put("detail", detail);
        }
    }

    /// In milliseconds, with two decimals.
    private static double millis(Duration latency) {
        return Math.round(latency.toNanos() / 1e6 * 100) / 100.0;
    }
}
