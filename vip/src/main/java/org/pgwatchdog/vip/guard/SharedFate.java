package org.pgwatchdog.vip.guard;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/// Detects the risk that the guard processes of the virtual IP are killed together with this process, which started
/// them.
///
/// The risk exists in three cases. In a container, all processes terminate when the first one does. A systemd service
/// is killed as a whole (`KillMode`, `systemctl kill`). The kernel may also kill a whole control group when memory runs
/// out.
public final class SharedFate {
    /// The PID namespace that the kernel itself creates; its number is fixed (`PROC_PID_INIT_INO`).
    private static final String FIRST_PID_SPACE = "pid:[4026531836]";

    private final Path proc;
    private final Map<String, String> environment;

    SharedFate(Path proc, Map<String, String> environment) {
        this.proc = proc;
        this.environment = environment;
    }

    /// Why the guards may die together with this process; empty if they will not.
    public static Optional<String> ofThisProcess() {
        return new SharedFate(Path.of("/proc"), System.getenv())
                .reason(ProcessHandle.current().pid(), parent());
    }

    private static long parent() {
        return ProcessHandle.current().parent().map(ProcessHandle::pid).orElse(0L);
    }

    Optional<String> reason(long pid, long parent) {
        if (isInContainer()) {
            return Optional.of("this is a container, whose processes are all terminated together");
        }
        if (isService(pid, parent)) {
            return Optional.of("this is a systemd service, which may be killed as a whole");
        }
        return killedGroup()
                .map(group ->
                        "the kernel kills all of control group "
                                + group
                                + " if memory runs out (memory.oom.group)");
    }

    /// A PID namespace whose process 1 is systemd does not count as a container, but as a separate machine, whose
    /// network ends with it.
    private boolean isInContainer() {
        try {
            String space = Files.readSymbolicLink(proc.resolve("self/ns/pid")).toString();
            return !space.equals(FIRST_PID_SPACE)
                    && !read(proc.resolve("1/comm")).equals(Optional.of("systemd"));
        } catch (IOException _) {
            return false;
        }
    }

    /// `INVOCATION_ID` alone proves nothing: shells of a desktop inherit it from the service that they run in.
    private boolean isService(long pid, long parent) {
        String main = environment.get("SYSTEMD_EXEC_PID");
        return main != null
                ? main.equals(Long.toString(pid))
                : environment.containsKey("INVOCATION_ID") && parent == 1;
    }

    private Optional<String> killedGroup() {
        Optional<String> mine =
                read(proc.resolve("self/cgroup"))
                        .flatMap(text ->
                                text.lines().filter(line -> line.startsWith("0::/")).findFirst());
        Optional<Path> top =
                read(proc.resolve("self/mountinfo"))
                        .flatMap(text ->
                                text.lines()
                                        .filter(line -> line.contains(" - cgroup2 "))
                                        .map(line -> Path.of(line.split(" ", -1)[4]))
                                        .findFirst());
        if (mine.isEmpty() || top.isEmpty()) {
            return Optional.empty();
        }
        Path group = Path.of(mine.get().substring("0::".length()));
        for (Path one = group; one != null && one.getNameCount() > 0; one = one.getParent()) {
            Path file = top.get().resolve(one.toString().substring(1)).resolve("memory.oom.group");
            if (read(file).equals(Optional.of("1"))) {
                return Optional.of(one.toString());
            }
        }
        return Optional.empty();
    }

    private static Optional<String> read(Path file) {
        try {
            return Optional.of(Files.readString(file, StandardCharsets.UTF_8).strip());
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}
