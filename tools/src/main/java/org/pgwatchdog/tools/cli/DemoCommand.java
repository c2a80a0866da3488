package org.pgwatchdog.tools.cli;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import org.pgwatchdog.tools.demo.Demo;
import org.pgwatchdog.tools.demo.DemoVariant;
import org.pgwatchdog.tools.demo.StandInProgram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `pgwatchdog demo`.
@Command(
        name = "demo",
        description = {
            "Demonstrates a takeover and a failover on this machine.",
            "The demo starts three real nodes and three real PostgreSQL servers, and causes"
                    + " failures with kill -9. It does not require root and changes nothing"
                    + " outside a temporary directory. Ctrl-C stops the demo and removes its"
                    + " files.",
            "With --aws, the virtual IP is a route in a simulated AWS.",
            "The simulation is available only in the source tree."
        },
        footer = {"  pgwatchdog demo", "  pgwatchdog demo --aws", "  pgwatchdog demo --stay"})
final class DemoCommand extends BaseCommand {
    @Option(
            names = "--stay",
            description = "Leave the cluster running afterwards, until interrupted.")
    private boolean stay;

    @Option(
            names = "--aws",
            description = "Move the virtual IP through the API of a simulated AWS.")
    private boolean aws;

    @Override
    public Integer call() throws Exception {
        return new Demo(System.out, stay, thisProgram(), variant()).run();
    }

    private DemoVariant variant() throws IOException, URISyntaxException {
        if (!aws) {
            return new DemoVariant.ByCommand();
        }
        Path program =
                Path.of(
                        DemoCommand.class
                                .getProtectionDomain()
                                .getCodeSource()
                                .getLocation()
                                .toURI());
        return new DemoVariant.ByRouteTable(
                StandInProgram.command(java(), program)
                        .orElseThrow(() ->
                                new IOException(
                                        "the simulated AWS is not included in the packages; run ./pgwatchdog demo --aws in the source tree")));
    }

    private static String java() {
        return ProcessHandle.current().info().command().orElse("java");
    }

    /// The command that runs this program, for the processes of the nodes.
    private static List<String> thisProgram() {
        return List.of(
                java(),
                "-Xmx64m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseCompactObjectHeaders",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                "org.pgwatchdog.daemon.Main");
    }
}
