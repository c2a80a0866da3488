package org.pgwatchdog.command;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.Waits;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps this process running on a host that is short of CPU time or memory, so that its lease and its permit are renewed in
/// time. Each measure is taken if the process has the capability or the resource limit for it. 64-bit Linux.
///
/// All threads get the higher priority, because any of them can delay the others in a garbage collection. `CPUWeight=` is not
/// used, because it would turn on the CPU controller for all services, and with some kernels that keeps other services from
/// using real-time priorities.
public final class ProcessPriority {
    private static final Logger LOG = LoggerFactory.getLogger(ProcessPriority.class);

    /// The kernel gives this level nine times the CPU time of an ordinary process.
    private static final int NICE = -10;

    private static final int PRIO_PROCESS = 0;

    /// The number of `mlock2`, for which older C libraries have no function.
    private static final int MLOCK2 = System.getProperty("os.arch").equals("aarch64") ? 284 : 325;

    /// A page is locked when it is first used.
    private static final int MLOCK_ONFAULT = 1;

    /// A line of `/proc/self/maps` for a readable part of a file.
    private static final Pattern MAPPED_FILE =
            Pattern.compile("(?m)^(\\p{XDigit}{1,15})-(\\p{XDigit}{1,15}) r\\S+ \\S+ \\S+ \\d+ +/");

    private static final Path SELF = Path.of("/proc/self");
    private static final List<Path> NICE_PROGRAMS =
            List.of(Path.of("/usr/bin/nice"), Path.of("/bin/nice"));

    /// The kernel accepts one change of an autogroup in 100 ms from all unprivileged processes together.
    private static final Duration AUTOGROUP_PAUSE = Duration.ofMillis(110);

    private static final Duration AUTOGROUP_MAX = Duration.ofSeconds(1);

    private static volatile List<String> commandPrefix = List.of();

    private ProcessPriority() {}

    /// Raises the priority of this process, unless it has been started with another one than the default.
    public static void raise() {
        try {
            if (!raiseThreads()) {
                LOG.info(
                        "the priority of this process is left unchanged, so an overloaded host can delay it");
            } else if (call("getsid", 0) == ProcessHandle.current().pid()) {
                Task.run("autogroup", ProcessPriority::raiseAutogroup);
            }
        } catch (IOException e) {
            LOG.warn("could not raise the priority of this process: {}", e.toString());
        }
    }

    /// Keeps the pages of the runtime and of the class cache in memory once they have been used. When memory is short, the kernel
    /// would otherwise discard them, and read them again from a disk that is busy. Other memory is not locked, because the
    /// process could then never give it back. Call this when the libraries have been loaded.
    public static void lockCode() {
        try {
            Matcher mapping =
                    MAPPED_FILE.matcher(
                            Files.readString(SELF.resolve("maps"), StandardCharsets.ISO_8859_1));
            while (mapping.find()) {
                long start = Long.parseLong(mapping.group(1), 16);
                if (call(
                                "syscall",
                                MLOCK2,
                                start,
                                Long.parseLong(mapping.group(2), 16) - start,
                                MLOCK_ONFAULT)
                        != 0) {
                    LOG.info(
                            "the code of this process cannot be locked in memory, so a lack of memory can delay it");
                    return;
                }
            }
        } catch (IOException e) {
            LOG.warn("could not lock the code of this process in memory: {}", e.toString());
        }
    }

    /// The words that give a command the ordinary priority again.
    static List<String> commandPrefix() {
        return commandPrefix;
    }

    /// On Linux, the priority belongs to a thread, and a new thread inherits it.
    private static boolean raiseThreads() throws IOException {
        Optional<Path> nice = NICE_PROGRAMS.stream().filter(Files::isExecutable).findFirst();
        if (nice.isEmpty()
                || call("getpriority", PRIO_PROCESS, 0) != 0
                || call("setpriority", PRIO_PROCESS, 0, NICE) != 0) {
            return false;
        }
        commandPrefix = List.of(nice.get().toString(), "-n", Integer.toString(-NICE));
        try (Stream<Path> threads = Files.list(SELF.resolve("task"))) {
            for (Path thread : threads.toList()) {
                // This fails only for a thread that has ended meanwhile.
                int _ =
                        call(
                                "setpriority",
                                PRIO_PROCESS,
                                Long.parseLong(String.valueOf(thread.getFileName())),
                                NICE);
            }
        }
        return true;
    }

    /// Without a CPU controller, the kernel may first divide the time among sessions (`sched(7)`), and every PostgreSQL process
    /// is a session of its own. The priority of a thread then counts only within its session.
    private static void raiseAutogroup() {
        Path file = SELF.resolve("autogroup");
        boolean _ =
                Files.exists(file)
                        && Waits.until(AUTOGROUP_MAX, AUTOGROUP_PAUSE, () -> write(file));
    }

    /// A channel reports the kernel's `EAGAIN` as zero bytes, whereas a stream would throw an unchecked exception.
    private static boolean write(Path autogroup) {
        try (var channel = Files.newByteChannel(autogroup, StandardOpenOption.WRITE)) {
            return channel.write(StandardCharsets.US_ASCII.encode(Integer.toString(NICE))) > 0;
        } catch (IOException e) {
            LOG.debug("could not raise the priority of this session", e);
            return false;
        }
    }

    private static int call(String function, long... arguments) {
        return (int) CFunction.named(function).callIgnoringErrno(arguments);
    }
}
