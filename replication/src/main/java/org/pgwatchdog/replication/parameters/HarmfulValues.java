package org.pgwatchdog.replication.parameters;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.pgwatchdog.database.configuration.MemoryInfo;

/// Finds the values that PostgreSQL's parser accepts, but with which the server would not start or could not be part of the cluster.
///
/// @param settings the configuration with the new value
/// @param servers the number of servers in the cluster
public record HarmfulValues(Settings settings, int servers) {
    /// The name by which [Settings] is asked for the directory of the libraries.
    static final String LIBDIR = "$libdir";

    /// The name by which it is asked for the number of prepared transactions. Until a checkpoint, they have no files.
    static final String PREPARED = "$prepared";

    /// PostgreSQL accepts 64, but does not start unless 58 descriptors are left after it has opened its sockets and pipes.
    private static final int FILES_MIN = 80;

    private static final int BLOCK_BYTES = 8192;

    /// PostgreSQL checks these only when it loads its certificate, and does not start if that fails.
    private static final Pattern TLS =
            Pattern.compile("ssl|ssl_(?!prefer_server_ciphers|min_protocol_version).*");

    private static final Map<String, String> NEEDED_BY_REPLICATION =
            Map.of("wal_level", "minimal", "hot_standby", "off", "full_page_writes", "off");

    /// The parameters of a server.
    interface Settings {
        /// The value in its base unit; empty if this version of PostgreSQL lacks the parameter.
        String get(String name) throws IOException;
    }

    /// Why this parameter cannot be set on all servers, whatever its value; empty if it can.
    public static Optional<String> objectionToParameter(String name) {
        if (SettingComparison.belongsToHost(name)) {
            return Optional.of(
                    name
                            + " belongs to one host or is managed by pgwatchdog, so it cannot be changed on all servers");
        }
        if (name.matches("include(_dir|_if_exists)?")) {
            return Optional.of(name + " is not a parameter");
        }
        return TLS.matcher(name).matches()
                ? Optional.of(
                        name
                                + " cannot be validated in advance, and a wrong value keeps PostgreSQL from starting; change it on one host at a time")
                : Optional.empty();
    }

    /// Why the server must not get this value; empty if it may.
    ///
    /// @param value in the parameter's base unit
    Optional<String> objectionTo(String name, String value) throws IOException {
        if (settings.get("allow_alter_system").equals("off")) {
            return Optional.of(
                    "allow_alter_system is off, so another tool manages the configuration of this server");
        }
        if (value.equals(NEEDED_BY_REPLICATION.get(name))
                || (name.equals("wal_log_hints")
                        && value.equals("off")
                        && settings.get("data_checksums").equals("off"))) {
            return Optional.of(
                    "the standbys or pg_rewind would not work with " + name + " = " + value);
        }
        return switch (name) {
            case "max_wal_senders", "max_replication_slots" ->
                    below(name, value, servers + 2L, "the standbys and a base backup");
            case "max_connections", "superuser_reserved_connections", "reserved_connections" ->
                    ofConnections(name, value);
            case "max_prepared_transactions" ->
                    below(
                            name,
                            value,
                            Long.parseLong("0" + settings.get(PREPARED)),
                            "the existing prepared transactions");
            case "max_files_per_process" -> below(name, value, FILES_MIN, "a start of PostgreSQL");
            case "logging_collector" -> value.equals("on") ? ofLogDirectory() : Optional.empty();
            case "wal_level", "sync_replication_slots" -> ofSlotSynchronization();
            case "shared_buffers", "wal_buffers" -> ofMemory(name, value);
            case "shared_preload_libraries",
                    "session_preload_libraries",
                    "local_preload_libraries",
                    "archive_library" ->
                    missingLibrary(name, value)
                            .map(library ->
                                    "the library " + library + " is not installed on this host");
            default -> Optional.empty();
        };
    }

    private static Optional<String> below(String name, String value, long least, String purpose) {
        return Optional.of(name + " must be at least " + least + " for " + purpose)
                .filter(_ -> Long.parseLong(value) < least);
    }

    /// The postmaster creates only the last component of the path, and exits if it cannot open the first file.
    private Optional<String> ofLogDirectory() throws IOException {
        Path directory =
                Path.of(settings.get("data_directory")).resolve(settings.get("log_directory"));
        Path needed = Files.exists(directory) ? directory : directory.resolve("..").normalize();
        return Files.isWritable(needed)
                ? Optional.empty()
                : Optional.of("PostgreSQL could not write to its log_directory " + directory);
    }

    /// The standbys of early minor releases of PostgreSQL 17 exit in this case. Since 19, `wal_level = replica` is sufficient.
    private Optional<String> ofSlotSynchronization() throws IOException {
        return settings.get("sync_replication_slots").equals("on")
                        && !settings.get("wal_level").equals("logical")
                        && settings.get("server_version_num").compareTo("190000") < 0
                ? Optional.of("sync_replication_slots = on requires wal_level = logical")
                : Optional.empty();
    }

    private Optional<String> ofConnections(String name, String value) throws IOException {
        long free = 0;
        for (String one :
                List.of(
                        "max_connections",
                        "superuser_reserved_connections",
                        "reserved_connections")) {
            long count = Long.parseLong("0" + (one.equals(name) ? value : settings.get(one)));
            free += one.equals("max_connections") ? count : -count;
        }
        // Each node keeps a session for its health check, and Pgpool-II opens another one.
        return free > 2L * servers
                ? Optional.empty()
                : Optional.of(
                        "max_connections would leave no connections beyond the reserved ones and those of the health checks");
    }

    /// Why this host cannot provide the memory; empty if it can.
    public static Optional<String> ofMemory(String name, String value) {
        if (name.equals("huge_pages")) {
            return Optional.of(
                            "huge_pages = on needs huge pages, but this host has none (vm.nr_hugepages)")
                    .filter(_ -> value.equals("on"))
                    .filter(_ -> memory("HugePages_Total") == 0);
        }
        long total = memory("MemTotal");
        return name.matches("(shared|wal)_buffers")
                        && total > 0
                        && Long.parseLong(value) * BLOCK_BYTES > total * 1024 * 9 / 10
                ? Optional.of(name + " would need more than 90 % of this host's memory")
                : Optional.empty();
    }

    /// A number from `/proc/meminfo`; negative if it cannot be read.
    private static long memory(String key) {
        try {
            return MemoryInfo.OF_HOST.value(key);
        } catch (IOException _) {
            return -1;
        }
    }

    private Optional<String> missingLibrary(String name, String value) throws IOException {
        if (value.isEmpty()) {
            return Optional.empty();
        }
        String libdir = settings.get(LIBDIR);
        String path =
                name.startsWith("local_")
                        ? "$libdir/plugins"
                        : settings.get("dynamic_library_path");
        Path data = Path.of(settings.get("data_directory"));
        return HostRequirements.libraries(value).stream()
                .filter(library -> !HostRequirements.isInstalled(library, libdir, path, data))
                .findFirst();
    }
}
