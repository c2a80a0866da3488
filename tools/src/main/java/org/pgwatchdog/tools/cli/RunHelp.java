package org.pgwatchdog.tools.cli;

import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The entry for `run` in the list of commands, for the help, manual page and completion. Main runs the command itself
/// without this library, which would slow down each start.
@Command(
        name = "run",
        description =
                "Runs the daemon in the foreground, as the service does; see pgwatchdog run --help.",
        footer = {"  pgwatchdog run -f /etc/pgpool2/pgpool.conf"})
@SuppressWarnings("UnusedVariable") // The library reads the fields.
final class RunHelp implements Runnable {
    @Mixin private ConfigFiles config = new ConfigFiles();

    @Option(
            names = "--dump-dir",
            paramLabel = "DIR",
            description = "Directory for flight recorder files; default: control_socket_dir.")
    private Path dumpDirectory = Path.of("");

    @Override
    public void run() {
        throw new IllegalStateException("run is served before the command line library");
    }
}
