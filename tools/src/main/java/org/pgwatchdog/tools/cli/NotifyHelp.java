package org.pgwatchdog.tools.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The entry for `notify` in the list of commands, for the help, manual page and completion. Main runs the command
/// itself without this library, because pgpool's clients wait for it.
@Command(
        name = "notify",
        description =
                "Reports a failover or failback of the local Pgpool-II to the local daemon."
                        + " Pgpool-II calls it from failover_command; see pgwatchdog notify"
                        + " --help.",
        footer = {"  pgwatchdog notify failover --node pg2 -f /etc/pgpool2/pgpool.conf"})
@SuppressWarnings("UnusedVariable") // The library reads the fields.
final class NotifyHelp implements Runnable {
    @Mixin private DaemonAddress daemon = new DaemonAddress();

    @Parameters(paramLabel = "EVENT", description = "failover, failback or follow_primary.")
    private String event = "";

    @Option(
            names = "--node",
            paramLabel = "%d",
            description = "The host or number of the backend that the event concerns.")
    private String node = "";

    @Option(
            names = {
                "--host",
                "--port",
                "--data-dir",
                "--new-main",
                "--new-main-host",
                "--new-main-port",
                "--new-main-data-dir",
                "--old-main",
                "--old-primary",
                "--old-primary-host",
                "--old-primary-port"
            },
            paramLabel = "VALUE",
            description =
                    "Details that Pgpool-II provides about the event. pgwatchdog notify --help"
                            + " lists the placeholders.")
    private String value = "";

    @Option(
            names = "--by-operator",
            description = "The event was requested by an operator and is not treated as a failure.")
    private boolean isByOperator;

    @Option(names = "--no-wait", description = "Do not wait for the daemon's response.")
    private boolean isLeft;

    @Override
    public void run() {
        throw new IllegalStateException("notify is served before the command line library");
    }
}
