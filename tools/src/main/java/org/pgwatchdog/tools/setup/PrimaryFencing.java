package org.pgwatchdog.tools.setup;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.bridge.conf.StandardFiles;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.daemon.placement.LocalServers;
import org.pgwatchdog.daemon.service.FenceDropIn;
import org.pgwatchdog.daemon.service.PostgresUnit;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.PrimaryFence;

/// Switches `primary_fencing` on where it can work, and has PostgreSQL's unit ask pgwatchdog before each start.
///
/// @param notes gets what the operator must know or do
record PrimaryFencing(Configuration conf, Host host, SetupRequest request, List<String> notes) {
    private static final String KEY = "primary_fencing";

    /// With two, the loss of one node would take the database of the other.
    private static final int NODES_MIN = 3;

    private static final int VERSION_MIN = 12;

    /// Adds the line, unless the operator has decided already.
    void addTo(OwnFile own, int nodes) {
        // manage_replication includes it.
        if (conf.value(KEY).isPresent()
                || request.replication().wanted()
                || conf.managesReplication()
                || !hasPrimary()
                || !host.startsServices()) {
            return;
        }
        Optional<Path> data = dataHere();
        if (data.isEmpty()) {
            return;
        }
        Optional<String> obstacle = obstacle(data.get(), nodes);
        if (obstacle.isPresent()) {
            notes.add(
                    KEY
                            + " stays off, so a primary can continue to accept writes during a network partition: "
                            + obstacle.get());
            return;
        }
        own.add(
                KEY,
                "on",
                "a primary on this host accepts writes only while the host belongs to the majority");
    }

    private boolean hasPrimary() {
        return !conf.isLegacy()
                && !conf.text("bridge_mode").equals(Optional.of("off"))
                && conf.text("backend_clustering_mode")
                        .filter(mode -> !mode.equals("streaming_replication"))
                        .isEmpty();
    }

    /// The data directory of the backend that runs on this host. It may not be filled yet: a new standby gets it last.
    private Optional<Path> dataHere() {
        for (int id = 0; id < BackendStatuses.BACKENDS_MAX; id++) {
            Optional<Path> data =
                    conf.text("backend_data_directory" + id)
                            .filter(text -> text.startsWith("/"))
                            .map(Path::of);
            if (conf.isBackendOn(host, id) && data.filter(this::isPlaceOfServers).isPresent()) {
                return data;
            }
        }
        return Optional.empty();
    }

    private boolean isPlaceOfServers(Path data) {
        Path parent = data.getParent();
        return Files.exists(onDisk(data)) || (parent != null && Files.exists(onDisk(parent)));
    }

    private Path onDisk(Path data) {
        return request.root().resolve(data.toString().substring(1));
    }

    private Optional<String> obstacle(Path data, int nodes) {
        if (nodes < NODES_MIN && !WitnessLines.isThere(conf, request)) {
            return Optional.of(
                    "with "
                            + nodes
                            + " nodes, the failure of one host would suspend the primary on the other; add a third"
                            + " node or --witness, or write "
                            + KEY
                            + " = on if you prefer that");
        }
        if (!Files.exists(onDisk(data))) {
            return Optional.empty();
        }
        try {
            int version =
                    Delegates.asOwnerOf(onDisk(data), new DataDirectory(onDisk(data))::version);
            return version < VERSION_MIN
                    ? Optional.of("it needs PostgreSQL " + VERSION_MIN + " or newer")
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /// The files for PostgreSQL's units, if it is on.
    List<FileChange> files(WatchdogSettings settings) throws IOException {
        List<FileChange> changes = new ArrayList<>();
        if (!settings.bridge().primaryFencing() || !host.startsServices()) {
            return changes;
        }
        Path state =
                conf.text("state_dir").isPresent()
                        ? settings.control().stateDirectory()
                        : Path.of(StandardFiles.STATE_DIRECTORY);
        for (PrimaryFence.Server server : LocalServers.of(settings)) {
            Path data = server.dataDirectory();
            Optional<String> unit =
                    Delegates.asOwnerOf(onDisk(data), () -> PostgresUnit.of(request.root(), data));
            if (unit.isEmpty()) {
                notes.add(
                        "no systemd unit starts the PostgreSQL in "
                                + data
                                + ": see docs/failover/safety.md for what has to run before it starts");
                continue;
            }
            FenceDropIn dropIn = new FenceDropIn(unit.get(), state, data);
            Path file = request.root().resolve(dropIn.file());
            changes.add(FileChange.open(file, dropIn.text()));
        }
        return changes;
    }

    /// The files of the same kind for other units, such as the unit of the version before a major upgrade. If one of them named
    /// the same data directory, pgwatchdog could start the wrong unit.
    List<Path> replacedBy(List<FileChange> current) throws IOException {
        Path units = request.root().resolve("etc/systemd/system");
        List<Path> replaced = new ArrayList<>();
        if (current.isEmpty() || !Files.isDirectory(units)) {
            return replaced;
        }
        try (DirectoryStream<Path> found =
                Files.newDirectoryStream(units, "*postgres*.service.d")) {
            for (Path directory : found) {
                Path file = directory.resolve("pgwatchdog.conf");
                if (current.stream().map(FileChange::file).noneMatch(file::equals)
                        && FileChange.read(file).contains(FenceDropIn.SCRIPT)) {
                    replaced.add(file);
                }
            }
        }
        return replaced;
    }
}
