package org.pgwatchdog.daemon.setup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.pgwatchdog.core.model.BackendStatuses;

/// The lines of the configuration that `manage_replication` needs. For a new cluster they include the backends: one on the
/// host of each node.
final class ReplicationLines {
    private static final String KEY = "manage_replication";

    private final Configuration conf;
    private final Host host;
    private final SetupRequest request;
    private final List<Line> forPool = new ArrayList<>();

    ReplicationLines(Configuration conf, Host host, SetupRequest request) {
        this.conf = conf;
        this.host = host;
        this.request = request;
    }

    /// The lines for pgpool's own file, after [#addTo].
    List<Line> forPool() {
        return List.copyOf(forPool);
    }

    /// `bridge_mode` as it will be. A new cluster gets the faster one.
    String mode() {
        return conf.text("bridge_mode").orElse(isNew() ? "managed" : "relay");
    }

    private boolean isNew() {
        return request.replication().primary().isPresent()
                && conf.text("backend_hostname1").isEmpty();
    }

    void addTo(OwnLines lines, List<String> nodes) throws SetupRefusal, IOException {
        if (request.replication().wanted()) {
            lines.add(
                    KEY,
                    "on",
                    "pgwatchdog promotes a standby, has the others follow, and brings the old primary back",
                    true);
        } else if (conf.text(KEY).filter(text -> !PoolChanges.isOff(text)).isEmpty()) {
            return;
        }
        if (isNew()) {
            newCluster(lines, nodes);
        } else {
            dataDirectories(lines);
        }
    }

    private void newCluster(OwnLines lines, List<String> nodes) throws SetupRefusal, IOException {
        List<PostgresScan.Server> found = PostgresScan.running(request.root());
        if (found.size() != 1) {
            throw new SetupRefusal(
                    (found.isEmpty()
                                    ? "no PostgreSQL runs on this host: start it"
                                    : "several PostgreSQL servers run on this host: stop all but one")
                            + ", or write the backends into "
                            + conf.poolFile());
        }
        for (int id = 0; id < nodes.size(); id++) {
            pool("backend_hostname" + id, nodes.get(id));
            pool("backend_port" + id, Integer.toString(found.getFirst().port()));
            pool("backend_weight" + id, "1");
            pool("backend_data_directory" + id, found.getFirst().data().toString());
            pool("backend_application_name" + id, "backend" + id);
        }
        for (String key : List.of("sr_check_user", "health_check_user")) {
            if (conf.text(key).filter(user -> !user.equals("nobody")).isEmpty()) {
                pool(key, conf.text("replication_user").orElse(PostgresChanges.OWN_USER));
            }
        }
        if (conf.text("connect_timeout").isEmpty()) {
            pool("connect_timeout", "3000");
        }
        if (conf.text("bridge_mode").isEmpty()) {
            lines.add(
                    "bridge_mode",
                    mode(),
                    "pgwatchdog notices a failure sooner than pgpool does",
                    false);
            lines.add(
                    "health_check_timeout",
                    "3",
                    "a PostgreSQL that hangs is replaced; one that restarts is not",
                    false);
            lines.add("health_check_max_retries", "2", "", false);
        }
    }

    private void pool(String key, String value) {
        forPool.add(new Line(key, value, "", true));
    }

    /// Each node needs to know only that of its own host.
    private void dataDirectories(OwnLines lines) throws IOException {
        for (int id = 0; id < BackendStatuses.BACKENDS_MAX; id++) {
            String key = "backend_data_directory" + id;
            boolean isHere =
                    conf.text("backend_hostname" + id)
                            .filter(name -> name.startsWith("/") || OwnNode.isAddress(name, host))
                            .isPresent();
            if (isHere && conf.text(key).isEmpty()) {
                String port = conf.text("backend_port" + id).orElse("").strip();
                PostgresScan.running(request.root()).stream()
                        .filter(server -> Integer.toString(server.port()).equals(port))
                        .forEach(server ->
                                lines.add(
                                        key,
                                        server.data().toString(),
                                        "where the PostgreSQL at port " + port + " has its files",
                                        false));
            }
        }
    }
}
