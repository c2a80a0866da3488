package org.pgwatchdog.daemon.bridge;

import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntPredicate;
import org.pgwatchdog.bridge.conf.BridgeSettings.Backend;
import org.pgwatchdog.daemon.reach.TcpProbe;
import org.pgwatchdog.session.ServerAddresses;

/// Notices within milliseconds that a primary has ended, by a connection on which nothing is sent. PostgreSQL logs none of them.
///
/// @param backends by their numbers
/// @param synchronous whether the commits of a backend wait for a standby
record PrimaryLivenessProbe(List<Backend> backends, IntPredicate synchronous)
        implements FollowGuard.Primaries {
    /// How long one connection is kept. The process that holds it may outlive its server.
    private static final Duration HOLD = Duration.ofMillis(250);

    /// The kernel repeats a lost packet after a second, and again after three.
    private static final Duration CONNECT_MAX = Duration.ofMillis(1500);

    /// The pause after a connection that the server has closed: its other processes may be about to end.
    private static final Duration AFTER_CLOSE = Duration.ofMillis(10);

    @Override
    public boolean isSynchronous(int backend) {
        return synchronous.test(backend);
    }

    @Override
    public boolean staysUp(int id) {
        Backend backend = backends.get(id);
        if (backend.host().startsWith("/")) {
            LockSupport.parkNanos(HOLD.toNanos());
            return true;
        }
        try (Socket socket = ServerAddresses.connect(backend.host(), backend.port(), CONNECT_MAX)) {
            hold(socket);
            return true;
        } catch (IOException _) {
            return answersAfterAll(backend);
        }
    }

    /// Asks once more, because one lost packet or a name server's fault must not end a long copy.
    private static boolean answersAfterAll(Backend backend) {
        return switch (TcpProbe.of(backend.host(), backend.port(), CONNECT_MAX)) {
            case TcpProbe.Answered _ -> true;
            case TcpProbe.Refused _, TcpProbe.Silent _, TcpProbe.Rejected _ -> false;
            case TcpProbe.Unreachable _ -> {
                LockSupport.parkNanos(HOLD.toNanos());
                yield true;
            }
        };
    }

    private static void hold(Socket socket) {
        try {
            socket.setSoTimeout((int) HOLD.toMillis());
            int _ = socket.getInputStream().read();
        } catch (IOException _) {
            // The time is over, or the server has ended: the next connection tells which.
        }
        LockSupport.parkNanos(AFTER_CLOSE.toNanos());
    }
}
