package org.pgwatchdog.replication.sql;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.replication.ReplicationPlan;
import org.pgwatchdog.replication.session.Connector;
import org.pgwatchdog.replication.session.ServerSession;

/// Connects to real PostgreSQL servers.
///
/// @param servers those of this host, by their numbers
public record SqlConnector(Supplier<ReplicationPlan> plan, Map<Integer, LocalServer> servers)
        implements Connector {
    @Override
    public ServerSession open(ReplicationPlan.Member server, IntFunction<String> managedConninfo) {
        return new SqlSession(
                plan, server, Optional.ofNullable(servers.get(server.backend())), managedConninfo);
    }

    @Override
    public String tryPort(ReplicationPlan.Member server, Duration limit) {
        if (server.host().startsWith("/")) {
            return "";
        }
        try (Socket socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(server.host(), server.port()), (int) limit.toMillis());
            return "";
        } catch (UnknownHostException _) {
            return "";
        } catch (IOException e) {
            return e.toString();
        }
    }
}
