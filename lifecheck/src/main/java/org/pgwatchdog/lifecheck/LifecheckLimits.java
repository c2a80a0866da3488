package org.pgwatchdog.lifecheck;

import java.time.Duration;
import org.pgwatchdog.core.model.Durations;

/// The limits of the life check.
public final class LifecheckLimits {
    /// Minimum of all periods and deadtimes. Shorter ones would depend on scheduling delays.
    public static final Duration PERIOD_MIN = Duration.ofMillis(10);

    /// Maximum of all periods.
    public static final Duration PERIOD_MAX = Duration.ofDays(1);

    /// Default time limit of a check of a trusted server. The native `ping -q -c3` takes slightly more than 2 s for a
    /// live host.
    public static final Duration TRUSTED_TIMEOUT_DEFAULT = Duration.ofSeconds(5);

    /// Default interval between two checks of the local pgpool, so that its death is noticed within a second.
    public static final Duration LOCAL_PERIOD_DEFAULT = Duration.ofMillis(250);

    /// Time limit of a connection attempt to the local port.
    public static final Duration LOCAL_CONNECT_MAX = Duration.ofMillis(500);

    /// The interval between two questions whether the local pgpool hangs.
    public static final Duration HANG_PERIOD = Duration.ofSeconds(5);

    /// How long pgpool's port has to answer then, and again its PCP port.
    public static final Duration HANG_ANSWER_MAX = Duration.ofSeconds(2);

    /// Maximum number of events that wait for the life check's thread. Further heartbeats are dropped and counted,
    /// which only a flood or a long pause can cause. Natives lose them in the socket buffer instead.
    public static final int QUEUE_MAX = 4096;

    /// Minimum interval between two log lines about the same problem.
    public static final Duration LOG_REPEAT = Duration.ofMinutes(1);

    /// How long `close` waits for the life check's thread.
    public static final Duration CLOSE_MAX = Duration.ofSeconds(2);

    /// How long the look-up of a peer's name may take before its first heartbeat. Later ones use the last addresses.
    public static final Duration LOOK_UP_MAX = Duration.ofSeconds(20);

    /// Time limit for opening a heartbeat socket. It normally takes milliseconds, but the thread may wait for seconds
    /// on a machine that is just starting many programs.
    public static final Duration SOCKET_OPEN_MAX = Duration.ofSeconds(30);

    /// How long to wait until a heartbeat socket or its thread has closed. They close even after this time.
    public static final Duration SOCKET_CLOSE_MAX = Duration.ofSeconds(5);

    /// Maximum number of trusted servers per node; natives have no limit.
    public static final int TRUSTED_SERVERS_MAX = 64;

    /// The interval between two checks of `np_targets`. Each target has three quarters of it to answer.
    public static final Duration OUTSIDE_PERIOD = Duration.ofSeconds(2);

    /// The number of rounds without any answer after which the node counts as cut off. More than one, because a packet
    /// may be lost or an answer slow.
    public static final int OUTSIDE_ROUNDS = 3;

    /// Maximum number of entries in `np_targets`.
    public static final int OUTSIDE_TARGETS_MAX = 16;

    /// Time limit for connecting through the virtual IP, and again for pgpool's answer.
    public static final Duration VIP_PROBE_MAX = Duration.ofSeconds(2);

    /// The number of failed attempts in a row after which the virtual IP counts as unreachable. A takeover may cause
    /// one.
    public static final int VIP_MISSES = 2;

    /// How often the query method looks for silent peers that have never answered. The heartbeat method does that with
    /// each check.
    public static final Duration UNHEARD_PERIOD = Duration.ofSeconds(1);

    /// Time limit for connecting to such a peer's pgpool, and again for its answer.
    public static final Duration GREETING_MAX = Duration.ofSeconds(2);

    /// Time limit for finding out whether the local pgpool is only full. After it, the query counts as failed.
    static final Duration FULL_POOL_MAX = Duration.ofSeconds(10);

    private LifecheckLimits() {}

    /// The time limit of a query probe for connecting, and again for the answer. It is the native limit (`wd_interval`
    /// / 2 + 1 s, wd_lifecheck.c `create_conn`), but not longer than the interval or one second, whichever is longer.
    public static Duration queryLimit(Duration interval) {
        Duration nativeLimit = Durations.half(interval).plusSeconds(1);
        return Durations.shorter(nativeLimit, Durations.longer(interval, Duration.ofSeconds(1)));
    }

    static void requirePeriod(String name, Duration value) {
        if (value.compareTo(PERIOD_MIN) < 0 || value.compareTo(PERIOD_MAX) > 0) {
            throw new IllegalArgumentException(
                    name + " is " + value.toMillis() + " ms, not within 10 ms to one day");
        }
    }
}
