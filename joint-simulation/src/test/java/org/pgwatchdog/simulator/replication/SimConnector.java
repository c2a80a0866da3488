package org.pgwatchdog.simulator.replication;

import java.time.Duration;
import java.util.function.IntFunction;
import org.pgwatchdog.replication.ReplicationPlan;
import org.pgwatchdog.replication.session.Connector;
import org.pgwatchdog.replication.session.ServerSession;

/// Connects one daemon to the simulated servers.
record SimConnector(SimDaemon daemon) implements Connector {
    @Override
    public ServerSession open(ReplicationPlan.Member server, IntFunction<String> managedConninfo) {
        return new SimSession(daemon, daemon.world.databases.get(server.backend()));
    }

    @Override
    public String tryPort(ReplicationPlan.Member server, Duration limit) {
        SimPostgres database = daemon.world.databases.get(server.backend());
        if (!daemon.blockUntil(limit.toMillis(), () -> daemon.host.reaches(database.host))) {
            return "timeout";
        }
        return database.runs() ? "" : "connection refused";
    }
}
