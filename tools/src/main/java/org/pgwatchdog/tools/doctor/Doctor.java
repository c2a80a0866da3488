package org.pgwatchdog.tools.doctor;

import java.net.InetAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.bridge.conf.WatchdogSettings.VipMethod;
import org.pgwatchdog.tools.client.LocalDaemon;
import org.pgwatchdog.tools.doctor.aws.AwsChecks;
import org.pgwatchdog.tools.doctor.aws.AwsSubject;
import org.pgwatchdog.tools.doctor.check.Check;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.tools.doctor.check.CheckRun;
import org.pgwatchdog.tools.doctor.host.DaemonView;
import org.pgwatchdog.tools.doctor.host.HostChecks;
import org.pgwatchdog.tools.doctor.host.NodeSubject;
import org.pgwatchdog.vip.TimeBudget;
import org.pgwatchdog.vip.aws.AnswerDevice;

/// Runs all checks that a node's configuration needs, in parallel.
///
/// @param subject the configuration and its files
/// @param clock this host's clock
/// @param limit the time limit for all checks
/// @param answers determines the device through which this host answers
public record Doctor(
        NodeSubject subject, InstantSource clock, Duration limit, AnswerDevice answers) {
    /// Creates the checks for this host.
    public Doctor(NodeSubject subject, InstantSource clock, Duration limit) {
        this(subject, clock, limit, AnswerDevice.SYSTEM);
    }

    /// Runs the checks. Returns the findings in the order of the report.
    ///
    /// @param fix whether to repair problems whose repair is harmless
    public List<CheckFinding> examine(boolean fix) throws InterruptedException {
        return examine(fix, DaemonView.asking(LocalDaemon.of(subject.settings()), limit));
    }

    List<CheckFinding> examine(boolean fix, DaemonView daemon) throws InterruptedException {
        var time = new TimeBudget(limit);
        var checks = new ArrayList<>(HostChecks.of(subject, daemon));
        if (!isAws()) {
            checks.add(
                    new Check(
                            "aws",
                            _ -> CheckFinding.skipped("vip_method has no AWS method").alone()));
            return CheckRun.of(checks, time);
        }
        WatchdogSettings settings = subject.settings();
        try (AwsChecks aws =
                new AwsChecks(awsSubject(settings, subject.vip().address()), time, fix)) {
            checks.addAll(aws.all());
            Optional<WatchdogSettings> primary = settings.forPrimaryAddress();
            if (primary.isEmpty()) {
                return CheckRun.of(checks, time);
            }
            AwsSubject second =
                    awsSubject(primary.get(), settings.primaryIp().map(InetAddress::ofLiteral));
            try (AwsChecks ofPrimary = new AwsChecks(second, time, false)) {
                checks.addAll(ofPrimary.ofPrimaryAddress());
                return CheckRun.of(checks, time);
            }
        }
    }

    private boolean isAws() {
        return subject.settings().vip().methods().stream().anyMatch(VipMethod::isAws);
    }

    private AwsSubject awsSubject(WatchdogSettings settings, Optional<InetAddress> address) {
        return AwsSubject.of(settings, address, limit, clock, answers);
    }
}
