package org.pgwatchdog.bridge.access;

import java.time.Duration;
import org.pgwatchdog.session.LoginLine;
import org.pgwatchdog.session.LoginTarget;
import org.pgwatchdog.session.SessionException;

/// A login probe for the local Pgpool-II, which connects to the port that clients use.
public final class PoolEntrance {
    /// Pgpool's words for a main node that is not its first backend (native `pool_read_kind`); they are not translated.
    private static final String MIXED_UP = "unable to read message kind";

    private static final Duration LIMIT = Duration.ofSeconds(3);

    private final LoginLine line;

    /// @param login of a user whom the backends know; another one is only refused
    public PoolEntrance(LoginTarget login) {
        line = new LoginLine("pool-login", login, LoginTarget.Limits.of(LIMIT));
    }

    /// Logs in and out. True if pgpool has mixed up its backends, so that it refuses everybody.
    boolean isMixedUp() {
        try {
            line.open().close();
            return false;
        } catch (SessionException refusal) {
            return String.valueOf(refusal.getMessage()).contains(MIXED_UP);
        }
    }
}
