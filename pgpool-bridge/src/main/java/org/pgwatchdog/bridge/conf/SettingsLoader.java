package org.pgwatchdog.bridge.conf;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.core.model.NodeId;

/// Builds [WatchdogSettings] from files: reads them, checks each value, then checks the values together.
final class SettingsLoader {

    static SettingsResult load(PgpoolConf conf, OptionalInt nodeId) {
        ConfProblems problems = new ConfProblems();
        ConfProblems warnings = new ConfProblems();
        if (conf.isIncomplete() || (conf.entries().isEmpty() && !conf.problems().isEmpty())) {
            // Whatever else is missing follows from that.
            return new SettingsResult.Invalid(conf.problems());
        }
        conf.reportTo(problems, warnings);
        boolean legacy = LegacyParameters.isMeant(conf);
        WrittenValues written = new WrittenValues(conf, legacy, problems, warnings).judge();
        boolean hasNodeId = new GenerationSection(written.values(0)).hasNodeId();
        int id = hasNodeId ? nodeId(conf.directory(), nodeId, problems) : 0;
        Optional<WatchdogSettings> settings = build(written.values(id));
        problems.sort(conf.files());
        warnings.sort(conf.files());
        return settings.isPresent() && problems.isEmpty()
                ? new SettingsResult.Loaded(settings.get(), warnings.list())
                : new SettingsResult.Invalid(problems.list());
    }

    /// Settings from values that were accepted before; empty if they do not go together.
    static Optional<WatchdogSettings> rebuild(EffectiveValues effective) {
        ConfigValues configValues = new ConfigValues(effective);
        return build(configValues).filter(_ -> !configValues.hasProblems());
    }

    private static Optional<WatchdogSettings> build(ConfigValues configValues) {
        GenerationSection generation = new GenerationSection(configValues);
        generation.judgeNames();
        ClusterSection cluster = new ClusterSection(configValues);
        LocalSection host = new LocalSection(configValues);
        LifecheckSection check = new LifecheckSection(configValues);
        WatchdogSettings.Auth auth = host.auth();
        BridgeSettings bridge = new BridgeSection(configValues).bridge();
        WatchdogSettings.Vip vip = new VipSection(configValues).vip();
        PrimaryAddressSettings.judge(configValues, bridge, vip);
        List<NodeAddress> nodes = cluster.nodes();
        if (configValues.isLegacy()) {
            generation.judgeLegacyValues(nodes);
        }
        NodeId local = cluster.localId(nodes).orElse(null);
        if (local == null) {
            return Optional.empty();
        }
        NodeAddress self = ClusterSection.find(nodes, local.value()).orElseThrow();
        WatchdogSettings.Heartbeat heartbeat = check.heartbeat(local, nodes);
        if (configValues.isLegacy()) {
            heartbeat = GenerationSection.ownFirst(heartbeat, local);
            nodes = GenerationSection.ownFirst(nodes, local);
            local = NodeId.of(0);
        }
        WatchdogSettings.Local pgpool = host.local(self);
        WatchdogSettings.Ipc ipc = host.ipc(self);
        return Optional.of(
                new WatchdogSettings(
                        cluster.config(local, nodes, bridge, vip.lease()),
                        cluster.peers(self),
                        auth,
                        heartbeat,
                        check.lifecheck(),
                        vip,
                        ipc,
                        pgpool,
                        bridge,
                        new AwsSection(configValues).aws(),
                        host.partition(),
                        host.control(),
                        host.log(),
                        configValues.effective()));
    }

    /// The node id from the command line, otherwise from the file beside the first configuration file.
    private static int nodeId(Path directory, OptionalInt given, ConfProblems problems) {
        String valid = "a number from 0 to " + NodeId.MAX + ", or --node-id N";
        if (given.isPresent()) {
            if (given.getAsInt() >= 0 && given.getAsInt() <= NodeId.MAX) {
                return given.getAsInt();
            }
            problems.add(ConfProblem.missing("--node-id", "is out of range", valid));
            return -1;
        }
        Path file = directory.resolve(StandardFiles.NODE_ID_FILE);
        try {
            OptionalInt id = writtenNodeId(directory);
            if (id.isPresent() && id.getAsInt() <= NodeId.MAX) {
                return id.getAsInt();
            }
            problems.add(new ConfSource(file, 1), "is not a node id", valid);
        } catch (IOException unusable) {
            problems.add(new ConfSource(file, 0), "the file " + unusable.getMessage(), valid);
        }
        return -1;
    }

    /// The number in the file of the node id; empty if the file has something else.
    static OptionalInt writtenNodeId(Path directory) throws IOException {
        String text = SecretFile.read(directory.resolve(StandardFiles.NODE_ID_FILE)).strip();
        return text.matches("[0-9]{1,3}")
                ? OptionalInt.of(Integer.parseInt(text))
                : OptionalInt.empty();
    }

    private SettingsLoader() {}
}
