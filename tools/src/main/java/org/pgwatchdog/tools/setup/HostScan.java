package org.pgwatchdog.tools.setup;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pgwatchdog.bridge.conf.StandardFiles;
import org.pgwatchdog.command.Account;
import org.pgwatchdog.daemon.service.ServiceUser;
import org.pgwatchdog.daemon.wiring.PoolProgram;
import org.pgwatchdog.tools.setup.Host.Network;
import org.pgwatchdog.tools.setup.Host.Pool;

/// Examines this host's processes, units and addresses. Changes nothing and sends nothing.
final class HostScan {
    private static final List<String> UNIT_DIRECTORIES =
            List.of("etc/systemd/system", "usr/lib/systemd/system", "lib/systemd/system");

    /// A unit of the system. Users can choose the names of their own units, which are in `user.slice`.
    private static final Pattern UNIT =
            Pattern.compile("^[^:]*:[^:]*:(?!/user\\.slice/)\\S*/([\\w:.@-]+)\\.service\\s*$");

    /// The real, effective, saved and file system user IDs of a process, if they are all the same.
    private static final Pattern SAME_IDS = Pattern.compile("Uid:(\\s+\\d+)\\1{3}\\s*");

    private final SetupRequest request;
    private final Path root;

    HostScan(SetupRequest request) {
        this.request = request;
        this.root = request.root();
    }

    Host look() throws IOException {
        Set<String> known = knownUsers();
        Map<Boolean, List<Pool>> trusted =
                pools().stream()
                        .collect(
                                Collectors.partitioningBy(pool ->
                                        pool.service().isPresent() || known.contains(pool.user())));
        return new Host(
                firstLine("proc/sys/kernel/hostname").orElse("localhost"),
                Objects.requireNonNull(trusted.get(true)),
                Objects.requireNonNull(trusted.get(false)).stream()
                        .map(HostScan::whyIgnored)
                        .distinct()
                        .toList(),
                services(),
                networks(),
                program(),
                firstLine("proc/1/comm").orElse("systemd").equals("systemd"),
                Files.exists(root.resolve("dev/net/tun")),
                isOnEc2());
    }

    /// The users whose pgpool counts even if no unit has started it. Every user can give a process that name, and the service
    /// will run as the user of the process.
    private Set<String> knownUsers() throws IOException {
        Set<String> users = new HashSet<>(List.of("root", System.getProperty("user.name")));
        users.add(ServiceUser.PACKAGED.name());
        ServiceUser.ofThisHost().ifPresent(user -> users.add(user.name()));
        Optional<Path> named = request.poolConf().or(() -> StandardFiles.pgpoolConf(root));
        if (named.filter(Files::exists).isPresent()) {
            users.add(Files.getOwner(named.get()).getName());
        }
        return users;
    }

    private static String whyIgnored(Pool pool) {
        return "a process of user "
                + pool.user()
                + " is named pgpool, but no systemd unit has started it, so it is ignored. If it is this"
                + " host's Pgpool-II, run setup again with "
                + ServiceUser.VARIABLE
                + "="
                + pool.user()
                + " in the environment";
    }

    /// By the vendor, or on the older instances, which run on Xen, by the version: `4.11.amazon`.
    private boolean isOnEc2() {
        return firstLine("sys/class/dmi/id/sys_vendor").orElse("").startsWith("Amazon EC2")
                || Stream.of("product_version", "bios_version")
                        .flatMap(name -> firstLine("sys/class/dmi/id/" + name).stream())
                        .anyMatch(version -> version.endsWith(".amazon"));
    }

