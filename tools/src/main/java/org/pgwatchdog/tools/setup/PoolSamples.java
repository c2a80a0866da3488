package org.pgwatchdog.tools.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.daemon.service.ServiceUser;

/// Creates the files of a Pgpool-II whose package ships only samples, as that of the PostgreSQL project does.
///
/// @param directory the configuration directory of Pgpool-II
record PoolSamples(SetupRequest request, Path directory) {
    private static final String MAIN = "pgpool.conf";
    private static final String SUFFIX = ".sample";

    /// Makes the plan for this pgpool.conf.
    interface Planner {
        SetupPlan plan(Path poolFile) throws SetupRefusal, IOException;
    }

    /// Empty if the host has a pgpool.conf, or no sample of it.
    static Optional<PoolSamples> ifUnconfigured(SetupRequest request, Host host) {
        boolean configured =
                request.poolConf().isPresent()
                        || !host.pools().isEmpty()
                        || PoolFile.named(request.root()).isPresent();
        return Stream.of("etc/pgpool-II", "usr/local/etc")
                .map(request.root()::resolve)
                .filter(directory ->
                        !configured && Files.isRegularFile(directory.resolve(MAIN + SUFFIX)))
                .findFirst()
                .map(directory -> new PoolSamples(request, directory));
    }

    /// The files must exist before the plan can be made, so they are removed again if it is refused. A dry run examines the
    /// sample instead.
    SetupPlan plan(boolean isDryRun, Planner planner) throws SetupRefusal, IOException {
        if (!request.editsPool()) {
            throw new SetupRefusal(
                    "Pgpool-II is installed, but "
                            + directory
                            + " has only sample files. Add --edit-pgpool to have setup create "
                            + MAIN
                            + " from its sample");
        }
        List<Path> missing =
                Stream.of(MAIN, "pcp.conf", "pool_hba.conf")
                        .map(directory::resolve)
                        .filter(file -> !Files.exists(file) && Files.isRegularFile(sampleOf(file)))
                        .toList();
        SetupReport report = new SetupReport();
        missing.forEach(file -> report.add(file + ": created from its sample"));
        SetupPlan plan =
                isDryRun
                        ? planner.plan(sampleOf(directory.resolve(MAIN)))
                        : planWith(missing, planner);
        report.addAll(plan.findings(), line -> line.replace(MAIN + SUFFIX, MAIN));
        return plan.withReport(report);
    }

    private SetupPlan planWith(List<Path> missing, Planner planner)
            throws SetupRefusal, IOException {
        String user = ServiceUser.ofThisHost().orElse(ServiceUser.PACKAGED).name();
        FileChange.Access access =
                request.isForThisHost()
                        ? new FileChange.Access.Secret(user)
                        : new FileChange.Access.Private();
        try {
            for (Path file : missing) {
                byte[] content = Files.readAllBytes(sampleOf(file));
                Optional<Path> _ =
                        new FileChange(file, content, access, false)
                                .by(Delegates.ofThisHost().forLocation(file))
                                .write();
            }
            return planner.plan(directory.resolve(MAIN));
        } catch (SetupRefusal | IOException e) {
            for (Path file : missing) {
                boolean _ =
                        Delegates.as(
                                Delegates.ofThisHost().forLocation(file),
                                () -> DurableFiles.delete(file));
            }
            throw e;
        }
    }

    private static Path sampleOf(Path file) {
        return file.resolveSibling(file.getFileName() + SUFFIX);
    }
}
