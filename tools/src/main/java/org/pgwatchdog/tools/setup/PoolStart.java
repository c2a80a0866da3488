package org.pgwatchdog.tools.setup;

import java.nio.file.Path;
import java.time.Duration;
import org.pgwatchdog.command.CommandLine;
import org.pgwatchdog.command.CommandRunner;

/// Has systemd start Pgpool-II only after the daemon has written the cluster's backend status for it. Without fencing, a Pgpool-II that
/// has missed a failover would send its first clients to the former primary.
///
/// The daemon's unit is ordered after that of Pgpool-II, so that it hands the virtual IP over before Pgpool-II stops. Its pending start is
/// therefore released from that order. A daemon that nobody is starting remains stopped.
///
/// @param unit the unit of Pgpool-II, without `.service`
record PoolStart(Path root, String unit) implements SetupPlan.Action {
    private static final Duration RELOAD_MAX = Duration.ofSeconds(30);

    private static final String TEXT =
            """
            # Written by pgwatchdog setup. Pgpool-II waits up to 8 s for the backend status of the cluster.
            [Unit]
            After=network-online.target pgwatchdog-guard.socket
            [Service]
            ExecStartPre=-+/bin/sh -c 'mark=/run/pgwatchdog/pool-status; [ ! -e $$mark ] || exit 0; sleep 0.2; \\
                    if timeout 2 systemctl list-jobs --no-legend pgwatchdog.service | grep -q " start "; then \\
                        timeout 20 systemctl start --job-mode=ignore-dependencies pgwatchdog.service; fi; \\
                    end=$$(($$(date +%%s) + 8)); while [ $$(date +%%s) -lt $$end ]; do [ -d /run/pgwatchdog ] && [ ! -e $$mark ] || exit 0; sleep 0.1; done; \\
                    echo "pgwatchdog has no backend status of the cluster, so Pgpool-II starts with its own"; mkdir $$mark'
            """;

    Path path() {
        return root.resolve("etc/systemd/system/" + unit + ".service.d/20-pgwatchdog-status.conf");
    }

    /// The line for the report of the plan.
    String report() {
        return path() + ": Pgpool-II starts with the backend status of the cluster";
    }

    FileChange file() {
        return FileChange.open(path(), TEXT);
    }

    /// Has systemd read the new file. On a host that is in service, no `systemctl enable` follows that would do so.
    @Override
    public String run() {
        boolean failed =
                root.equals(Path.of("/"))
                        && !new CommandRunner()
                                .runQuietly(
                                        CommandLine.shell("systemctl", "systemctl daemon-reload"),
                                        RELOAD_MAX)
                                .succeeded();
        return failed
                ? "systemd has not read " + path() + " yet; run: systemctl daemon-reload"
                : "";
    }
}
