package org.pgwatchdog.itest.workload;

import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.pgwatchdog.itest.net.TestHosts;
import org.pgwatchdog.itest.systemd.SystemdHost;

/// The mixed workload of one cluster: bulk statements, large WAL records, transactions with many savepoints, prepared transactions, DDL,
/// long queries on the standbys, and a WAL archive.
///
/// The servers must start with its [#settings], and admit the client. After [#install], each round consists of [#start], a fault, closing the
/// clients, and [#finish].
public final class MixedWorkload implements AutoCloseable {
    /// The schema of its tables, for [Copies].
    public static final String SCHEMA = Statements.OWNER;

    private static final String END_SESSIONS =
            "SELECT pg_terminate_backend(pid, 30000) FROM pg_stat_activity WHERE usename = '%s'"
                    .formatted(Statements.OWNER);

    private final TestHosts network;
    private final String database;
    private final WalArchive archive = new WalArchive();
    private final AtomicInteger statements = new AtomicInteger();
    private final Set<Long> preparedRows = new HashSet<>();
    private int rounds;
    private Instant started = Instant.now();

    public MixedWorkload(TestHosts network, String database) {
        this.network = network;
        this.database = database;
    }

    /// The parameters of PostgreSQL. Their values have no quotes.
    public Map<String, String> settings() {
        Map<String, String> settings = new TreeMap<>(archive.settings());
        settings.put("max_prepared_transactions", "10");
        // These two limit pg_wal, all of which pg_rewind copies.
        settings.put("max_wal_size", "256MB");
        settings.put("wal_keep_size", "256MB");
        return settings;
    }

    /// Gives Debian's database cluster `main` the [#settings] for its next start.
    public void configureDebianServer(SystemdHost host) {
        String lines =
                settings().entrySet().stream()
                        .map(setting -> setting.getKey() + " = '" + setting.getValue() + "'\n")
                        .collect(Collectors.joining());
        String script = "cd /etc/postgresql/*/main; printf %s \"$0\" >conf.d/mixed.conf; sync -f .";
        host.run("sh", "-ec", script, lines).orThrow();
    }

    /// Admits the client to that server. This must follow `setup`, which would otherwise admit no other client through Pgpool-II.
    public void admitToDebianServer(SystemdHost host) {
        String rule =
                "host %s %s %s/32 scram-sha-256"
                        .formatted(database, Statements.OWNER, network.client().address());
        String script =
                "cd /etc/postgresql/*/main; echo \"$0\" >>pg_hba.conf; sync -f .; systemctl reload postgresql";
        host.run("sh", "-ec", script, rule).orThrow();
    }

    /// Creates the tables and opens the archive. All servers must already belong to the cluster.
    public void install(SystemdHost primary) {
        archive.open();
        new Server(primary, database).query(Statements.SCHEMA);
    }

    public MixedClients start() {
        started = Instant.now();
        return new MixedClients(network, database, statements, rounds++);
    }

    /// Ends a round, after which nothing changes the workload's tables. It commits the remaining prepared transactions, and removes the WAL
    /// that pgwatchdog has saved before a rewind.
    ///
    /// @param clients the clients of the round, which must be closed
    /// @return the rows of prepared transactions that the primary lacks although they were acknowledged; each one is returned once
    public Set<Long> finish(MixedClients clients, SystemdHost primary, List<SystemdHost> hosts) {
        if (!archive.hasSegmentSince(started)) {
            throw new AssertionError("no WAL was archived during the round");
        }
        Server server = new Server(primary, database);
        server.query(END_SESSIONS);
        server.query(Statements.LIST_COMMITS).lines().forEach(server::query);
        hosts.forEach(host ->
                host.run("sh", "-c", "rm -rf /var/lib/postgresql/*/*.diverged-*").orThrow());

        preparedRows.addAll(clients.preparedRows());
        Set<Long> lost = new HashSet<>(preparedRows);
        server.query("TABLE " + SCHEMA + ".prepared")
                .lines()
                .map(Long::valueOf)
                .forEach(lost::remove);
        preparedRows.removeAll(lost);
        return lost;
    }

    @Override
    public void close() {
        archive.close();
    }
}
