package org.pgwatchdog.database.startup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.files.Timeouts;
import org.pgwatchdog.database.process.ProcessStat;
import org.pgwatchdog.database.programs.ServerSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Waits until the remains of a killed server no longer keep PostgreSQL from starting, also in single-user mode.
///
/// PostgreSQL refuses to start while children of the old postmaster use its shared memory, and while a lock file names an existing
/// process. That includes a zombie, which the first process of a container may reap late or never.
public record KilledServer(DataDirectory data) {
    private static final Logger LOG = LoggerFactory.getLogger(KilledServer.class);

    /// How long the children may take to notice the death of the postmaster. After that, the start fails and is repeated later.
    private static final Duration CHILDREN_MAX = Duration.ofSeconds(10);

    /// How long a zombie may wait for its parent. After that, its lock files are removed.
    private static final Duration ZOMBIE_MAX = Duration.ofSeconds(2);

    private static final Path SHARED_MEMORY = Path.of("/proc/sysvipc/shm");

    /// The line of `postmaster.pid` with the key and the ID of the shared memory, counted from 0.
    private static final int MEMORY_LINE = 6;

    /// Blocks, with a limit. Returns at once after a clean shutdown, and if the server runs. The start reports any error.
    public void awaitRemoval() {
        Path pidFile = data.path().resolve("postmaster.pid");
        try {
            if (!Timeouts.await(CHILDREN_MAX, () -> runs() || !isMemoryInUse(pidFile)) || runs()) {
                return;
            }
            // Fencing removes postmaster.pid, but not the lock files of the sockets.
            if (Files.exists(pidFile) ? !namesZombie(pidFile) : data.control().isShutDown()) {
                return;
            }
            List<Path> locks = socketLocks();
            locks.add(pidFile);
            if (!Timeouts.await(
                    ZOMBIE_MAX, () -> locks.stream().noneMatch(KilledServer::namesZombie))) {
                removeLocksOfZombies(locks);
            }
        } catch (IOException e) {
            LOG.debug("could not check the lock files of {}", data.path(), e);
        }
    }

    /// No other server can replace a lock file while it names a zombie.
    private static void removeLocksOfZombies(List<Path> locks) throws IOException {
        for (Path lock : locks) {
            if (namesZombie(lock) && DurableFiles.delete(lock)) {
                LOG.info(
                        "removed {}, because its process has exited but has not been reaped", lock);
            }
        }
    }

    private boolean runs() {
        try {
            return data.runs();
        } catch (IOException _) {
            return false;
        }
    }

    private List<Path> socketLocks() throws IOException {
        ServerSettings settings = new ServerSettings(data);
        String name = ".s.PGSQL." + settings.value("port") + ".lock";
        List<Path> locks = new ArrayList<>();
        for (String directory : settings.value("unix_socket_directories").split(",", -1)) {
            locks.add(data.path().resolve(directory.strip().replace("\"", "")).resolve(name));
        }
        return locks;
    }

    private static boolean namesZombie(Path lock) {
        return ProcessStat.isZombie(ownerOf(linesOf(lock)));
    }

    /// The creator is compared too, because the ID can belong to another server after a reboot.
    private static boolean isMemoryInUse(Path pidFile) {
        List<String> lock = linesOf(pidFile);
        if (lock.size() <= MEMORY_LINE) {
            return false;
        }
        String id = wordsOf(lock.get(MEMORY_LINE)).getLast();
        String creator = Long.toString(ownerOf(lock));
        // The columns are key, shmid, perms, size, cpid, lpid and nattch.
        return linesOf(SHARED_MEMORY).stream()
                .map(KilledServer::wordsOf)
                .filter(row ->
                        row.size() > 6 && row.get(1).equals(id) && row.get(4).equals(creator))
                .anyMatch(row -> !row.get(6).equals("0"));
    }

    /// Zero if the file names no process. A server in single-user mode has a minus before its ID.
    private static long ownerOf(List<String> lock) {
        String first = lock.isEmpty() ? "" : lock.getFirst().strip();
        return first.matches("-?[0-9]{1,10}") ? Math.abs(Long.parseLong(first)) : 0;
    }

    private static List<String> wordsOf(String line) {
        return List.of(line.strip().split(" +", -1));
    }

    private static List<String> linesOf(Path file) {
        try {
            return Files.readAllLines(file, StandardCharsets.ISO_8859_1);
        } catch (IOException _) {
            return List.of(); // A file that is missing or unreadable shows nothing to wait for.
        }
    }
}
