package org.pgwatchdog.tools.cli;

import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.bridge.conf.WatchdogSettings.VipMethod;
import org.pgwatchdog.daemon.restart.RestartMark;
import org.pgwatchdog.daemon.restart.RestartNote;
import org.pgwatchdog.daemon.wiring.AwsWiring;
import org.pgwatchdog.daemon.wiring.VipWiring;
import org.pgwatchdog.tools.cli.StepOutput.Severity;
import org.pgwatchdog.vip.VipOutcome;
import org.pgwatchdog.vip.VirtualIp;
import org.pgwatchdog.vip.aws.StepReport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pgwatchdog vip`: controls the configured virtual IP by hand, without the daemon.
@Command(
        name = "vip",
        description = {
            "Assigns, releases or shows the configured virtual IP on this host, without the"
                    + " daemon.",
            "Use it for tests and repairs while the daemon is stopped. To move the virtual IP in a"
                    + " running cluster, use pgwatchdog switchover. The escalation commands are"
                    + " not run. The command refuses a change that a running daemon would undo."
                    + " With an AWS method, status also queries AWS."
        },
        footer = {
            "  pgwatchdog vip status",
            "  pgwatchdog vip down",
            "",
            "Exit codes: 0 success (for status, wherever the virtual IP is), 1 failed or",
            "refused, 2 invalid usage or configuration. With an AWS method, status also",
            "uses the exit codes of pgwatchdog route, eip and dns."
        })
final class VipCommand extends BaseCommand {
    /// The number of commands per action, each with its own `vip_command_timeout`: address, arping, pings.
    private static final int COMMANDS = 4;

    private static final Duration STATUS_LIMIT = Duration.ofSeconds(10);

    enum Action {
        up,
        down,
        status
    }

    @Parameters(
            paramLabel = "up|down|status",
            description =
                    "up assigns the virtual IP, down releases it, and status shows whether this"
                            + " host holds it.")
    private @Nullable Action action;

    @Mixin private ConfigFiles config = new ConfigFiles();

    @Option(
            names = "--force",
            description = "Make the change even if the running daemon would undo it.")
    private boolean force;

    @Option(names = "--json", description = "Print the status as one line of JSON.")
    private boolean json;

    @Override
    public Integer call() throws Exception {
        // Still as root, who can ask a daemon of any user.
        RunningDaemon daemon =
                action == Action.status
                        ? new RunningDaemon(Optional.empty())
                        : RunningDaemon.of(config.settings());
        config.leaveRoot();
        WatchdogSettings settings = config.settings();
        VipWiring wiring = VipAccess.of(settings);
        boolean aws = settings.vip().methods().stream().anyMatch(VipMethod::isAws);
        if (wiring.address().isEmpty() && !aws) {
            throw new IOException(
                    "no virtual IP is configured: delegate_ip is empty, and vip_method has no AWS"
                            + " method");
        }
        var limit = settings.vip().commandTimeout().multipliedBy(COMMANDS);
        return switch (Objects.requireNonNull(action)) {
            case up -> {
                daemon.mayRaise(force);
                yield print(VipAccess.successText(raised(wiring.vip(), limit)));
            }
            case down -> {
                daemon.mayDrop(force);
                Optional<Duration> stays = stays(settings);
                yield stays.isPresent() && !force
                        ? print(
                                "the daemon is being restarted, so the virtual IP stays here for "
                                        + stays.get().toMillis()
                                        + " ms at most")
                        : print(VipAccess.successText(released(wiring, aws, limit)));
            }
            case status -> status(settings, wiring, aws);
        };
    }

    /// How long the virtual IP may stay here because this command runs between two processes of a daemon that is being
    /// restarted (`ExecStopPost` of the shipped unit); empty if it does not.
    private static Optional<Duration> stays(WatchdogSettings settings) {
        return RestartMark.of(System.getenv()).isSet()
                ? RestartNote.in(
                                settings.control().stateDirectory(),
                                settings.cluster().localAddress().wdPort())
                        .read()
                        .map(RestartNote.Left::rest)
                : Optional.empty();
    }

    /// After a crash of the daemon, systemd runs this command with `SERVICE_RESULT` set. AWS is then left alone: a call could
    /// delay the restart, and the next process would need the API to undo it.
    private static VipOutcome released(VipWiring wiring, boolean aws, Duration limit) {
        if (!aws || System.getenv("SERVICE_RESULT") == null) {
            return wiring.vip().release(limit);
        }
        return wiring.parts().isEmpty()
                ? new VipOutcome.Released("the next holder will change the target in AWS")
                : wiring.parts().getFirst().vip().release(limit);
    }

    /// Raises the address. If that fails, removes what the attempt has added to this host.
    private static VipOutcome raised(VirtualIp vip, Duration limit) {
        boolean wasHeld = vip.isHeld();
        VipOutcome outcome = vip.acquire(limit);
        if (outcome.succeeded() || wasHeld) {
            return outcome;
        }
        VipOutcome undone = vip.release(limit);
        return undone.succeeded()
                ? outcome
                : outcome.noting("the partial changes could not be undone: " + undone.detail());
    }

    private int status(WatchdogSettings settings, VipWiring wiring, boolean aws)
            throws InterruptedException {
        StepReport all =
                wiring.address()
                        .map(address -> onHost(address.getHostAddress(), wiring.vip().isHeld()))
                        .orElse(StepReport.EMPTY);
        if (aws) {
            StepReport there =
                    StepClock.within(
                            STATUS_LIMIT,
                            () -> {
                                try (var steps = AwsWiring.steps(settings, STATUS_LIMIT)) {
                                    return steps.status(
                                            AwsWiring.settingsOf(
                                                    settings.vip(),
                                                    settings.aws(),
                                                    wiring.address()));
                                }
                            });
            all = all.and(there);
        }
        return new StepOutput(commandLine().getCommandSpec(), json, Severity.ERROR).print(all);
    }

    private static StepReport onHost(String address, boolean here) {
        return StepReport.done(
                StepReport.Entry.of(address + (here ? " is on this host" : " is not on this host"))
                        .with("method", "host")
                        .with("address", address)
                        .with("here", here));
    }
}
