package org.pgwatchdog.tools.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.bridge.conf.ConfProblem;
import org.pgwatchdog.bridge.conf.SettingsResult;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.daemon.hosts.ClusterHosts;
import org.pgwatchdog.daemon.hosts.HostLabels;
import org.pgwatchdog.daemon.wiring.OpenCluster;
import org.pgwatchdog.daemon.wiring.OwnAddress;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// `pgwatchdog check-config`.
@Command(
        name = "check-config",
        mixinStandardHelpOptions = true,
        description = {
            "Lists every error in a configuration, with file and line.",
            "Run it after each change, before you reload or start the daemon. It reads the files"
                    + " and checks that this host is the node that they describe. To check the"
                    + " rest of this host and the network, use pgwatchdog doctor. Warnings do not"
                    + " affect the exit code."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  pgwatchdog check-config",
            "  pgwatchdog check-config -f pgpool.conf -f pgwatchdog.conf --node-id pg2",
            "",
            "Exit codes: 0 valid configuration, 2 invalid configuration or usage."
        })
final class CheckConfigCommand implements Callable<Integer> {
    @Mixin private ConfigFiles config = new ConfigFiles();

    @Spec private @Nullable CommandSpec spec;

    @Override
    public Integer call() throws Exception {
        var line = Objects.requireNonNull(spec).commandLine();
        return switch (config.read()) {
            case SettingsResult.Invalid(List<ConfProblem> problems) ->
                    throw config.unusable(problems);
            case SettingsResult.Loaded(WatchdogSettings settings, List<ConfProblem> warnings) -> {
                List<String> problems = new ArrayList<>(VipAccess.fatalProblemsOf(settings));
                config.closedToService().forEach(file -> problems.add(file.toString()));
                // Whoever names the node may look at another host's files.
                if (config.nodeId().isEmpty()) {
                    OwnAddress.wrongNode(settings).ifPresent(problems::add);
                }
                if (!problems.isEmpty()) {
                    throw new BadConfiguration(problems);
                }
                var hosts = new CommandHosts(() -> ClusterHosts.of(settings));
                warnings.forEach(
                        warning -> line.getErr().println(hosts.label("warning: " + warning)));
                OpenCluster.warning(settings)
                        .ifPresent(warning -> line.getErr().println("warning: " + warning));
                config.closedPassfile(settings)
                        .forEach(file -> line.getErr().println("warning: " + file));
                String result =
                        "the configuration of node %s of %s is usable"
                                .formatted(
                                        settings.cluster().localId(),
                                        settings.cluster().nodes().size());
                line.getOut().println(result + HostLabels.legend(result, hosts.known()));
                line.getOut().flush();
                yield 0;
            }
        };
    }
}
