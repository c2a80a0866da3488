package org.pgwatchdog.itest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.net.Netns;
import org.pgwatchdog.itest.net.TestHosts;
import org.pgwatchdog.itest.systemd.ManualPage;

/// A client host that bypasses Pgpool-II in each way that `docs/connect/load-balancers.md` describes. It runs HAProxy and PgBouncer with
/// the example files.
final class DirectClients implements AutoCloseable {
    /// Returns the address of the server and whether it is in recovery, as in `10.0.0.1 false`.
    static final String WHO = "SELECT host(inet_server_addr()) || ' ' || pg_is_in_recovery()";

    private static final Path EXAMPLES = Path.of("..", "conf", "load-balancers");

    private final ManualPage page = new ManualPage("connect/load-balancers.md");
    private final TestHosts network;
    private final Netns host;
    private final Path directory = Files.createTempDirectory("direct-clients");
    private final List<Process> proxies;

    DirectClients(TestHosts network) throws IOException {
        this.network = network;
        this.host = network.client();
        Path users = Files.writeString(directory.resolve("userlist.txt"), "\"app\" \"secret\"\n");
        String bouncer =
                example("pgbouncer.ini").replace("/etc/pgbouncer/userlist.txt", users.toString())
                        + "unix_socket_dir =\n";
        Path bouncerFile = Files.writeString(directory.resolve("pgbouncer.ini"), bouncer);
        Path haproxyFile =
                Files.writeString(
                        directory.resolve("haproxy.cfg"), example("haproxy-postgresql.cfg"));
        Command.mustRun("chmod", "-R", "a+rX", directory.toString());
        this.proxies =
                List.of(
                        start("haproxy", "-db", "-f", haproxyFile.toString()),
                        start("pgbouncer", "-u", "postgres", bouncerFile.toString()));
    }

    private Process start(String program, String... arguments) {
        return host.start(
                directory.resolve(program + ".log"),
                Map.of(),
                Command.joined(List.of("/usr/sbin/" + program), List.of(arguments)));
    }

    private String example(String name) throws IOException {
        return withAddresses(Files.readString(EXAMPLES.resolve(name)));
    }

    private String withAddresses(String text) {
        String result = text;
        for (int id = 0; id < 3; id++) {
            result = result.replace("192.0.2.1" + (id + 1), network.host(id).address());
        }
        return result;
    }

    /// The answers to [#WHO], or the errors, of all ways that should lead to the primary.
    Map<String, String> writers() {
        return Map.of(
                "HAProxy", psql("host=127.0.0.1 port=5000 dbname=postgres"),
                "PgBouncer", psql("host=127.0.0.1 port=6432 dbname=app"),
                "libpq", psql(withAddresses(page.blockAfter("For libpq, and the drivers").strip())),
                "JDBC", jdbc(withAddresses(page.blockAfter("For JDBC, use:").strip())));
    }

    /// The same for the ways that should lead to a standby.
    Map<String, String> readers() {
        return Map.of(
                "HAProxy", psql("host=127.0.0.1 port=5001 dbname=postgres"),
                "PgBouncer", psql("host=127.0.0.1 port=6432 dbname=app_reads"));
    }

    /// Opens a session on the primary through HAProxy.
    Connection openSession() {
        return host.call(
                Command.PATIENCE, () -> connect("jdbc:postgresql://127.0.0.1:5000/postgres"));
    }

    /// The HTTP status of a health check; 0 if there is no answer.
    int check(int id, String target) {
        String url = "http://%s:8008%s".formatted(network.host(id).address(), target);
        Command curl =
                host.run(
                        Command.PATIENCE,
                        "curl",
                        "-s",
                        "--noproxy",
                        "*",
                        "-m",
                        "3",
                        "-o",
                        "/dev/null",
                        "-w",
                        "%{http_code}",
                        url);
        return Integer.parseInt(curl.output());
    }

    private String psql(String server) {
        String login = "user=app password=secret connect_timeout=10 " + server;
        Command asked =
                host.run(
                        Command.PATIENCE,
                        "timeout",
                        "25",
                        VerifyingClient.PSQL,
                        "-XAtw",
                        login,
                        "-c",
                        WHO);
        return (asked.output() + asked.errors()).strip();
    }

    private String jdbc(String url) {
        return host.call(
                Command.PATIENCE,
                () -> {
                    try (Connection session = connect(url)) {
                        return who(session);
                    } catch (SQLException e) {
                        return e.toString();
                    }
                });
    }

    private static Connection connect(String url) throws SQLException {
        return DriverManager.getConnection(url, "app", "secret");
    }

    static String who(Connection session) throws SQLException {
        try (Statement statement = session.createStatement();
                ResultSet row = statement.executeQuery(WHO)) {
            return row.next() ? row.getString(1) : "";
        }
    }

    @Override
    public void close() {
        proxies.forEach(Process::destroyForcibly);
        Command.mustRun("rm", "-rf", directory.toString());
    }
}
