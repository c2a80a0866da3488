package org.pgwatchdog.itest.systemd;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pgwatchdog.itest.cluster.DaemonLauncher;
import org.pgwatchdog.itest.net.Netns;

/// The systemd units as users get them, and the program just built where the unit looks for it.
public final class ShippedUnit {

    public static final String NAME = "pgwatchdog.service";

    private static final Path UNITS = Path.of("..", "packaging", "systemd");
    private static final Path UNIT = UNITS.resolve(NAME);

    /// The guard outside of the service, which it asks for.
    private static final List<String> GUARD =
            List.of("pgwatchdog-guard.socket", "pgwatchdog-guard@.service");

    private static final Pattern PROGRAM = Pattern.compile("(?m)^ExecStart=[-@:+!]*(\\S+)");

    private ShippedUnit() {}

    /// Installs both; nothing is started or enabled.
    public static void install(SystemdHost host) {
        host.copy(UNIT, "/etc/systemd/system/" + NAME, "0644");
        GUARD.forEach(
                unit -> host.copy(UNITS.resolve(unit), "/etc/systemd/system/" + unit, "0644"));
        String program = program();
        Path built = DaemonLauncher.program(Path.of("/checkout"));
        host.write(program, "#!/bin/sh\nexec '%s' \"$@\"\n".formatted(built));
        host.run("chmod", "755", program).orThrow();
        host.run("systemctl", "daemon-reload").orThrow();
    }

    /// Writes the configuration of one node of a cluster on all these hosts.
    ///
    /// @param own what its pgwatchdog.conf says
    public static void configure(SystemdHost host, List<Netns> hosts, int id, String own) {
        var pool = new StringBuilder();
        for (int node = 0; node < hosts.size(); node++) {
            pool.append(
                    """
                    hostname%1$d = '%2$s'
                    wd_port%1$d = 9000
                    pgpool_port%1$d = 9999
                    heartbeat_hostname%1$d = '%2$s'
                    heartbeat_port%1$d = 9694
                    """
                            .formatted(node, hosts.get(node).address()));
        }
        host.write("/etc/pgpool2/pgpool.conf", pool.toString());
        host.write("/etc/pgpool2/pgwatchdog.conf", own);
        host.write("/etc/pgpool2/pgpool_node_id", id + "\n");
    }

    /// The path of the program that the unit starts.
    public static String program() {
        try {
            Matcher matcher = PROGRAM.matcher(Files.readString(UNIT));
            if (!matcher.find()) {
                throw new IllegalStateException(UNIT + " starts nothing");
            }
            return matcher.group(1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
