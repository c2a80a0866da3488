package org.pgwatchdog.daemon.pool;

import java.io.IOException;
import java.time.Duration;
import org.pgwatchdog.command.CommandOutcome;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.database.service.UnitRequests;
import org.pgwatchdog.vip.SystemCalls;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies `bridge_dead_client_timeout` to one run of the local Pgpool-II. Used by one thread at a time; blocks, with a limit.
final class DeadClients {
    private static final Logger LOG = LoggerFactory.getLogger(DeadClients.class);
    private static final Duration REQUEST_MAX = Duration.ofSeconds(20);

    /// The pause after a failure, so that root does not start a program every few seconds.
    private static final Duration RETRY = Duration.ofMinutes(10);

    /// Linux waits at least this long before the first retransmission, and twice as long before each further one.
    private static final double FIRST_RETRANSMISSION_MILLIS = 200;

    private final ClientKeepalive keepalive;
    private final long mainPid;
    private TimeLimit retry = new TimeLimit(Duration.ZERO);
    private boolean applied;

    DeadClients(ClientKeepalive keepalive, long mainPid) {
        this.keepalive = keepalive;
        this.mainPid = mainPid;
    }

    /// Call it every few seconds, when Pgpool-II is listening.
    ///
    /// @return false if the timeout is configured but not in effect
    boolean check() {
        if (keepalive.timeout().isZero()) {
            return true;
        }
        if (!applied && retry.spent()) {
            retry = new TimeLimit(RETRY);
            applied = keepalive.applyTo(mainPid) || applyAsRoot();
        }
        resetUnacknowledged();
        return applied;
    }

    /// With Yama's `ptrace_scope`, as on Ubuntu, a user may not trace its own unrelated processes.
    private boolean applyAsRoot() {
        return UnitRequests.send(
                        "pgpool keepalive "
                                + keepalive.port()
                                + " "
                                + keepalive.timeout().toSeconds(),
                        REQUEST_MAX)
                .filter(CommandOutcome::succeeded)
                .isPresent();
    }

    /// Keepalives are not sent while data is unacknowledged. `TCP_USER_TIMEOUT` would also disconnect a client that only reads slowly.
    private void resetUnacknowledged() {
        long doublings =
                Math.round(
                        Math.log(keepalive.timeout().toMillis() / FIRST_RETRANSMISSION_MILLIS)
                                / Math.log(2));
        try {
            int count =
                    SystemCalls.resetUnacknowledged(keepalive.port(), (int) Math.max(4, doublings));
            if (count > 0) {
                LOG.info(
                        "closed connections of Pgpool-II whose clients no longer respond: count={}",
                        count);
            }
        } catch (IOException e) {
            LOG.debug("could not close the connections of dead clients", e);
        }
    }
}
