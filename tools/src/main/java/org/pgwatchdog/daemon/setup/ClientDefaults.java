package org.pgwatchdog.daemon.setup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.pgwatchdog.database.LocalServer;

/// The settings of Pgpool-II with which a new cluster behaves for an application like a single PostgreSQL server. A parameter
/// that pgpool.conf already sets is left as it is.
final class ClientDefaults {
    /// PostgreSQL's default, which is assumed if the server cannot be asked.
    private static final int MAX_CONNECTIONS_DEFAULT = 100;

    /// The connections that are left for superusers, checks and maintenance.
    private static final int CONNECTIONS_RESERVED = 10;

    /// Pgpool-II starts one process for each client in advance, so a very large `max_connections` is not followed.
    private static final int CLIENTS_MAX = 500;

    /// With `--load-balance`, a standby gets no queries while it is further behind than this many bytes.
    private static final int LAG_MAX = 1 << 20;

    private static final String ACCESS_RULES =
            """
            # Written by pgwatchdog setup. With the method "password", Pgpool-II passes the client's password
            # on to PostgreSQL, so a user needs no entry in pool_passwd. It is allowed only where the password
            # cannot be read in transit. Without TLS, a remote user needs an entry.
            local    all  all                password
            host     all  all  127.0.0.1/32  password
            host     all  all  ::1/128       password
            hostssl  all  all  all           password
            host     all  all  all           scram-sha-256
            """;

    private final Configuration conf;
    private final SetupRequest request;
    private final Map<String, String> forPool;
    private boolean writesCertificate;
    private boolean writesAccessRules;

    /// @param forPool gets the lines for pgpool.conf
    ClientDefaults(Configuration conf, SetupRequest request, Map<String, String> forPool) {
        this.conf = conf;
        this.request = request;
        this.forPool = forPool;
    }

    /// Chooses the lines.
    ///
    /// @param server the PostgreSQL of this host
    void choose(PostgresScan.Server server) throws IOException {
        if (request.replication().balancesLoad()) {
            forPool.put("load_balance_mode", "on");
            offer("delay_threshold", Integer.toString(LAG_MAX));
        } else {
            offer("load_balance_mode", "off");
        }
        // A cached connection accepts an old password, and stays open when the virtual IP moves.
        offer("connection_cache", "off");
        // After a host has failed, its sessions stay on the servers for a minute beside the new
        // ones.
        int clients =
                Math.clamp((maxConnections(server) - CONNECTIONS_RESERVED) / 2, 1, CLIENTS_MAX);
        offer("num_init_children", Integer.toString(clients + 1));
        offer("reserved_connections", "1");
        // After a power failure, Pgpool-II searches for this long before pgwatchdog can tell it
        // anything.
        offer("search_primary_node_timeout", request.replication().balancesLoad() ? "3" : "1");
        if (isUnset("ssl") && isUnset("ssl_key") && isUnset("ssl_cert")) {
            forPool.put("ssl", "on");
            forPool.put("ssl_key", request.inHost(key()));
            forPool.put("ssl_cert", request.inHost(certificate()));
            writesCertificate = !Files.exists(key()) || !Files.exists(certificate());
            writesAccessRules = isUnset("enable_pool_hba") && hasNoRulesOfTheOperator();
        }
        if (writesAccessRules) {
            forPool.put("enable_pool_hba", "on");
        }
    }

    private void offer(String name, String value) {
        if (isUnset(name)) {
            forPool.put(name, value);
        }
    }

    private boolean isUnset(String name) {
        return conf.poolValue(name).filter(value -> !value.isEmpty()).isEmpty();
    }

    /// The packaged file has only rules that trust local clients.
    private boolean hasNoRulesOfTheOperator() throws IOException {
        String text = FileChange.read(accessRules());
        return text.equals(ACCESS_RULES)
                || text.lines()
                        .map(line -> line.replaceFirst("#.*", "").strip().replaceAll("\\s+", " "))
                        .allMatch(line ->
                                line.matches(
                                        "|(local all all|host all all (127\\.0\\.0\\.1/32|::1/128)) trust"));
    }

    /// A server that cannot be asked is reported when its prerequisites are checked.
    private int maxConnections(PostgresScan.Server found) {
        if (!request.root().equals(Path.of("/"))) {
            return MAX_CONNECTIONS_DEFAULT;
        }
        try {
            LocalServer server = new LocalServer(0, found.data(), found.data());
            List<List<String>> rows =
                    Delegates.as(
                            Delegates.ofThisHost().forServer(found.data()),
                            () -> server.askAsOwner("SHOW max_connections"));
            return rows.stream()
                    .map(List::getFirst)
                    .filter(text -> text.matches("[0-9]{1,9}"))
                    .mapToInt(Integer::parseInt)
                    .findFirst()
                    .orElse(MAX_CONNECTIONS_DEFAULT);
        } catch (IOException _) {
            return MAX_CONNECTIONS_DEFAULT;
        }
    }

    /// The files that the lines refer to.
    ///
    /// @param names the names of this host and the virtual IP
    /// @param secret who may read the private key
    List<FileChange> files(List<String> names, FileChange.Access secret) throws IOException {
        List<FileChange> files = new ArrayList<>();
        if (writesCertificate) {
            ServerCertificate made = ServerCertificate.generate(names);
            files.add(FileChange.of(key(), made.key(), secret));
            files.add(
                    FileChange.of(certificate(), made.certificate(), new FileChange.Access.Open()));
        }
        if (writesAccessRules) {
            files.add(
                    new FileChange(
                            accessRules(),
                            ACCESS_RULES.getBytes(StandardCharsets.US_ASCII),
                            new FileChange.Access.Like(conf.poolFile()),
                            true));
        }
        return files;
    }

    /// What [#files] are for, for the report.
    List<String> report() {
        List<String> lines = new ArrayList<>();
        if (writesCertificate) {
            lines.add(certificate() + ": a self-signed TLS certificate, with its key beside it");
        }
        if (writesAccessRules) {
            lines.add("for pgpool's own " + accessRules() + ", in place of its rules:");
            ACCESS_RULES
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .forEach(line -> lines.add("  " + line));
        }
        return lines;
    }

    private Path key() {
        return conf.poolFile().resolveSibling("pgpool-server.key");
    }

    private Path certificate() {
        return conf.poolFile().resolveSibling("pgpool-server.crt");
    }

    private Path accessRules() {
        return conf.poolFile().resolveSibling("pool_hba.conf");
    }
}
