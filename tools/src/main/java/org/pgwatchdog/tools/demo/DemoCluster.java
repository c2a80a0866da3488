package org.pgwatchdog.tools.demo;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.tools.client.Status;

/// The cluster of the demonstration: three nodes in their own processes, each beside its PostgreSQL server, and a
/// substitute for the virtual IP, all on loopback.
final class DemoCluster implements AutoCloseable {
    static final int NODES = 3;

    private final DemoPostgres postgres;
    private final DemoVip vip;
    private final DemoPorts ports;
    private final List<DemoNode> nodes = new ArrayList<>();

    /// @param directory receives the nodes' files
    /// @param java the command that runs this program, without arguments
    DemoCluster(Path directory, DemoPostgres postgres, List<String> java, DemoVariant variant)
            throws IOException {
        this.postgres = postgres;
        ports = DemoPorts.free(NODES);
        vip =
                switch (variant) {
                    case DemoVariant.ByCommand _ -> new VipStandIn(directory, ports.pools());
                    case DemoVariant.ByRouteTable(List<String> standIn) ->
                            new AwsVip(directory, ports.pools(), standIn);
                };
        for (int id = 0; id < NODES; id++) {
            Path own = Files.createDirectory(directory.resolve("n" + id));
            DemoNode node = new DemoNode(id, own, ports, java, postgres);
            Files.writeString(node.config(), configOf(id, own));
            nodes.add(node);
        }
    }

    void start() throws IOException {
        for (DemoNode node : nodes) {
            node.start();
        }
    }

    DemoVip vip() {
        return vip;
    }

    DemoServer server(int id) {
        return postgres.server(id);
    }

    int httpPort(int node) {
        return ports.http().get(node);
    }

    List<DemoNode> nodes() {
        return nodes;
    }

    DemoNode node(int id) {
        return nodes.get(id);
    }

    /// The leader with the virtual IP, if all other living nodes are standbys and prepared for a takeover.
    Optional<DemoNode> settledLeader(int living) {
        Optional<DemoNode> leader = Optional.empty();
        int standbys = 0;
        for (DemoNode node : nodes) {
            String role = node.isAlive() ? node.daemon().status().map(this::roleOf).orElse("") : "";
            if (role.equals("holder")) {
                leader = Optional.of(node);
            } else if (role.equals("standby")) {
                standbys++;
            }
        }
        return standbys == living - 1 ? leader : Optional.empty();
    }

    @Override
    public void close() throws IOException {
        List<Thread> stopping = new ArrayList<>();
        for (DemoNode node : nodes) {
            stopping.add(Thread.ofVirtual().start(node::stop));
        }
        try {
            for (Thread thread : stopping) {
                thread.join();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        vip.close();
    }

    private String roleOf(Status status) {
        if (!vip.isPrepared(status)) {
            return "";
        }
        String role = status.local().role();
        return role.equals("active") && status.vip().held() ? "holder" : role;
    }

    private String configOf(int id, Path own) {
        StringBuilder text = new StringBuilder();
        for (int node = 0; node < NODES; node++) {
            text.append(
                    """
                    hostname%1$d = '127.0.0.1'
                    wd_port%1$d = %2$d
                    pgpool_port%1$d = %3$d
                    heartbeat_hostname%1$d = '127.0.0.1'
                    heartbeat_port%1$d = %4$d
                    backend_hostname%1$d = '127.0.0.1'
                    backend_port%1$d = %5$d
                    """
                            .formatted(
                                    node,
                                    ports.watchdog(node),
                                    ports.pool(node),
                                    ports.heartbeats().get(node),
                                    postgres.server(node).port()));
        }
        text.append(
                """
                port = %1$d
                wd_authkey = 'demo'
                wd_priority = %2$d
                wd_lifecheck_method = 'heartbeat'
                wd_heartbeat_keepalive = '1s'
                # The machine may be busy. A process that is killed is noticed at once all the same.
                wd_heartbeat_deadtime = '8s'
                wd_ipc_socket_dir = '%3$s'
                http_listen = '127.0.0.1:%4$d'
                local_pgpool = off
                state_dir = '%3$s'
                # All share one host here, so each node is told only of the files of its own database.
                backend_data_directory%5$d = '%6$s'
                manage_replication = on
                replication_user = 'postgres'
                replication_password = 'demo'
                bridge_mode = 'managed'
                health_check_period = 1
                sr_check_user = 'postgres'
                health_check_user = 'postgres'
                """
                        .formatted(
                                ports.pool(id),
                                NODES - id,
                                own,
                                httpPort(id),
                                id,
                                postgres.server(id).data()));
        vip.settings(id).forEach(line -> text.append(line).append('\n'));
        return text.toString();
    }
}
