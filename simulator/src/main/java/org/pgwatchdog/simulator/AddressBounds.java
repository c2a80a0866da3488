package org.pgwatchdog.simulator;

import java.time.Duration;
import org.pgwatchdog.core.model.Durations;

/// The longest times for which the virtual IP may be on the wrong host. With native voters the protocol is not a
/// consensus protocol, so such states can only be limited in time, not excluded.
///
/// @param alone how long a leader without contact to a majority may keep the address
/// @param aloneUnwatched the same if its life check does not watch all nodes yet
/// @param splitBrain how long two leaders may both hold the address, during a cut or after it
/// @param notLeading how long a node that no longer leads may keep the address
record AddressBounds(
        Duration alone, Duration aloneUnwatched, Duration splitBrain, Duration notLeading) {
    static AddressBounds of(NodeSettings.Waits waits) {
        // The release may have to wait for an operation in progress.
        Duration release = waits.patience().plus(VipConduct.PROMPT.slowest());
        // Silence is noticed after the deadtime. A process that was frozen adds two keepalives, and
        // a datagram may have been late.
        Duration detection =
                waits.deadtime()
                        .plus(waits.keepalive().multipliedBy(3))
                        .plus(NetworkTimes.DATAGRAM_LATE_MAX);
        Duration slack = Duration.ofSeconds(2);
        // The others notice a leader that cannot send, and close its connections. If it can no
        // longer receive just then, it does not learn of that and must notice their silence itself,
        // so the detection counts twice.
        Duration alone = detection.multipliedBy(2).plus(release).plus(slack);
        // Silence counts only after a first heartbeat (protocol v4, 15.3). Before that, a leader
        // notices by its beacons: the first after 5 s, then one every 10 s, until four are
        // unanswered for 5 s each (10.5).
        Duration beacons = Duration.ofSeconds(5 + 3 * 10 + 5 + 10);
        Duration aloneUnwatched = Durations.longer(alone, beacons.plus(release).plus(slack));
        // After a heal: TCP repetition, a new connection, its ADD NODE, the comparison of the
        // leaders, the release.
        Duration meet =
                NetworkTimes.REPEAT_MAX
                        .plus(Duration.ofSeconds(11))
                        .plus(NetworkTimes.CONNECT_TIMEOUT);
        return new AddressBounds(
                alone, aloneUnwatched, aloneUnwatched.plus(meet), release.plus(slack));
    }
}
