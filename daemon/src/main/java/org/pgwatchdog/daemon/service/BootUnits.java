package org.pgwatchdog.daemon.service;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Finds out whether systemd starts a unit at boot. It reads systemd's files, because `systemctl` answers only root on a host
/// without D-Bus. An instance reads the directories once.
public final class BootUnits {
    private static final Pattern GROUP =
            Pattern.compile("(?m)/system\\.slice/(?:\\S*/)?(\\w[\\w:.@-]*\\.service)$");
    private static final Pattern DEBIAN = Pattern.compile("postgresql@([0-9.]+)-(.+)\\.service");

    /// A longer chain of dependencies is not followed.
    private static final int DEPTH_MAX = 4;

    private final Path root;
    private final List<Path> entries = new ArrayList<>();

    /// @param root the directory of the host's files, `/` for this host
    public BootUnits(Path root) {
        this.root = root;
        for (String directory : PostgresUnit.DIRECTORIES) {
            entries.addAll(PostgresUnit.list(root.resolve(directory), "*"));
        }
    }

    /// The system service to which a process belongs; empty if there is none.
    public static Optional<String> ofProcess(Path root, long pid) {
        return lines(root.resolve("proc/" + pid + "/cgroup")).stream()
                .map(GROUP::matcher)
                .filter(Matcher::find)
                .map(found -> found.group(1))
                .findFirst();
    }

    /// What an operator must do to have this unit started at boot; empty if it is started.
    public Optional<String> remedy(String unit) {
        if (starts(unit, DEPTH_MAX)) {
            return Optional.empty();
        }
        return Optional.of(
                (isMasked(unit) ? "systemctl unmask " + unit + " && " : "")
                        + "systemctl enable "
                        + unit);
    }

    private boolean starts(String unit, int depth) {
        if (depth == 0 || isMasked(unit)) {
            return false;
        }
        return unit.endsWith(".target")
                || (isAutomaticCluster(unit) && starts("postgresql.service", depth - 1))
                || entries.stream()
                        .anyMatch(entry -> links(entry, unit) && starts(owner(entry), depth - 1))
                || entries.stream()
                        .anyMatch(entry -> names(entry, unit) && starts(owner(entry), depth - 1));
    }

    private boolean isMasked(String unit) {
        Path file = root.resolve(PostgresUnit.DIRECTORIES.getFirst()).resolve(unit);
        return Files.exists(file) && !Files.isRegularFile(file);
    }

    /// At boot, Debian's generator makes `postgresql.service` want each cluster whose start.conf says `auto`.
    private boolean isAutomaticCluster(String unit) {
        Matcher cluster = DEBIAN.matcher(unit);
        return cluster.matches()
                && lines(
                                root.resolve(
                                        "etc/postgresql",
                                        cluster.group(1),
                                        cluster.group(2),
                                        "start.conf"))
                        .stream()
                        .noneMatch(line -> line.matches("\\s*(manual|disabled)\\b.*"));
    }

    private static String owner(Path entry) {
        return String.valueOf(entry.getFileName()).replaceFirst("\\.(wants|requires|d)$", "");
    }

    private static boolean links(Path entry, String unit) {
        String name = entry.toString();
        return (name.endsWith(".wants") || name.endsWith(".requires"))
                && Files.isSymbolicLink(entry.resolve(unit));
    }

    /// Only the operator's units and those of pgwatchdog are searched for a dependency.
    private boolean names(Path entry, String unit) {
        if (!entry.startsWith(root.resolve("etc")) && !entry.endsWith("pgwatchdog.service")) {
            return false;
        }
        return (entry.toString().endsWith(".d") ? PostgresUnit.list(entry, "*") : List.of(entry))
                .stream()
                        .flatMap(file -> lines(file).stream())
                        .filter(line -> line.contains(unit))
                        .anyMatch(line ->
                                line.matches(
                                        "(Wants|Requires|BindsTo)\\s*=(.*\\s)?"
                                                + Pattern.quote(unit)
                                                + "(\\s.*)?"));
    }

    private static List<String> lines(Path file) {
        return PostgresUnit.read(file).orElse("").lines().toList();
    }
}
