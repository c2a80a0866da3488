package org.pgwatchdog.itest.comparison;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.itest.cluster.BuiltPackages;
import org.pgwatchdog.itest.systemd.SystemdHost;

/// Takes the runs that the file of results still lacks, and prints the table of all results. Only one cluster exists at a time.
/// The clusters take turns in each repetition, so that a change of the machine's speed affects all of them.
///
/// Arguments: the directory for the results, the user's working directory, and the [Options]. It exits with 1 if a run failed.
public final class ClusterFigures {
    private static final String NEW_TABLE =
            "SET ROLE %s; DROP TABLE IF EXISTS written; CREATE TABLE written (n bigint PRIMARY KEY)"
                    .formatted(Site.APP);

    private final Options options;
    private final Path output;
    private final Results results;
    private @Nullable Path deb;
    private boolean failed;

    private ClusterFigures(Options options, Path output) {
        this.options = options;
        this.output = output;
        this.results = new Results(output.resolve("cluster.tsv"));
        this.deb = options.deb().orElse(null);
    }

    public static void main(String[] arguments) throws IOException {
        Options options;
        Path directory = Path.of(arguments[1]);
        try {
            options = Options.of(Stream.of(arguments).skip(2).toList(), directory);
            SystemdHost.obstacle()
                    .ifPresent(why -> {
                        throw new IllegalArgumentException(why);
                    });
        } catch (IllegalArgumentException e) {
            System.err.println("bench/run cluster: " + e.getMessage());
            System.exit(2);
            return;
        }
        Path output = Files.createDirectories(directory.resolve(arguments[0]));
        ClusterFigures figures = new ClusterFigures(options, output);
        for (int done = 0; done < options.repetitions(); done += options.runsPerCluster()) {
            for (Setup setup : Setup.of(options.clusters(), options.releases())) {
                figures.complete(
                        setup, Math.min(done + options.runsPerCluster(), options.repetitions()));
            }
        }
        System.out.print(
                figures.results.table(
                        Setup.of(Options.CLUSTERS, Options.RELEASES).stream()
                                .map(Setup::name)
                                .toList()));
        System.exit(figures.failed ? 1 : 0);
    }

    /// Takes the rows that have fewer runs than that on a new cluster. After a failed run, it continues on another one.
    private void complete(Setup setup, int runs) throws IOException {
        String cluster = setup.name();
        while (!missing(setup, runs).isEmpty()) {
            System.err.println("  creating the cluster " + cluster + " for run " + runs);
            Path root = PatroniCluster.image(setup.release());
            List<Row> missing = missing(setup, runs);
            Row.Kind kind = missing.getFirst().kind();
            List<Row> rows = missing.stream().filter(row -> row.kind() == kind).toList();
            if (kind == Row.Kind.LARGE && !WriteLimit.isSupported()) {
                System.err.println(
                        "  the disks run at full speed, because this machine lacks the blkio controller of cgroup v1");
            }
            try (Site site = new Site(product(setup.cluster()), root, kind)) {
                install(site, cluster);
                for (int i = 0; i < rows.size(); i++) {
                    if (!measure(site, cluster, rows.get(i))
                            || (i < rows.size() - 1 && !recovers(site))) {
                        failed = true;
                        break;
                    }
                }
            } catch (AssertionError incidents) {
                // Closing the hosts reports the exits of daemons, and the PANICs that no row has
                // counted.
                System.err.println("  " + incidents.getMessage());
                failed = true;
            }
        }
    }

    private List<Row> missing(Setup setup, int runs) throws IOException {
        List<Row> missing = new ArrayList<>();
        for (Row row : options.rowsOf(setup.cluster())) {
            for (int run = results.runs(setup.name(), row).size(); run < runs; run++) {
                missing.add(row);
            }
        }
        return missing;
    }

    /// A cluster that cannot be created ends the program, because the next attempt would fail, too.
    private void install(Site site, String cluster) throws IOException {
        try {
            site.install();
        } catch (RuntimeException | AssertionError e) {
            throw new IOException("cannot create " + cluster + "; see " + keepLogs(site, e), e);
        }
    }

    private boolean measure(Site site, String cluster, Row row) throws IOException {
        try {
            int primary = site.awaitHealth();
            site.sql(primary, Site.APP, NEW_TABLE).orThrow();
            String hosts =
                    "primary %s, virtual IP on %s"
                            .formatted(Site.name(primary), Site.name(site.vipHolder()));
            List<Double> figures = row.measure(site, primary, options.idleAge());
            String load = Files.readAllLines(Path.of("/proc/loadavg")).getFirst().split(" ", 2)[0];
            String note = hosts + ", load " + load;
            if (figures.contains(Double.POSITIVE_INFINITY)) {
                note += ", see " + keepLogs(site, "no recovery in time");
            } else if (site.isAbandoned()) {
                note += ", see " + keepLogs(site, "a server has stayed behind or is damaged");
            }
            results.add(cluster, row, figures, note);
            return true;
        } catch (RuntimeException | AssertionError e) {
            results.addFailure(cluster, row, "see " + keepLogs(site, e));
            return false;
        }
    }

    /// A cluster that does not recover from one row must not make the next one fail.
    private boolean recovers(Site site) throws IOException {
        if (site.isAbandoned()) {
            return false;
        }
        try {
            site.awaitHealth();
            return true;
        } catch (AssertionError e) {
            System.err.println("  the cluster has not recovered; see " + keepLogs(site, e));
            return false;
        }
    }

    private Path keepLogs(Site site, Object failure) throws IOException {
        Path log = output.resolve("cluster-" + Instant.now().getEpochSecond() + ".log");
        return Files.writeString(log, failure + "\n\n" + site.logs());
    }

    private Product product(String cluster) throws IOException {
        if (cluster.equals(Options.PATRONI)) {
            return new PatroniCluster();
        }
        if (cluster.equals(Options.BASELINE)) {
            return new ReadmeCluster(options.baseline().orElseThrow(), true);
        }
        Path built = deb == null ? BuiltPackages.file(".deb") : deb;
        deb = built;
        return new ReadmeCluster(built, !cluster.equals(Options.ASYNCHRONOUS));
    }
}
