package org.pgwatchdog.tools.setup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.pgwatchdog.bridge.conf.BridgeSettings.Commands;
import org.pgwatchdog.bridge.conf.ConfConversion;
import org.pgwatchdog.bridge.conf.ConfLimits;
import org.pgwatchdog.bridge.conf.ConfProblem;
import org.pgwatchdog.bridge.conf.ConversionResult;
import org.pgwatchdog.bridge.conf.NodeKey;
import org.pgwatchdog.bridge.conf.OldRelease;
import org.pgwatchdog.bridge.conf.PgpoolConf;
import org.pgwatchdog.daemon.hosts.HostList;
import org.pgwatchdog.daemon.members.MemberLines;
import org.pgwatchdog.daemon.wiring.PoolProgram;

/// The current configuration of this host: pgpool.conf, and over it pgwatchdog's own file.
///
/// @param poolFile the path of pgpool.conf
/// @param original its content
/// @param pool its content with current parameter names
/// @param release the old release that it was written for; empty if its names are current
/// @param converted the text with current names, if the daemon needs such a file
/// @param ownFile the path of pgwatchdog's file, which may not exist yet
/// @param own the content of [#presentOwn], if there is such a file
/// @param program the Pgpool-II that reads pgpool.conf, if it was found
/// @param inherited the values that a joining host gets from the cluster
record Configuration(
        Path poolFile,
        PgpoolConf original,
        PgpoolConf pool,
        Optional<OldRelease> release,
        Optional<String> converted,
        Path ownFile,
        Optional<PgpoolConf> own,
        Optional<PoolProgram> program,
        InheritedParameters inherited) {
    static final String FOLLOW_PRIMARY = "follow_primary_command";

    static final String PROTOCOL = "watchdog_protocol";

    /// The name of the converted file, beside pgwatchdog's own file.
    private static final String CONVERTED = "pgpool.conf";

    static Configuration read(
            Path poolFile,
            Path ownFile,
            Optional<PoolProgram> program,
            InheritedParameters inherited)
            throws SetupRefusal, IOException {
        PgpoolConf original = readable(poolFile);
        Path present = presentOwn(poolFile, ownFile);
        Optional<PgpoolConf> own =
                Files.exists(present) ? Optional.of(readable(present)) : Optional.empty();
        Optional<OldRelease> release =
                Optional.of(original)
                        .filter(OldRelease::needsConversion)
                        .map(conf -> releaseOf(conf, ownFile, own, program));
        boolean isNode = original.find(NodeKey.HOST.old(1)).isPresent();
        if (isNode && release.equals(Optional.of(OldRelease.V3_2))) {
            throw new SetupRefusal(
                    poolFile
                            + " is for Pgpool-II 3.2, whose watchdog is not supported; see docs/pgpool/migration.md");
        }
        boolean isLegacy = isNode && !release.equals(Optional.of(OldRelease.V3_5_TO_4_1));
        Optional<String> converted =
                release.isEmpty() || isLegacy
                        ? Optional.empty()
                        : Optional.of(convert(poolFile, release));
        PgpoolConf pool = converted.isPresent() ? parse(converted.get()) : original;
        return new Configuration(
                poolFile, original, pool, release, converted, ownFile, own, program, inherited);
    }

    private static PgpoolConf parse(String converted) throws SetupRefusal, IOException {
        Path copy = Files.createTempFile("pgwatchdog-setup", ".conf");
        try {
            return readable(Files.write(copy, converted.getBytes(StandardCharsets.ISO_8859_1)));
        } finally {
            Files.delete(copy);
        }
    }

    /// The release for a file with the old parameter names. The names alone can mislead, because every release tolerates
    /// unknown parameters, so the program decides. A node that is already configured keeps its protocol, because its peers use it.
    private static OldRelease releaseOf(
            PgpoolConf conf,
            Path ownFile,
            Optional<PgpoolConf> own,
            Optional<PoolProgram> program) {
        OldRelease release =
                program.flatMap(PoolProgram::release)
                        .filter(found -> found != OldRelease.V4_2)
                        .orElseGet(() -> OldRelease.of(conf));
        Optional<String> protocol =
                own.flatMap(file -> file.value(PROTOCOL))
                        .or(() -> conf.value(PROTOCOL))
                        .filter(value -> value.equals("3"));
        if (protocol.isPresent()) {
            return release == OldRelease.V3_3 ? release : OldRelease.V3_4;
        }
        boolean isNode = conf.find(NodeKey.HOST.old(1)).isPresent();
        return isNode && Files.exists(ownFile.resolveSibling(CONVERTED))
                ? OldRelease.V3_5_TO_4_1
                : release;
    }

    /// The file that has pgwatchdog's lines so far: its own, or one beside pgpool.conf, where it was before there were
    /// packages. Nothing reads that any more once [#ownFile] exists.
    Path presentOwn() {
        return presentOwn(poolFile, ownFile);
    }

    static Path presentOwn(Path poolFile, Path ownFile) {
        Path beside = poolFile.resolveSibling(ownFile.getFileName());
        return !Files.exists(ownFile) && Files.exists(beside) ? beside : ownFile;
    }

    /// The same files, with these values from the cluster.
    Configuration with(InheritedParameters values) {
        return new Configuration(
                poolFile, original, pool, release, converted, ownFile, own, program, values);
    }

    /// Whether the other nodes are watchdogs of Pgpool-II 3.3 or 3.4.
    boolean isLegacy() {
        return release.isPresent() && converted.isEmpty();
    }

    private static String convert(Path file, Optional<OldRelease> release) throws SetupRefusal {
        return switch (ConfConversion.convertInOrder(file, release)) {
            case ConversionResult.Converted done -> done.content();
            case ConversionResult.Refused(List<ConfProblem> problems) ->
                    throw new SetupRefusal(problems);
        };
    }

    /// The converted file that results from the content `changed` of pgpool.conf.
    String convert(byte[] changed) throws SetupRefusal, IOException {
        Path copy = Files.createTempFile("pgwatchdog-setup", ".conf");
        try {
            return convert(Files.write(copy, changed), release);
        } finally {
            Files.delete(copy);
        }
    }

    /// The file that the daemon reads before pgwatchdog's own.
    Path readFile() {
        return converted.isPresent() ? ownFile.resolveSibling(CONVERTED) : poolFile;
    }

    /// The number of this node in a converted file.
    OptionalInt convertedNode() {
        if (converted.isEmpty() || original.find(NodeKey.HOST.old(1)).isEmpty()) {
            return OptionalInt.empty();
        }
        String port = original.value(NodeKey.WD_PORT.own()).orElse("9000");
        String host = original.value(NodeKey.HOST.own()).orElse("");
        for (int id = 0; id < nodes().size(); id++) {
            boolean isHost = host.isEmpty() || poolValue("hostname" + id).equals(Optional.of(host));
            if (isHost && poolValue("wd_port" + id).equals(Optional.of(port))) {
                return OptionalInt.of(id);
            }
        }
        return OptionalInt.empty();
    }

    private static PgpoolConf readable(Path file) throws SetupRefusal {
        PgpoolConf conf = PgpoolConf.read(List.of(file));
        if (!conf.problems().isEmpty()) {
            throw new SetupRefusal(conf.problems());
        }
        return conf;
    }

    /// The value that pgwatchdog uses.
    Optional<String> value(String key) {
        return Optional.ofNullable(inherited.values().get(key)).or(() -> writtenValue(key));
    }

    /// The value in the files of this host.
    Optional<String> writtenValue(String key) {
        return ownValue(key).or(() -> pool.value(key));
    }

    /// The value in pgwatchdog's own file.
    Optional<String> ownValue(String key) {
        return own.flatMap(conf -> conf.value(key));
    }

    /// Whether `manage_replication` is on already.
    boolean managesReplication() {
        return text("manage_replication").filter(text -> !PgpoolConf.isOff(text)).isPresent();
    }

    /// Whether this backend is configured, and on this host.
    boolean isBackendOn(Host host, int id) {
        return text("backend_hostname" + id)
                .filter(name -> name.startsWith("/") || host.networkOf(name).isPresent())
                .isPresent();
    }

    /// The value that pgpool uses.
    Optional<String> poolValue(String key) {
        return inFile(pool, key);
    }

    /// The value under the name of today, or else under the old one.
    private static Optional<String> inFile(PgpoolConf file, String key) {
        return file.value(key).or(() -> file.value(file.writtenName(key)));
    }

    /// What the operator had where an earlier setup has changed pgpool.conf: the newest copy beside the file tells that
    /// has a `failover_command` of the operator.
    Optional<String> replaced(String key) {
        return FileChange.copiesOf(poolFile).reversed().stream()
                .map(copy -> PgpoolConf.read(List.of(copy)))
                .filter(copy ->
                        copy.value("failover_command")
                                .filter(Configuration::isOperators)
                                .isPresent())
                .findFirst()
                .flatMap(copy -> inFile(copy, key))
                .filter(text -> !text.isEmpty());
    }

    private static boolean isOperators(String command) {
        return !command.isEmpty() && !Commands.isHook(command);
    }

    /// The value that pgwatchdog uses, unless it is empty.
    Optional<String> text(String key) {
        return value(key).filter(text -> !text.isEmpty());
    }

    /// The directory of all files of pgwatchdog.
    Path ownDirectory() {
        return Objects.requireNonNull(ownFile.getParent());
    }

    /// Whether the files of this host list stored members. [#nodes] then has an empty name for each number of a former member.
    boolean storesMembers() {
        return writtenValue(MemberLines.STORED).filter(text -> !PgpoolConf.isOff(text)).isPresent();
    }

    static List<String> withoutGaps(List<String> nodes) {
        return nodes.stream().filter(host -> !host.isEmpty()).toList();
    }

    /// The hosts of all nodes, in order from `hostname0` on. With the parameter names of 3.3 and 3.4, this node is the
    /// first.
    List<String> nodes() {
        List<String> hosts = new ArrayList<>();
        if (!isLegacy()) {
            for (int id = 0; id < ConfLimits.NODES_MAX; id++) {
                hosts.add(text(NodeKey.HOST.today() + id).orElse(""));
            }
            return storesMembers()
                    ? hosts.reversed().stream().dropWhile(String::isEmpty).toList().reversed()
                    : withoutGaps(hosts);
        }
        for (int id = 1; text(NodeKey.HOST.old(id)).isPresent(); id++) {
            hosts.add(text(NodeKey.HOST.old(id)).orElseThrow());
        }
        if (!hosts.isEmpty()) {
            hosts.addFirst(text(NodeKey.HOST.own()).orElse("localhost"));
        }
        return hosts;
    }

    Set<Integer> backendPorts() {
        return IntStream.range(0, nodes().size())
                .mapToObj(id -> text("backend_port" + id).flatMap(HostList::number))
                .flatMap(Optional::stream)
                .collect(Collectors.toSet());
    }
}
