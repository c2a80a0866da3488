package org.pgwatchdog.tools.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.pgwatchdog.bridge.conf.SettingsResult;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlClient;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.daemon.hosts.ClusterHosts;
import org.pgwatchdog.daemon.service.BootUnits;
import org.pgwatchdog.daemon.service.ServiceUser;
import org.pgwatchdog.daemon.wiring.UserFiles;
import org.pgwatchdog.tools.client.LocalDaemon;
import org.pgwatchdog.tools.doctor.DaemonChecks;
import org.pgwatchdog.tools.doctor.Doctor;
import org.pgwatchdog.tools.doctor.DoctorReport;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.tools.doctor.check.CheckLimits;
import org.pgwatchdog.tools.doctor.host.FirewallCheck;
import org.pgwatchdog.tools.doctor.host.NodeSubject;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `pgwatchdog doctor`.
@Command(
        name = "doctor",
        description = {
            "Checks whether this node could take over, and explains how to fix each problem.",
            "Run it on every node. It takes less than 10 seconds and checks files, programs,"
                    + " privileges, ports, the other nodes and the local Pgpool-II. With an AWS"
                    + " method, it also checks the instance metadata, credentials, permissions,"
                    + " routes, addresses and DNS names.",
            "It changes nothing unless --fix is given. If the daemon is running, the daemon"
                    + " performs the checks with its own privileges. Otherwise run the command as"
                    + " root; it then switches to the daemon's user for the checks.",
            "Each result is ok, warn, FAIL, skipped or undecided, and a remedy is printed below each problem."
                    + " For AWS checks, the column CODE shows the exit code that pgwatchdog route,"
                    + " eip, dns or az would return (5 to 11 or 99, plus 100 for a warning)."
        },
        footer = {
            "  pgwatchdog doctor",
            "  pgwatchdog doctor -f pgpool.conf -f pgwatchdog.conf --fix",
            "  pgwatchdog doctor -f pgpool.conf --json | jq '.[] | select(.result == \"FAIL\")'",
            "",
            "Exit codes: 0 no check failed, 1 a check failed, 2 invalid usage or",
            "configuration."
        })
final class DoctorCommand extends BaseCommand {
    private static final String EXAMINER = "examiner";

    @Mixin private ConfigFiles config = new ConfigFiles();

    @Option(
            names = "--fix",
            description =
                    "Apply the repairs that are safe: disable the source/destination check on this"
                            + " node's network interface.")
    private boolean fix;

    @Option(names = "--json", description = "Print the results as one line of JSON.")
    private boolean json;

    private boolean checkedByDaemon;

    @Override
    public Integer call() throws Exception {
        long start = System.nanoTime();
        WatchdogSettings settings = subject().settings();
        DoctorReport report;
        try (var _ = Terminal.waiting("checking")) {
            Optional<CheckFinding> firewall = FirewallCheck.of(settings);
            report = examine(settings);
            report = firewall.map(report::before).orElse(report);
        }
        // A daemon that has not made the checks may hang, so it is not asked again.
        var hosts =
                new CommandHosts(() ->
                        checkedByDaemon
                                ? ClusterHosts.find(
                                        LocalDaemon.of(settings).socket(), config.files())
                                : ClusterHosts.of(settings));
        int _ =
                print(
                        json
                                ? report.json()
                                : hosts.label(
                                        report.table(Duration.ofNanos(System.nanoTime() - start))));
        return report.passed() ? 0 : Commands.FAILED;
    }

    /// Runs the checks in the daemon, if one is running, because the commands of a failover run with its rights and
    /// view of the files. Otherwise runs them here.
    private DoctorReport examine(WatchdogSettings settings)
            throws InterruptedException, IOException, BadConfiguration {
        LocalDaemon daemon = LocalDaemon.of(settings);
        var request =
                new ControlRequest.Doctor(DaemonChecks.absolute(config.files()), fix, timeLeft());
        Supplier<CheckFinding> from;
        Optional<CheckFinding> stopped = Optional.empty();
        try {
            ControlAnswer answer = ControlClient.exchange(daemon.socket(), request);
            if (answer.done()) {
                checkedByDaemon = true;
                return DoctorReport.parse(answer.data().getAsJsonArray())
                        .after(
                                CheckFinding.ok(
                                                "checked by the running daemon, with its own rights and files")
                                        .of(EXAMINER));
            }
            from =
                    () ->
                            CheckFinding.skipped(
                                    "checked by this command and not by the running daemon: "
                                            + answer.text());
        } catch (IOException failed) {
            LocalDaemon.State state = daemon.stateAfter(failed);
            from = () -> notByDaemon(failed, state);
            if (state == LocalDaemon.State.ABSENT && config.areOfService()) {
                stopped = stoppedService(Path.of("/"));
            }
        }
        DoctorReport report = examineHere(settings);
        return stopped.map(report::after).orElse(report).after(from.get().of(EXAMINER));
    }

