package org.pgwatchdog.database.fence;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.command.files.FileMetadata;
import org.pgwatchdog.database.DataDirectory;

/// The list on the disk of servers that may not simply start as primaries again. `primary-fence.sh` reads it before
/// PostgreSQL starts. Thread-safe; may wait for the disk.
public final class ServerList {
    public static final String NAME = "primary-fence.servers";

    /// What a listed server was last.
    public enum Last {
        /// A primary with a permit that has not ended since, so no other server has replaced it. It may start as one again.
        PRIMARY,
        /// A primary whose permit has ended since.
        FORMER,
        /// A primary in whose place the cluster wants another one.
        REPLACED,
        /// A standby. It can be promoted while no pgwatchdog observes it, and be replaced before its next start.
        STANDBY
    }

    private final Path directory;
    private final Map<Path, Last> servers = new TreeMap<>();

    private ServerList(Path directory) {
        this.directory = directory;
    }

    /// Reads the list that the last process left, if any.
    public static ServerList open(Path directory) throws IOException {
        ServerList list = new ServerList(directory);
        Path file = directory.resolve(NAME);
        if (Files.exists(file)) {
            for (String line : Files.readAllLines(file, StandardCharsets.UTF_8)) {
                for (Last last : Last.values()) {
                    String word = word(last);
                    if (line.startsWith(word)) {
                        list.servers.put(Path.of(line.substring(word.length())), last);
                    }
                }
            }
        }
        return list;
    }

    private static String word(Last last) {
        return switch (last) {
            case PRIMARY -> "primary ";
            case FORMER -> "former ";
            case REPLACED -> "replaced ";
            case STANDBY -> "standby ";
        };
    }

    /// The state directory.
    public Path directory() {
        return directory;
    }

    public synchronized boolean isEmpty() {
        return servers.isEmpty();
    }

    /// Whether a server was a primary when it was last seen.
    public synchronized boolean hasPrimary() {
        return servers.values().stream().anyMatch(last -> last != Last.STANDBY);
    }

    /// Notes what a server was last. When this returns, that is on the disk.
    public synchronized void add(DataDirectory data, Last last) throws IOException {
        Path path = data.realPath();
        if (servers.get(path) != last) {
            servers.put(path, last);
            write();
        }
    }

    /// What the server was last, if it is listed.
    public synchronized Optional<Last> find(DataDirectory data) throws IOException {
        return Optional.ofNullable(servers.get(data.realPath()));
    }

    /// Notes that the permit has ended.
    public synchronized void lapse() throws IOException {
        if (servers.containsValue(Last.PRIMARY)) {
            servers.replaceAll((_, last) -> last == Last.PRIMARY ? Last.FORMER : last);
            write();
        }
    }

    /// Notes that one server may be no primary any more, though the permit goes on.
    public synchronized void lapse(DataDirectory data) throws IOException {
        if (find(data).equals(Optional.of(Last.PRIMARY))) {
            add(data, Last.FORMER);
        }
    }

    private void write() throws IOException {
        String text =
                servers.entrySet().stream()
                        .map(entry -> word(entry.getValue()) + entry.getKey() + "\n")
                        .collect(Collectors.joining());
        byte[] content = text.getBytes(StandardCharsets.UTF_8);
        Path file = directory.resolve(NAME);
        DurableFiles.replace(file, content, FileMetadata.underUmask(0644).orKeptFrom(file));
    }
}
