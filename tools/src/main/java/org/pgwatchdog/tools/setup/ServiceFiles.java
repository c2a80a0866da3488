package org.pgwatchdog.tools.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.bridge.conf.StandardFiles;
import org.pgwatchdog.command.shell.ShellWord;
import org.pgwatchdog.daemon.service.ServiceUser;

/// Configures the packaged service if pgpool.conf is not at the usual path, or if pgpool runs as another user than
/// usual.
///
/// @param poolFile the pgpool.conf that the daemon reads
/// @param poolsOwn the one that pgpool reads; another one if the daemon needs a translation
/// @param user the user who runs pgpool; the daemon must run as the same one
record ServiceFiles(SetupRequest request, Path poolFile, Path poolsOwn, String user) {
    private static final String POOL_FILE = StandardFiles.PGPOOL_CONF_VARIABLE + "=";

    private static final String POOLS_OWN_FILE = StandardFiles.OWN_CONF_VARIABLE + "=";

    /// A file that changes a packaged unit.
    private record DropIn(String name, String text) {}

    List<FileChange> changes() throws IOException {
        List<FileChange> changes = new ArrayList<>();
        Path root = request.root();
        Path environment = root.resolve("etc/pgwatchdog/environment");
        List<String> lines = new ArrayList<>();
        if (Files.exists(environment)) {
            lines.addAll(Files.readAllLines(environment));
        }
        Optional<Path> usual = StandardFiles.pgpoolConf(root);
        boolean isUsual = usual.equals(Optional.of(poolFile));
        boolean isNamed =
                lines.removeIf(
                        line -> line.startsWith(POOL_FILE) || line.startsWith(POOLS_OWN_FILE));
        if (!isUsual) {
            lines.add(POOL_FILE + ShellWord.of(request.inHost(poolFile)));
        }
        if (!poolsOwn.equals(poolFile) && !usual.equals(Optional.of(poolsOwn))) {
            lines.add(POOLS_OWN_FILE + ShellWord.of(request.inHost(poolsOwn)));
        }
        String text = String.join("\n", lines) + "\n";
        if ((isNamed || !isUsual)
                && !(Files.exists(environment) && Files.readString(environment).equals(text))) {
            changes.add(FileChange.open(environment, text));
        }
        if (!user.equals(ServiceUser.PACKAGED.name())) {
            String service = "[Service]\nUser=" + user + "\nGroup=\n";
            String socket = "[Socket]\nSocketUser=" + user + "\nSocketGroup=\n";
            for (var unit :
                    List.of(
                            new DropIn("pgwatchdog.service", service),
                            new DropIn("pgwatchdog-guard@.service", service),
                            new DropIn("pgwatchdog-guard.socket", socket),
                            new DropIn("pgwatchdog-postgresql.socket", socket))) {
                Path file = root.resolve("etc/systemd/system/" + unit.name() + ".d/user.conf");
                if (!Files.exists(file)) {
                    changes.add(
                            FileChange.open(file, "# As the pgpool beside it.\n" + unit.text()));
                }
            }
        }
        return changes;
    }
}