    /// The finding for a daemon that is not running. Empty if its service is not enabled, as before the first start.
    static Optional<CheckFinding> stoppedService(Path root) {
        // systemd has this link while the unit is active.
        if (Files.isSymbolicLink(root.resolve("run/systemd/units/invocation:pgwatchdog.service"))) {
            return Optional.of(
                    CheckFinding.fail(
                                    "systemd has started the service pgwatchdog, but it does not answer on its control socket",
                                    "see systemctl status pgwatchdog; a running daemon creates the socket again within seconds if its directory exists")
                            .of("service"));
        }
        return new BootUnits(root).remedy("pgwatchdog.service").isPresent()
                ? Optional.empty()
                : Optional.of(
                        CheckFinding.fail(
                                        "the service pgwatchdog is enabled but not running, so this node can neither vote nor take over",
                                        "systemctl start pgwatchdog; journalctl -u pgwatchdog shows why it has stopped")
                                .of("service"));
    }

    /// Root makes the checks as the service's user, because they run what the configuration and the data directory name.
    private DoctorReport examineHere(WatchdogSettings settings)
            throws InterruptedException, IOException, BadConfiguration {
        List<ServiceUser.Unreadable> passfiles = config.closedPassfile(settings);
        List<ServiceUser.Unreadable> needed = config.closedToService();
        DoctorReport report = new DoctorReport(List.of());
        if (needed.isEmpty()) {
            config.leaveRoot();
            report =
                    new DoctorReport(
                            new Doctor(subject(), InstantSource.system(), timeLeft()).examine(fix));
        }
        for (ServiceUser.Unreadable file : passfiles) {
            report = report.after(CheckFinding.fail(file.problem(), file.remedy()).of("pcp"));
        }
        for (ServiceUser.Unreadable file : needed) {
            report =
                    report.after(
                            CheckFinding.fail(file.problem(), file.remedy()).of("configuration"));
        }
        return report;
    }

    /// Why the daemon has not made the checks.
    private static CheckFinding notByDaemon(IOException failed, LocalDaemon.State state) {
        String here = "checked as user " + System.getProperty("user.name") + ", because ";
        return switch (state) {
            case ABSENT ->
                    CheckFinding.skipped(
                            here
                                    + "no daemon runs here. The service may have other rights and"
                                    + " see other files: run this again when it is up");
            case FORBIDDEN ->
                    CheckFinding.skipped(
                            here
                                    + "this user may not ask the daemon that runs here: run this as"
                                    + " root or as the daemon's user");
            case SILENT, RUNS ->
                    CheckFinding.undecided(
                            here
                                    + "the daemon that runs here has not answered: "
                                    + failed.getMessage(),
                            "look at the daemon's log and at the load of this host");
        };
    }

    /// The rest of the promised time limit, which includes the start of this program.
    private static Duration timeLeft() {
        Duration age =
                ProcessHandle.current()
                        .info()
                        .startInstant()
                        .map(start -> Duration.between(start, Instant.now()))
                        .orElse(Duration.ZERO);
        Duration left = CheckLimits.PROGRAM_MAX.minus(age);
        return left.compareTo(CheckLimits.RUN_MIN) < 0 ? CheckLimits.RUN_MIN : left;
    }

    private NodeSubject subject() throws BadConfiguration {
        SettingsResult.Loaded loaded = config.loaded();
        return new NodeSubject(
                loaded.settings(),
                VipAccess.unchecked(loaded.settings()),
                loaded.warnings(),
                config.files(),
                UserFiles.pcpPassfile());
    }
}
