package org.pgwatchdog.tools.doctor.host;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.command.CommandLine;
import org.pgwatchdog.command.CommandRunner;
import org.pgwatchdog.daemon.failover.ReplicationWiring;
import org.pgwatchdog.daemon.wiring.LifecheckWiring;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.lifecheck.detect.ProcessSight;
import org.pgwatchdog.lifecheck.probe.LocalPgpoolProbe;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.tools.doctor.check.CheckLimits;

/// `updates`: PostgreSQL and Pgpool-II run the installed programs and libraries, and no unattended upgrade would stop them.
record UpdatesCheck(WatchdogSettings settings) {
    private static final Pattern REPLACED =
            Pattern.compile("\\S+ r-xp .*? (/(?:usr|lib|opt)\\S*) \\(deleted\\)");
    private static final Pattern ENABLED =
            Pattern.compile("(?m)^APT::Periodic::Unattended-Upgrade \"[^0\"]");
    private static final Pattern EXCLUDED =
            Pattern.compile("(?m)^Unattended-Upgrade::Package-Blacklist:: \"(.+)\";");

    List<CheckFinding> look() {
        List<CheckFinding> found = new ArrayList<>();
        List<String> packages = new ArrayList<>();
        for (LocalServer server : ReplicationWiring.serversOf(settings).values()) {
            try {
                packages.add("postgresql-" + server.data().version());
                server.data()
                        .backgroundProcess("checkpointer")
                        .flatMap(process ->
                                pendingRestart(
                                        "PostgreSQL",
                                        process.pid(),
                                        "install the update on all hosts, and run pgwatchdog database restart"))
                        .ifPresent(found::add);
            } catch (IOException _) {
                // The check "replication" reports the data directory.
            }
        }
        if (new LocalPgpoolProbe(LifecheckWiring.localOf(settings)).process()
                instanceof ProcessSight.Running(long pid)) {
            packages.add("pgpool2");
            pendingRestart(
                            "Pgpool-II",
                            pid,
                            "restart Pgpool-II on one host at a time, and on the leader last")
                    .ifPresent(found::add);
        }
        if (Files.exists(Path.of("/usr/bin/unattended-upgrade"))) {
            var dump =
                    new CommandLine(
                            "apt-config",
                            Path.of("/usr/bin/apt-config"),
                            List.of(
                                    "dump",
                                    "APT::Periodic",
                                    "Unattended-Upgrade::Package-Blacklist"),
                            Map.of());
            unattended(
                            new CommandRunner().runQuietly(dump, CheckLimits.CONNECT_MAX).printed(),
                            packages)
                    .ifPresent(found::add);
        }
        return CheckFinding.okIfNone(found, "no restart is pending after an update");
    }

    /// Present if the process executes a file that has been replaced since it started.
    static Optional<CheckFinding> pendingRestart(String program, long pid, String remedy) {
        try {
            return Files.readAllLines(
                            Path.of("/proc/" + pid + "/maps"), StandardCharsets.ISO_8859_1)
                    .stream()
                    .map(REPLACED::matcher)
                    .filter(Matcher::matches)
                    .findFirst()
                    .map(file ->
                            CheckFinding.warn(
                                    program
                                            + " still uses the previous version of "
                                            + file.group(1),
                                    remedy));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /// Present if `unattended-upgrades` may upgrade one of these packages.
    ///
    /// @param apt the output of `apt-config dump`
    static Optional<CheckFinding> unattended(String apt, List<String> packages) {
        List<String> exposed =
                packages.stream()
                        .filter(name ->
                                EXCLUDED.matcher(apt)
                                        .results()
                                        .noneMatch(pattern -> begins(name, pattern.group(1))))
                        .toList();
        if (exposed.isEmpty() || !ENABLED.matcher(apt).find()) {
            return Optional.empty();
        }
        return Optional.of(
                CheckFinding.warn(
                        "unattended-upgrades can upgrade "
                                + String.join(" and ", exposed)
                                + ", which stops the services, possibly on several hosts at once",
                        "echo 'Unattended-Upgrade::Package-Blacklist { \"postgresql\"; \"pgpool2\"; \"libpgpool2\"; };' >/etc/apt/apt.conf.d/52pgwatchdog"));
    }

    private static boolean begins(String name, String expression) {
        try {
            return Pattern.compile(expression).matcher(name).lookingAt();
        } catch (PatternSyntaxException _) {
            return false;
        }
    }
}
