package org.pgwatchdog.database.replacement;

import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.files.Disk;
import org.pgwatchdog.database.files.StorageLayout;

/// Makes two [Transfer]s recoverable: one out of the host's directories, and one into them. A file in the data directory
/// describes both before the first change, so that the swap can be completed after a crash.
///
/// The file counts only while the data directory has no `pg_control`. Otherwise the swap has either not begun or ended, and
/// PostgreSQL may have been started since.
public record SwapJournal(DataDirectory data) {
    static final String FILE = "pgwatchdog.swap";

    /// The names are stored in the file.
    public enum Purpose {
        BASE_BACKUP,
        REWIND
    }

    /// An exchange that has begun.
    ///
    /// @param movedOut whether `out` is complete; repeating it later would move new files away
    public record Swap(Purpose purpose, Transfer out, Transfer in, boolean movedOut) {}

    /// The swap that has begun and not ended.
    public Optional<Swap> pending() throws IOException {
        if (Files.exists(data.path().resolve(Transfer.CONTROL))) {
            return Optional.empty();
        }
        Properties values = new Properties();
        try {
            values.load(new StringReader(Files.readString(file())));
            return Optional.of(
                    new Swap(
                            Purpose.valueOf(values.getProperty("purpose", "")),
                            transfer(values, "out."),
                            transfer(values, "in."),
                            Boolean.parseBoolean(values.getProperty("moved-out"))));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            throw new IOException(
                    file() + " is damaged, and must be removed before a new base backup", e);
        }
    }

    public boolean isPending(Purpose purpose) throws IOException {
        return pending().filter(swap -> swap.purpose() == purpose).isPresent();
    }

    /// Records a swap, and makes the data directory unable to start. The directories of both transfers must exist.
    public void begin(Purpose purpose, Transfer out, Transfer in) throws IOException {
        write(new Swap(purpose, out, in, false));
        out.hideControlFile();
        // A server that starts from now on fails, because it reads pg_control after it has
        // written postmaster.pid.
        if (data.runs()) {
            out.restoreControlFile();
            forget();
            throw new IOException("PostgreSQL has been started meanwhile");
        }
    }

    /// Completes the first transfer of the pending swap.
    public Swap moveOut() throws IOException {
        Swap swap = pending().orElseThrow(() -> new IOException(file() + " has been removed"));
        requireDirectories(swap.in().from());
        if (!swap.movedOut()) {
            requireDirectories(swap.out().to());
            swap.out().run();
            write(new Swap(swap.purpose(), swap.out(), swap.in(), true));
        }
        return swap;
    }

    /// Completes the pending swap, and removes the directories from which the new files came.
    public Swap finish() throws IOException {
        Swap swap = moveOut();
        swap.in().run();
        forget();
        swap.in().from().remove();
        return swap;
    }

    /// Removes the file. No swap may be pending.
    void forget() throws IOException {
        DurableFiles.delete(file());
    }

    /// After a reboot, a volume may not be mounted. Its files must not be taken for moved.
    private void requireDirectories(StorageLayout layout) throws IOException {
        for (Path directory : layout.directories()) {
            if (!Files.isDirectory(directory)) {
                throw new IOException(
                        directory
                                + " is missing; check that its volume is mounted, or, if it was deleted, remove "
                                + file());
            }
        }
    }

    private Path file() {
        return data.path().resolve(FILE);
    }

    private void write(Swap swap) throws IOException {
        Properties values = new Properties();
        values.setProperty("purpose", swap.purpose().name());
        values.setProperty("moved-out", Boolean.toString(swap.movedOut()));
        put(values, "out.", swap.out());
        put(values, "in.", swap.in());
        StringWriter text = new StringWriter();
        values.store(text, "pgwatchdog is moving the files of this server. Do not remove this.");
        Disk.store(data.path(), file(), text.toString());
    }

    private static void put(Properties values, String prefix, Transfer transfer) {
        values.setProperty(prefix + "scope", transfer.scope().name());
        values.setProperty(prefix + "version", Integer.toString(transfer.version()));
        put(values, prefix + "from", transfer.from());
        put(values, prefix + "to", transfer.to());
    }

    private static void put(Properties values, String key, StorageLayout layout) {
        values.setProperty(key, layout.data().toString());
        layout.linked()
                .forEach((name, path) -> values.setProperty(key + "/" + name, path.toString()));
    }

    private static Transfer transfer(Properties values, String prefix) {
        return new Transfer(
                layout(values, prefix + "from"),
                layout(values, prefix + "to"),
                Transfer.Scope.valueOf(values.getProperty(prefix + "scope", "")),
                Integer.parseInt(values.getProperty(prefix + "version", "")));
    }

    private static StorageLayout layout(Properties values, String key) {
        SortedMap<String, Path> linked = new TreeMap<>();
        for (String name : values.stringPropertyNames()) {
            if (name.startsWith(key + "/")) {
                linked.put(name.substring(key.length() + 1), path(values, name));
            }
        }
        return new StorageLayout(path(values, key), linked);
    }

    private static Path path(Properties values, String key) {
        Path path = Path.of(values.getProperty(key, ""));
        if (!path.isAbsolute()) {
            throw new IllegalArgumentException(key);
        }
        return path;
    }
}
