package org.pgwatchdog.itest.net;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A control group (version 2) of this machine for the processes of one host, with all groups made in it.
public final class ControlGroup implements AutoCloseable {

    /// Where version 2 is mounted: alone, or beside version 1.
    private static final List<Path> MOUNTS =
            List.of(Path.of("/sys/fs/cgroup"), Path.of("/sys/fs/cgroup/unified"));

    private static final String PROCESSES = "cgroup.procs";

    private final Path path;

    private ControlGroup(Path path) {
        this.path = path;
    }

    /// Creates the group of the host, within that of the current [CpuAccount].
    public static ControlGroup of(Netns host) {
        return CpuAccount.currentGroup()
                .map(parent -> create(parent.path.resolve(host.name())))
                .orElseGet(() -> named(host.name()));
    }

    /// Creates a group at the top level.
    static ControlGroup named(String name) {
        Path mount = mount().orElseThrow(() -> new IllegalStateException("no control groups"));
        return create(mount.resolve(name));
    }

    boolean exists() {
        return Files.isDirectory(path);
    }

    private static ControlGroup create(Path path) {
        try {
            return new ControlGroup(Files.createDirectory(path));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Why no group can be made here; empty if one can.
    public static Optional<String> obstacle() {
        if (mount().isEmpty()) {
            return Optional.of("no control groups of version 2 at " + MOUNTS);
        }
        return mount().filter(Files::isWritable).isPresent()
                ? Optional.empty()
                : Optional.of(mount().get() + " is read-only, as in an unprivileged container");
    }

    /// The words that run others in this group.
    public List<String> inHere(List<String> words) {
        String join = "echo $$ >" + path.resolve(PROCESSES) + " && exec \"$@\"";
        return Command.joined(List.of("sh", "-c", join, "sh"), words);
    }

    /// The processes of a group in this one, and of all groups in that, by their ids on this machine.
    public List<Long> pids(String group) {
        List<Long> pids = new ArrayList<>();
        for (Path directory : directories(path.resolve(group.replaceFirst("^/+", "")))) {
            try {
                Files.readAllLines(directory.resolve(PROCESSES))
                        .forEach(pid -> pids.add(Long.valueOf(pid)));
            } catch (IOException e) {
                // The group went away while it was looked at, and its processes before it.
            }
        }
        return pids;
    }

    /// The CPU time of all processes that have run in the group.
    public Duration cpuTime() {
        try {
            String usage = Files.readAllLines(path.resolve("cpu.stat")).getFirst();
            return Duration.ofNanos(1_000 * Long.parseLong(usage.replace("usage_usec ", "")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public void setFrozen(boolean frozen) {
        try {
            Files.writeString(path.resolve("cgroup.freeze"), frozen ? "1" : "0");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Kills what is left in the group and removes it.
    @Override
    public void close() {
        remove(path);
    }

    /// The groups directly below the mount: those of killed test runs are among them.
    static List<Path> all() {
        return mount().map(ControlGroup::children).orElse(List.of());
    }

    static void remove(Path group) {
        ControlGroup gone = new ControlGroup(group);
        Await.until(
                "end of " + group,
                Command.PATIENCE,
                () -> {
                    gone.pids("").forEach(pid -> Syscalls.kill(pid, Syscalls.SIGKILL));
                    return gone.removeEmpty();
                });
    }

    private Optional<String> removeEmpty() {
        try {
            for (Path directory : directories(path).reversed()) {
                Files.deleteIfExists(directory);
            }
            return Optional.empty();
        } catch (IOException busy) {
            return Optional.of(String.valueOf(busy.getMessage()));
        }
    }

    /// A directory and all below it, each before its children.
    private static List<Path> directories(Path top) {
        List<Path> all = new ArrayList<>(List.of(top));
        children(top).forEach(child -> all.addAll(directories(child)));
        return all;
    }

    private static List<Path> children(Path parent) {
        try (Stream<Path> entries = Files.list(parent)) {
            return entries.filter(Files::isDirectory).sorted(Comparator.naturalOrder()).toList();
        } catch (IOException e) {
            return List.of();
        }
    }

    private static Optional<Path> mount() {
        return MOUNTS.stream()
                .filter(mount -> Files.exists(mount.resolve("cgroup.controllers")))
                .findFirst();
    }
}
