package org.pgwatchdog.itest.cluster;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.net.Netns;

/// A client of whichever pool answers at an address.
///
/// @param host where the client runs
public record PoolClient(Netns host, String address) {
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    /// Asks one query and returns however that ended.
    public Command ask(String query) {
        return host.run(PATIENCE, words(query).toArray(String[]::new));
    }

    /// A session that is let in, and at work for so many seconds.
    public Process work(int seconds) {
        String query = "select pg_sleep(%d)".formatted(seconds);
        Process session = host.start(Path.of("/dev/null"), Map.of(), words(query));
        Await.untilTrue(
                "a session at " + address,
                Command.PATIENCE,
                () ->
                        ask("select count(*) from pg_stat_activity where query = '" + query + "'")
                                .output()
                                .strip()
                                .equals("1"));
        return session;
    }

    /// Starts a session of so many seconds for each process of a pool that has the usual number of them.
    public List<Process> fillPool(int seconds) {
        List<String> words = words("select pg_sleep(%d)".formatted(seconds));
        return Stream.generate(() -> host.start(Path.of("/dev/null"), Map.of(), words))
                .limit(PgpoolConfText.CHILDREN)
                .toList();
    }

    private List<String> words(String query) {
        return List.of(
                PostgresHost.PSQL,
                "host=%s port=%d user=%s dbname=postgres connect_timeout=2"
                        .formatted(address, ClusterNode.PGPOOL_PORT, PostgresHost.USER),
                "-XAtc",
                query);
    }
}
