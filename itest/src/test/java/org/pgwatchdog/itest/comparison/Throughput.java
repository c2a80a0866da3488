package org.pgwatchdog.itest.comparison;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Command;

/// Measures what each way to the primary costs: the throughput of pgbench there, as a share of that of a direct connection.
record Throughput(Site site, int primary) {
    private static final int POSTGRESQL_PORT = 5432;

    /// The ways take turns in each round, so that a change of the machine's speed affects all of them.
    private static final int ROUNDS = 3;

    private static final List<Load> LOADS =
            List.of(
                    new Load("prepared reads, 1 client", "-S -M prepared -c 1"),
                    new Load("prepared reads, 8 clients", "-S -M prepared -c 8 -j 2"),
                    new Load("writes, 8 clients", "-N -c 8 -j 2"),
                    new Load("new connections", "-S -C -c 1"));

    private record Load(String name, String options) {}

    private record Way(String address, int port) {}

    static Row.Figure[] figures() {
        return Stream.of("virtual IP", "primary address")
                .flatMap(way ->
                        LOADS.stream().map(load -> new Row.Figure(way + ", " + load.name(), 2)))
                .toArray(Row.Figure[]::new);
    }

    /// The values of [#figures]. Those of the primary address are NaN if the product has none.
    List<Double> shares() {
        Optional<String> primaryAddress = site.openAllWays();
        Way direct = new Way(site.address(primary), POSTGRESQL_PORT);
        List<Way> ways = new ArrayList<>(List.of(direct, new Way(site.network().vip(), Site.PORT)));
        primaryAddress.ifPresent(address -> ways.add(new Way(address, POSTGRESQL_PORT)));
        pgbench(direct, "--initialize --init-steps=dtGvp --scale=2");
        ways.forEach(this::awaitLogin);

        List<double[]> medians = LOADS.stream().map(load -> medians(load, ways)).toList();
        pgbench(direct, "--initialize --init-steps=d");

        List<Double> shares = new ArrayList<>();
        for (int way = 1; way < ways.size(); way++) {
            for (double[] ofLoad : medians) {
                shares.add(ofLoad[way] / ofLoad[0]);
            }
        }
        shares.addAll(Collections.nCopies(figures().length - shares.size(), Double.NaN));
        return shares;
    }

    /// The median of the transactions per second on each way.
    private double[] medians(Load load, List<Way> ways) {
        double[][] rates = new double[ways.size()][ROUNDS];
        for (int round = 0; round < ROUNDS; round++) {
            for (int way = 0; way < ways.size(); way++) {
                String report = pgbench(ways.get(way), "-n -T 4 " + load.options());
                rates[way][round] = Workloads.number(report, "tps");
            }
        }
        return Arrays.stream(rates)
                .mapToDouble(ofWay -> Arrays.stream(ofWay).sorted().toArray()[ROUNDS / 2])
                .toArray();
    }

    private void awaitLogin(Way way) {
        String login =
                "host=%s port=%d user=%s password=%s sslmode=disable connect_timeout=5"
                        .formatted(way.address(), way.port(), Site.APP, Site.PASSWORD);
        Await.until(
                "a login at " + way,
                Site.PATIENCE,
                () ->
                        Optional.of(
                                        site.network()
                                                .client()
                                                .run(
                                                        Site.PATIENCE,
                                                        "psql",
                                                        "-Xw",
                                                        login,
                                                        "-c",
                                                        "SELECT 1"))
                                .filter(asked -> !asked.succeeded())
                                .map(Command::errors));
    }

    private String pgbench(Way way, String options) {
        return new Workloads(site)
                .pgbenchAt(way.address(), way.port(), "disable", List.of(options.split(" ", -1)));
    }
}
