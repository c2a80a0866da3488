package org.pgwatchdog.tools.cli;

import java.util.ArrayList;
import java.util.List;
import org.pgwatchdog.bridge.conf.SettingsResult;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.daemon.hosts.ClusterHosts;
import org.pgwatchdog.daemon.hosts.HostLabels;
import org.pgwatchdog.daemon.wiring.OpenCluster;
import org.pgwatchdog.daemon.wiring.OwnAddress;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `pgwatchdog check-config`.
@Command(
        name = "check-config",
        description = {
            "Lists every error in a configuration, with file and line.",
            "Run it after each change, before you reload or start the daemon. It reads the files"
                    + " and checks that this host is the node that they describe. To check the"
                    + " rest of this host and the network, use pgwatchdog doctor. Warnings do not"
                    + " affect the exit code."
        },
        footer = {
            "  pgwatchdog check-config",
            "  pgwatchdog check-config -f pgpool.conf -f pgwatchdog.conf --node-id pg2",
            "",
            "Exit codes: 0 valid configuration, 2 invalid configuration or usage."
        })
final class CheckConfigCommand extends BaseCommand {
    @Mixin private ConfigFiles config = new ConfigFiles();

    @Override
    public Integer call() throws Exception {
        SettingsResult.Loaded loaded = config.loaded();
        WatchdogSettings settings = loaded.settings();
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
        loaded.warnings().forEach(warning -> printMessage(hosts.label("warning: " + warning)));
        OpenCluster.warning(settings).ifPresent(warning -> printMessage("warning: " + warning));
        config.closedPassfile(settings).forEach(file -> printMessage("warning: " + file));
        String result =
                "the configuration of node %s of %s is usable"
                        .formatted(settings.cluster().localId(), settings.cluster().nodes().size());
        return print(result + HostLabels.legend(result, hosts.known()));
    }
}
