package org.pgwatchdog.database.programs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.DebianCluster;
import org.pgwatchdog.database.files.Disk;
import org.pgwatchdog.database.process.Postmaster;
import org.pgwatchdog.database.process.ProcessStat;

/// The file to which a server prints, and what it last complained of there.
public final class ServerLog {
    private static final int TAIL_BYTES = 8192;
    private final DataDirectory data;
    private final Path fallback;
    private volatile Optional<Path> known = Optional.empty();

    /// @param fallback for a server that nobody has seen printing to a file
    public ServerLog(DataDirectory data, Path fallback) {
        this.data = data;
        this.fallback = fallback;
    }

    /// The file to which this process prints; empty if it prints to none.
    public static Optional<Path> of(Postmaster postmaster) {
        try {
            Path file = Files.readSymbolicLink(ProcessStat.file(postmaster.pid(), "fd/2"));
            return Optional.of(file).filter(Files::isRegularFile);
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /// Keeps the file of the running server in mind, for its next start.
    public void remember(Postmaster postmaster) {
        if (known.isEmpty()) {
            known = of(postmaster);
        }
    }

    /// Where the next process is to print.
    public Optional<Path> target() {
        if (known.isPresent()) {
            return known;
        }
        try {
            if (!Files.exists(fallback)) {
                Disk.ownLike(Files.createFile(fallback), data.path());
            }
            return Optional.of(fallback);
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /// The present sizes of the files to which the next start may print. After a boot, only Debian's convention shows the file
    /// of a server that systemd starts.
    ///
    /// @param root the directory of the host's files
    public Map<Path, Long> lengths(Path root) {
        Map<Path, Long> lengths = new LinkedHashMap<>();
        Stream.concat(Stream.of(known.orElse(fallback)), ofDebian(root))
                .forEach(file -> lengths.put(file, file.toFile().length()));
        return lengths;
    }

    private Stream<Path> ofDebian(Path root) {
        try {
            return DebianCluster.withData(root, data.path()).stream()
                    .map(cluster -> cluster.log(root));
        } catch (IOException _) {
            return Stream.empty();
        }
    }

    /// Names a file that a start could not open; empty if there is none.
    ///
    /// @param files an earlier result of [#lengths]
    public static String unwritable(Map<Path, Long> files) {
        return files.keySet().stream()
                .filter(file -> Files.exists(file) && !Files.isWritable(file))
                .findFirst()
                .map(file -> "the log file " + file + " is not writable for PostgreSQL's user; ")
                .orElse("");
    }

    /// The last error that ended a process of the server.
    ///
    /// @param since an earlier result of [#lengths]
    public Optional<String> lastError(Map<Path, Long> since) {
        return since.entrySet().stream()
                .flatMap(file -> lastError(file.getKey(), file.getValue()).stream())
                .findFirst();
    }

    private Optional<String> lastError(Path path, long from) {
        try {
            return new CollectedLog(data).lastErrorIn(CollectedLog.tail(path, from, TAIL_BYTES));
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}
