package org.pgwatchdog.database.files;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.database.DataDirectory;

/// Temporary lines at the end of `postgresql.auto.conf` that make a start as a standby safe.
///
/// A second file lists the lines, because `ALTER SYSTEM` removes comments and so could erase any other mark. The lines have
/// the form in which `ALTER SYSTEM` writes them. `primary-fence.sh` writes both files in the same way.
public record StartOverrides(DataDirectory data) {
    /// The file that lists the temporary lines.
    public static final String LIST = "pgwatchdog.overrides";

    /// With this line a standby does not use the WAL archive.
    public static final String NO_ARCHIVE = line("restore_command", "");

    /// With this line the guard refuses every file. Unlike [#NO_ARCHIVE], it needs no restart on PostgreSQL 12 and 13.
    public static final String GUARD_REFUSES = "# pgwatchdog: the archive is suspended";

    /// With these lines a standby replays only the WAL in its own `pg_wal`.
    public static final List<String> ISOLATION = List.of(line("primary_conninfo", ""), NO_ARCHIVE);

    /// The script in the data directory that the *guard* runs: a line that repeats the operator's `restore_command` with a check of its
    /// result. That line stays for as long as the server is a standby.
    public static final String GUARD_SCRIPT = "pgwatchdog.restore.sh";

    public static String line(String name, String value) {
        return name + " = '" + value + "'";
    }

    /// Whether the server is kept from both the archive and streaming replication.
    public boolean isolates() throws IOException {
        return read(LIST).containsAll(ISOLATION);
    }

    /// Whether there are lines other than the guard.
    public boolean exist() throws IOException {
        return !read(LIST).stream().allMatch(StartOverrides::isGuard);
    }

    /// Whether the server is kept from the archive.
    public boolean suspendsArchive() throws IOException {
        return read(LIST).stream().anyMatch(Set.of(NO_ARCHIVE, GUARD_REFUSES)::contains);
    }

    private static boolean isGuard(String line) {
        return line.contains(GUARD_SCRIPT);
    }

    /// Replaces or removes the guard. It takes precedence over the operator's lines, but not over [#NO_ARCHIVE].
    ///
    /// @return whether `postgresql.auto.conf` has changed
    public boolean setGuard(Optional<String> guard) throws IOException {
        synchronized (HostFiles.AUTO_LOCK) {
            List<String> listed = read(LIST);
            if (guard.isEmpty() && listed.stream().noneMatch(StartOverrides::isGuard)) {
                return false;
            }
            List<String> before = read(HostFiles.AUTO);
            List<String> wanted = new ArrayList<>(guard.stream().toList());
            List<String> auto = new ArrayList<>(before);
            // A guard that the operator has edited is not listed, and so becomes a permanent line.
            listed.stream().filter(StartOverrides::isGuard).forEach(line -> removeLast(auto, line));
            if (listed.contains(NO_ARCHIVE)) {
                removeLast(auto, NO_ARCHIVE);
                wanted.add(NO_ARCHIVE);
            }
            auto.addAll(wanted);
            boolean changed = !restoreLines(auto).equals(restoreLines(before));
            guard.filter(line -> !listed.contains(line)).ifPresent(listed::add);
            write(LIST, listed);
            if (changed) {
                write(HostFiles.AUTO, auto);
            }
            remove(line -> isGuard(line) && !wanted.contains(line));
            return changed;
        }
    }

    private static List<String> restoreLines(List<String> lines) {
        return lines.stream()
                .filter(line -> new AutoConf(List.of(line)).values().containsKey("restore_command"))
                .toList();
    }

    /// Writes the other lines of `postgresql.auto.conf` to a file of that name in another directory.
    public void copyPermanentLinesTo(Path directory) throws IOException {
        new StartOverrides(new DataDirectory(directory))
                .write(HostFiles.AUTO, permanentLines().lines());
    }