    private List<Pool> pools() {
        Optional<String> ownMounts = mounts(root.resolve("proc/self"));
        List<Pool> pools = new ArrayList<>();
        for (Path process : list(root.resolve("proc"), "[0-9]*")) {
            try {
                List<String> words =
                        List.of(
                                Files.readString(
                                                process.resolve("cmdline"),
                                                StandardCharsets.ISO_8859_1)
                                        .split("\0"));
                // Child processes are named "pgpool: ...".
                boolean isPool = words.getFirst().matches("(.*/)?pgpool");
                if (isPool && !isDisguised(process) && mounts(process).equals(ownMounts)) {
                    pools.add(
                            new Pool(
                                    conf(process, words),
                                    Files.getOwner(process).getName(),
                                    service(process),
                                    PoolProgram.read(process.resolve("exe"))));
                }
            } catch (IOException _) {
                // The process has ended, or belongs to another user.
            }
        }
        return pools;
    }

    /// Whether another program only has the name. A set-user-ID program could otherwise pose as a pgpool of root.
    private static boolean isDisguised(Path process) throws IOException {
        Path program = process.resolve("exe");
        boolean isOtherProgram =
                Account.isProcessRoot()
                        && Files.isSymbolicLink(program)
                        && !Files.readSymbolicLink(program).toString().matches(".*/pgpool[^/]*");
        return isOtherProgram
                || FileChange.read(process.resolve("status"))
                        .lines()
                        .anyMatch(line ->
                                line.startsWith("Uid:") && !SAME_IDS.matcher(line).matches());
    }

    /// The mount namespace of a process; a container has its own.
    private static Optional<String> mounts(Path process) {
        try {
            return Optional.of(Files.readSymbolicLink(process.resolve("ns/mnt")).toString());
        } catch (IOException hidden) {
            return Optional.empty();
        }
    }

    private static Optional<Path> conf(Path process, List<String> words) throws IOException {
        for (int index = 1; index < words.size(); index++) {
            String word = words.get(index);
            Optional<String> name = Optional.empty();
            if (word.equals("-f") || word.equals("--config-file")) {
                name = Optional.of(words.get(Math.min(index + 1, words.size() - 1)));
            } else if (word.startsWith("--config-file=")) {
                name = Optional.of(word.substring("--config-file=".length()));
            } else if (word.startsWith("-f")) {
                name = Optional.of(word.substring(2));
            }
            if (name.isPresent()) {
                return name.get().startsWith("/")
                        ? Optional.of(Path.of(name.get()))
                        : Optional.of(
                                Files.readSymbolicLink(process.resolve("cwd"))
                                        .resolve(name.get())
                                        .normalize());
            }
        }
        return Optional.empty();
    }

    private static Optional<String> service(Path process) throws IOException {
        return Files.readString(process.resolve("cgroup"))
                .lines()
                .map(UNIT::matcher)
                .filter(Matcher::find)
                .map(found -> found.group(1))
                .filter(unit -> unit.contains("pgpool"))
                .findFirst();
    }

    private List<String> services() {
        TreeSet<String> names = new TreeSet<>();
        for (String directory : UNIT_DIRECTORIES) {
            for (Path unit : list(root.resolve(directory), "pgpool*.service")) {
                String name = String.valueOf(unit.getFileName());
                names.add(name.substring(0, name.length() - ".service".length()));
            }
        }
        return List.copyOf(names);
    }

    private static List<Network> networks() throws IOException {
        List<Network> networks = new ArrayList<>();
        for (NetworkInterface device : NetworkInterface.networkInterfaces().toList()) {
            for (InterfaceAddress one : device.getInterfaceAddresses()) {
                networks.add(
                        new Network(
                                device.getName(), one.getAddress(), one.getNetworkPrefixLength()));
            }
        }
        return networks;
    }

    private String program() {
        return Files.isExecutable(root.resolve("usr/bin/pgwatchdog"))
                ? "/usr/bin/pgwatchdog"
                : "pgwatchdog";
    }

    private Optional<String> firstLine(String file) {
        try {
            return Files.readString(root.resolve(file)).lines().findFirst().map(String::strip);
        } catch (IOException | UncheckedIOException none) {
            return Optional.empty();
        }
    }

    static List<Path> list(Path directory, String glob) {
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, glob)) {
            entries.forEach(found::add);
        } catch (IOException | DirectoryIteratorException none) {
            return found;
        }
        return found;
    }
}
