package org.pgwatchdog.bridge.conf;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.pgwatchdog.core.model.NodeAddress;

/// Converts a configuration of Pgpool-II 3.2 to 4.1 to the form of 4.2 and later. Parameters are renamed, merged, or
/// commented out with the reason; comments, the order and all other lines stay. One of 4.2 only gets its defaults written out.
public final class ConfConversion {
    /// Converts one file.
    ///
    /// @param file the old file; an `include` in it is kept, but what it includes is not converted
    /// @param nodeId the number that this node gets, from 0; the others get the remaining ones in order
    public static ConversionResult convert(Path file, int nodeId) {
        return convert(file, nodeId, Optional.empty());
    }

    /// Converts one file of a known release and preserves that release's defaults.
    ///
    /// @param from the release; empty to recognize it by the parameters
    public static ConversionResult convert(Path file, int nodeId, Optional<OldRelease> from) {
        return convert(file, OptionalInt.of(nodeId), from);
    }

    /// Converts one file. The nodes are numbered in the order of their hosts and ports, which is the same in every
    /// node's file.
    public static ConversionResult convertInOrder(Path file) {
        return convertInOrder(file, Optional.empty());
    }

    /// The same for a file of a known release.
    ///
    /// @param from the release; empty to recognize it by the parameters
    public static ConversionResult convertInOrder(Path file, Optional<OldRelease> from) {
        return convert(file, OptionalInt.empty(), from);
    }

    /// The hosts with their node numbers, for messages.
    public static String numbered(List<String> hosts) {
        return IntStream.range(0, hosts.size())
                .mapToObj(id -> id + " = " + hosts.get(id))
                .collect(Collectors.joining(", "));
    }

    private static ConversionResult convert(
            Path file, OptionalInt given, Optional<OldRelease> from) {
        PgpoolConf conf = PgpoolConf.read(List.of(file));
        ConfProblems problems = new ConfProblems();
        conf.reportTo(problems, new ConfProblems());
        if (!problems.isEmpty()) {
            return new ConversionResult.Refused(problems.list());
        }
        try {
            return from.equals(Optional.of(OldRelease.V4_2))
                    ? keepDefaults(conf, file)
                    : convertNames(conf, file, given, from.orElse(OldRelease.of(conf)));
        } catch (IOException unreadable) {
            return refused(
                    file,
                    "cannot be read: " + SecretFile.why(unreadable),
                    "a readable configuration file");
        }
    }

    private static ConversionResult convertNames(
            PgpoolConf conf, Path file, OptionalInt given, OldRelease release) throws IOException {
        int nodeId = given.orElse(0);
        ConfProblems problems = new ConfProblems();
        judge(conf, file, problems);
        if (!problems.isEmpty()) {
            return new ConversionResult.Refused(problems.list());
        }
        ConfigValues configValues = configValues(conf, file, problems);
        List<NodeAddress> nodes = new LegacyNodes(configValues).nodes();
        List<LegacyNodes.HeartbeatPath> paths =
                nodes.isEmpty() ? List.of() : new LegacyNodes(configValues).heartbeatPaths(nodes);
        if (nodeId < 0 || (!nodes.isEmpty() && nodeId >= nodes.size())) {
            problems.add(
                    ConfProblem.missing(
                            "--node-id",
                            nodeId + " is out of range",
                            "a number from 0 to " + Math.max(0, nodes.size() - 1)));
        }
        if (!problems.isEmpty()) {
            problems.sort(conf.files());
            return new ConversionResult.Refused(problems.list());
        }
        ConfText text = new ConfText(file, Files.readAllBytes(file));
        NodeConversion cluster =
                new NodeConversion(text, configValues, nodes, NodeConversion.numbers(nodes, given));
        cluster.convert();
        if (release == OldRelease.V3_2) {
            cluster.keepQueries();
        } else {
            new HeartbeatConversion(text, nodes, cluster, paths)
                    .convert(configValues.whole(NodeKey.HEARTBEAT_PORT.own()));
        }
        new VipConversion(text, configValues).convert(release);
        new PoolConversion(text, configValues).convert(release);
        FormerDefaults.writeOut(release, text, configValues);
        return converted(text, release, cluster.hosts());
    }

    private static ConversionResult keepDefaults(PgpoolConf conf, Path file) throws IOException {
        if (OldRelease.needsConversion(conf)) {
            return refused(
                    file,
                    "has the parameter names of Pgpool-II 4.1 or earlier",
                    "another release for --from");
        }
        ConfText text = new ConfText(file, Files.readAllBytes(file));
        FormerDefaults.writeOut(conf, text);
        return converted(text, OldRelease.V4_2, List.of());
    }

    private static ConversionResult converted(
            ConfText text, OldRelease release, List<String> hosts) {
        String content = new String(text.content(), StandardCharsets.ISO_8859_1);
        return new ConversionResult.Converted(content, text.changes(), release, hosts);
    }

    private static ConversionResult refused(Path file, String problem, String valid) {
        return new ConversionResult.Refused(
                List.of(ConfProblem.at(new ConfSource(file, 0), problem, valid)));
    }

    /// Reports a file that has nothing to convert, or that cannot be converted.
    private static void judge(PgpoolConf conf, Path file, ConfProblems problems) {
        if (!OldRelease.isOld(conf)) {
            problems.add(
                    new ConfSource(file, 0),
                    "has no parameter that is specific to Pgpool-II 3.2 to 4.1: there is"
                            + " nothing to convert",
                    "a configuration with wd_hostname, other_pgpool_hostname0, …; for a"
                            + " configuration of 4.2, use --from 4.2, which writes out its defaults");
            return;
        }
        for (ConfEntry entry : conf.entries()) {
            String stem = Parameters.stem(entry.key());
            boolean modern = NodeKey.isToday(stem) && !stem.equals(entry.key());
            if (modern) {
                problems.add(
                        entry.source(),
                        entry.key()
                                + " is a parameter of 4.2 and later, but the file also has"
                                + " parameters of 3.2 to 4.1",
                        "the names of one generation only");
            }
            if (!entry.source().file().equals(file) && LegacyParameters.isOld(entry.key())) {
                problems.add(
                        entry.source(),
                        entry.key() + " is set in an included file, which is not converted",
                        "the line in " + file + " itself");
            }
        }
    }

    /// The old values, checked by the rules of their release.
    private static ConfigValues configValues(PgpoolConf conf, Path file, ConfProblems problems) {
        ConfProblems warnings = new ConfProblems();
        ConfProblems found = new ConfProblems();
        WrittenValues written =
                new WrittenValues(conf, true, found, warnings).withoutLookups().judge();
        problems.addAll(
                found.list().stream()
                        .filter(problem -> !VipConversion.isVipByName(problem))
                        .toList());
        Map<String, ConfEntry> values = new TreeMap<>(written.accepted());
        values.put(
                "watchdog_protocol",
                new ConfEntry("watchdog_protocol", "3", new ConfSource(file, 0)));
        Set<String> rejected = written.rejected();
        return new ConfigValues(
                new EffectiveValues(values, conf.directory(), 0), rejected, problems, warnings);
    }

    private ConfConversion() {}
}
