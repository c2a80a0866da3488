package org.pgwatchdog.tools.doctor;

import com.google.gson.JsonParser;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import org.pgwatchdog.bridge.conf.ConfProblem;
import org.pgwatchdog.bridge.conf.SettingsResult;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.daemon.wiring.RunOptions;
import org.pgwatchdog.daemon.wiring.StartupFailure;
import org.pgwatchdog.daemon.wiring.VipWiring;
import org.pgwatchdog.tools.client.LocalDaemon;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.tools.doctor.host.DaemonView;
import org.pgwatchdog.tools.doctor.host.NodeSubject;

/// Runs the checks of `pgwatchdog doctor` in the daemon. They then have its rights, mounts and environment, like the
/// commands that a failover runs.
public final class DaemonChecks {
    private DaemonChecks() {}

    /// Checks the node. Uses the current configuration files, which may be newer than what the daemon has read. Blocks.
    ///
    /// @param options the options with which the daemon was started
    /// @param status the daemon's status as JSON
    public static ControlAnswer answer(
            RunOptions options, ControlRequest.Doctor request, Future<String> status) {
        List<String> own = absolute(options.files());
        if (!own.equals(request.files())) {
            return ControlAnswer.failed(
                    "the running daemon reads other files: " + String.join(", ", own));
        }
        try {
            return ControlAnswer.of(
                    JsonParser.parseString(
                            new DoctorReport(findings(options, request, status)).json()));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return ControlAnswer.failed("the daemon is shutting down");
        }
    }

    /// The absolute paths for a request, because the daemon may run in another directory.
    public static List<String> absolute(List<Path> files) {
        return files.stream().map(file -> file.toAbsolutePath().normalize().toString()).toList();
    }

    private static List<CheckFinding> findings(
            RunOptions options, ControlRequest.Doctor request, Future<String> status)
            throws InterruptedException {
        return switch (WatchdogSettings.load(options.files(), options.nodeId())) {
            case SettingsResult.Invalid(List<ConfProblem> problems) ->
                    problems.stream()
                            .map(one ->
                                    CheckFinding.fail(
                                                    "the configuration is invalid when read as the daemon's user: "
                                                            + one,
                                                    "correct the line, or let that user read the file")
                                            .of("configuration"))
                            .toList();
            case SettingsResult.Loaded(WatchdogSettings settings, List<ConfProblem> warnings) -> {
                try {
                    yield examine(
                            new NodeSubject(
                                    settings,
                                    VipWiring.of(settings),
                                    warnings,
                                    options.files(),
                                    options.pcpPassfile()),
                            request,
                            status);
                } catch (StartupFailure wrong) {
                    yield CheckFinding.fail(
                                    String.valueOf(wrong.getMessage()), "correct the configuration")
                            .of("configuration")
                            .alone();
                }
            }
        };
    }

    private static List<CheckFinding> examine(
            NodeSubject subject, ControlRequest.Doctor request, Future<String> status)
            throws InterruptedException {
        Doctor doctor = new Doctor(subject, InstantSource.system(), request.limit());
        if (!Files.exists(LocalDaemon.of(subject.settings()).socket())) {
            // The files have been edited, and describe a node that is not running yet.
            return doctor.examine(request.fix());
        }
        DaemonView daemon = DaemonView.inside(status, request.limit());
        List<CheckFinding> findings = new ArrayList<>(doctor.examine(request.fix(), daemon));
        if (daemon.status().isEmpty()) {
            findings.addFirst(
                    CheckFinding.undecided(
                                    "the daemon could not determine the status of the cluster in time, so the checks that need it were skipped",
                                    "look at the daemon's log and at the load of this host")
                            .of("examiner"));
        }
        return findings;
    }
}