    /// Appends the lines, each only once.
    public void add(List<String> lines) throws IOException {
        synchronized (HostFiles.AUTO_LOCK) {
            List<String> listed = read(LIST);
            List<String> auto = read(HostFiles.AUTO);
            for (String line : lines) {
                if (listed.contains(line)) {
                    removeLast(auto, line);
                } else {
                    listed.add(line);
                }
                auto.add(line);
            }
            if (!lines.isEmpty()) {
                write(LIST, listed);
                write(HostFiles.AUTO, auto);
            }
        }
    }

    /// Appends the listed lines that `ALTER SYSTEM RESET` has removed.
    ///
    /// @return whether there were any
    public boolean restoreMissing() throws IOException {
        synchronized (HostFiles.AUTO_LOCK) {
            Set<String> present = new AutoConf(read(HostFiles.AUTO)).values().keySet();
            List<String> missing =
                    read(LIST).stream()
                            .filter(line ->
                                    !present.containsAll(
                                            new AutoConf(List.of(line)).values().keySet()))
                            .toList();
            add(missing);
            return !missing.isEmpty();
        }
    }

    /// The other lines of `postgresql.auto.conf`.
    public AutoConf permanentLines() throws IOException {
        synchronized (HostFiles.AUTO_LOCK) {
            List<String> auto = read(HostFiles.AUTO);
            read(LIST).forEach(line -> removeLast(auto, line));
            return new AutoConf(auto);
        }
    }

    /// Changes the other lines. The temporary ones stay at the end, so that they still take precedence.
    public void changePermanentLines(UnaryOperator<AutoConf> change) throws IOException {
        synchronized (HostFiles.AUTO_LOCK) {
            List<String> listed = read(LIST);
            List<String> auto = read(HostFiles.AUTO);
            List<String> temporary = listed.stream().filter(auto::contains).toList();
            temporary.forEach(line -> removeLast(auto, line));
            List<String> changed = new ArrayList<>(change.apply(new AutoConf(auto)).lines());
            changed.addAll(temporary);
            write(HostFiles.AUTO, changed);
            // primary-fence.sh may have appended a line to the file that was just replaced.
            add(read(LIST).stream().filter(line -> !listed.contains(line)).toList());
        }
    }

    /// Removes the lines that matter only at the moment of the start. The others would be undone by a reload.
    public void removeAllButIsolation() throws IOException {
        removeAllBut(ISOLATION);
    }

    /// Removes all temporary lines except these and the guard. [#GUARD_REFUSES] is treated like [#NO_ARCHIVE].
    public void removeAllBut(List<String> kept) throws IOException {
        remove(line ->
                !kept.contains(line.equals(GUARD_REFUSES) ? NO_ARCHIVE : line) && !isGuard(line));
    }

    /// Removes all temporary lines, including the guard.
    public void removeAll() throws IOException {
        remove(_ -> true);
    }

    private void remove(Predicate<String> unwanted) throws IOException {
        if (read(LIST).stream().noneMatch(unwanted)) {
            return;
        }
        synchronized (HostFiles.AUTO_LOCK) {
            List<String> listed = read(LIST);
            List<String> auto = read(HostFiles.AUTO);
            listed.stream().filter(unwanted).forEach(line -> removeLast(auto, line));
            write(HostFiles.AUTO, auto);
            listed.removeIf(unwanted);
            if (listed.isEmpty()) {
                DurableFiles.delete(data.path().resolve(LIST));
            } else {
                write(LIST, listed);
            }
        }
    }

    private static void removeLast(List<String> lines, String line) {
        int index = lines.lastIndexOf(line);
        if (index >= 0) {
            lines.remove(index);
        }
    }

    /// ISO 8859-1 preserves every byte, whatever the encoding of the file is.
    private List<String> read(String name) throws IOException {
        Path file = data.path().resolve(name);
        try {
            return new ArrayList<>(Files.readAllLines(file, StandardCharsets.ISO_8859_1));
        } catch (NoSuchFileException _) {
            return new ArrayList<>();
        }
    }

    private void write(String name, List<String> lines) throws IOException {
        String text = lines.stream().map(line -> line + "\n").collect(Collectors.joining());
        Disk.store(
                data.path(), data.path().resolve(name), text.getBytes(StandardCharsets.ISO_8859_1));
    }
}
