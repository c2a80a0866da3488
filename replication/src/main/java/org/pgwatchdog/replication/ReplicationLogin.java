package org.pgwatchdog.replication;

import java.io.IOException;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.database.Upstream;

/// The test login with which the readiness checks and `doctor` find out whether a server could follow another one.
final class ReplicationLogin {
    static final String APPLICATION_NAME = "pgwatchdog_readiness";

    private ReplicationLogin() {}

    /// Logs in as the WAL receiver would, but under a name that cannot be taken for a synchronous standby.
    static void attempt(LocalServer server, Upstream upstream) throws IOException {
        server.tryLogin(
                new Upstream(
                        upstream.conninfo() + " application_name=" + APPLICATION_NAME,
                        "",
                        upstream.password()),
                server.data().version());
    }
}
