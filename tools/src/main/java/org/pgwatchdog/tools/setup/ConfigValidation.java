package org.pgwatchdog.tools.setup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.pgwatchdog.bridge.conf.ReplicationSettings;
import org.pgwatchdog.bridge.conf.SettingsResult;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.command.files.FileMetadata;

/// Validates the planned configuration before anything is written.
final class ConfigValidation {
    private final Configuration conf;
    private final List<FileChange> files;
    private final SetupRequest request;
    private final List<Path> copies = new ArrayList<>();

    ConfigValidation(Configuration conf, List<FileChange> files, SetupRequest request) {
        this.conf = conf;
        this.request = request;
        this.files = List.copyOf(files);
    }

    /// The result that `check-config` will have.
    ///
    /// @param forPool lines that pgpool.conf will have
    SettingsResult.Loaded check(int nodeId, Map<String, String> forPool)
            throws SetupRefusal, IOException {
        Path directory = Files.createTempDirectory("pgwatchdog-setup");
        try {
            copy(directory);
            Path own = directory.resolve(conf.ownFile().getFileName());
            Path pool =
                    conf.converted().isPresent()
                            ? directory.resolve(conf.readFile().getFileName())
                            : conf.poolFile();
            Path planned = directory.resolve("planned.conf");
            copies.add(planned);
            Files.write(
                    planned,
                    forPool.entrySet().stream()
                            .map(line ->
                                    line.getKey()
                                            + " = '"
                                            + line.getValue().replace("'", "''")
                                            + "'")
                            .toList());
            return switch (WatchdogSettings.load(
                    forPool.isEmpty() ? List.of(pool, own) : List.of(pool, planned, own),
                    OptionalInt.of(nodeId))) {
                case SettingsResult.Loaded loaded -> loaded;
                case SettingsResult.Invalid(var problems) ->
                        throw new SetupRefusal(
                                problems.stream()
                                        .map(problem ->
                                                problem.toString()
                                                        .replace(
                                                                directory.toString(),
                                                                conf.ownDirectory().toString()))
                                        .toList());
            };
        } finally {
            for (Path copy : copies) {
                Files.deleteIfExists(copy);
            }
            Files.delete(directory);
        }
    }

    /// Copies pgwatchdog's files with their planned content, and adapts the paths in them to the copies.
    private void copy(Path directory) throws IOException {
        Map<Path, byte[]> contents = new TreeMap<>();
        for (Path name :
                List.of(
                        conf.ownFile(),
                        conf.ownDirectory().resolve(SetupKey.FILE),
                        conf.ownDirectory().resolve(ReplicationSettings.PASSWORD_FILE))) {
            if (Files.exists(name)) {
                contents.put(name, Files.readAllBytes(name));
            }
        }
        for (FileChange change : files) {
            if (conf.ownDirectory().equals(change.file().getParent())) {
                contents.put(change.file(), change.content());
            }
        }
        contents.putIfAbsent(conf.ownFile(), new byte[0]);
        for (Map.Entry<Path, byte[]> one : contents.entrySet()) {
            Path copy = directory.resolve(one.getKey().getFileName());
            copies.add(copy);
            String text = new String(one.getValue(), StandardCharsets.ISO_8859_1);
            for (Path copied : contents.keySet()) {
                text =
                        text.replace(
                                "file:" + request.inHost(copied),
                                "file:" + directory.resolve(copied.getFileName()));
            }
            DurableFiles.create(
                    copy, text.getBytes(StandardCharsets.ISO_8859_1), FileMetadata.PRIVATE);
        }
    }
}
