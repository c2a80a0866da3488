package org.pgwatchdog.bridge.health;

import java.time.Duration;
import org.pgwatchdog.session.PoolPassword;
import org.pgwatchdog.session.SessionException;

/// Checks on demand whether a backend accepts a login, for `pcp_node_info` and in relay mode. Keeps no session between
/// two probes; at most one login per backend runs at a time. Thread-safe; blocks: call it from a worker thread.
public final class BackendProbe implements AutoCloseable {
    static final String SESSION_NAME = "pgwatchdog_probe";

    private final ProbeLines lines = new ProbeLines("probe", SESSION_NAME);

    /// Logs in as the health check does and asks for the role.
    ///
    /// @param limit for everything together, 250 ms or more; `connect_timeout` may end it earlier
    public ProbeOutcome probe(BackendTarget target, Duration limit) {
        return probe(target, target.login(), limit);
    }

    /// The same without a password, as `pg_isready` asks: a server that wants one has answered, and logs nothing. That saves
    /// both sides the computing of SCRAM.
    public ProbeOutcome knock(BackendTarget target, Duration limit) {
        Login login =
                new Login(target.login().user(), PoolPassword.NONE, target.login().database());
        return probe(target, login, limit);
    }

    private ProbeOutcome probe(BackendTarget target, Login login, Duration limit) {
        try {
            return lines.ask(
                    target,
                    login,
                    limit,
                    (session, budget) ->
                            new ProbeOutcome.Answered(
                                    RoleQueries.role(session, budget.asTimeout())));
        } catch (SessionException e) {
            return RoleQueries.failed(e);
        }
    }

    @Override
    public void close() {
        lines.close();
    }
}
