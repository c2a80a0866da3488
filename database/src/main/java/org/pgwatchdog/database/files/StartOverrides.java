package org.pgwatchdog.database.files;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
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

    /// With these lines a standby replays only the WAL in its own `pg_wal`.
    public static final List<String> ISOLATION = List.of(line("primary_conninfo", ""), NO_ARCHIVE);

    public static String line(String name, String value) {
        return name + " = '" + value + "'";
    }

    /// Whether the server is kept from both the archive and streaming replication.
    public boolean isolates() throws IOException {
        return read(LIST).containsAll(ISOLATION);
    }

    public boolean exist() {
        return Files.exists(data.path().resolve(LIST));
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

    /// Removes all temporary lines except these.
    public void removeAllBut(List<String> kept) throws IOException {
        remove(line -> !kept.contains(line));
    }

    /// Removes all temporary lines.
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
