package org.pgwatchdog.database;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.database.archive.RestoreCommand;
import org.pgwatchdog.database.files.Disk;
import org.pgwatchdog.database.files.StartOverrides;
import org.pgwatchdog.database.programs.ControlData;
import org.pgwatchdog.database.programs.ServerSettings;
import org.pgwatchdog.database.wal.WalFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes the start of a server as a standby safe, with temporary settings ([StartOverrides]). Blocks, with a limit.
///
/// - A former primary is kept from the archive and from streaming replication. Otherwise it could switch to a newer timeline
///   before it has replayed its own WAL, and keep data pages that belong to an abandoned history.
/// - A hot standby refuses to start if a parameter such as `max_connections` is lower than its WAL requires.
/// - A recovery target that a restore has left behind would stop replay, or promote the server.
public final class StandbyStart {
    /// The last version for which `postgres -C` is known to refuse a second recovery target.
    private static final int REFUSES_SECOND_TARGET = 18;

    private static final Logger LOG = LoggerFactory.getLogger(StandbyStart.class);

    /// While this file is in the state directory, `primary-fence.sh` and the fence prepare their starts in the same way.
    private static final String MARKER = "manage-replication";

    /// The recovery parameters, with the values that let a standby follow its primary without end.
    public static final Map<String, String> RECOVERY_DEFAULTS =
            Map.of(
                    "recovery_target", "",
                    "recovery_target_lsn", "",
                    "recovery_target_name", "",
                    "recovery_target_time", "",
                    "recovery_target_xid", "",
                    "recovery_target_timeline", "latest");

    /// The lines for a server whose settings are unknown. Others get only the lines that they need, because PostgreSQL reports a
    /// pending restart when such a line is removed again.
    static final List<String> NO_RECOVERY_TARGET =
            new TreeMap<>(RECOVERY_DEFAULTS)
                    .entrySet().stream()
                            .map(target -> StartOverrides.line(target.getKey(), target.getValue()))
                            .toList();

    /// The lines that are safe for a former primary, whatever its settings are.
    static final List<String> UNCHECKED_FORMER_PRIMARY =
            Stream.concat(StartOverrides.ISOLATION.stream(), NO_RECOVERY_TARGET.stream()).toList();

    private StandbyStart() {}

    /// Records whether a pgwatchdog on this host will compare and release former primaries (`manage_replication`). If none
    /// will, they must not be isolated, and maintenance mode ends.
    public static void setManaged(Path stateDirectory, boolean managed) {
        try {
            if (managed) {
                Disk.note(stateDirectory.resolve(MARKER), "");
            } else {
                DurableFiles.delete(stateDirectory.resolve(MARKER));
                new MaintenanceMarker(stateDirectory).set(false);
            }
        } catch (IOException e) {
            LOG.warn("cannot record in state_dir whether manage_replication is on", e);
        }
    }

    static boolean isManaged(Path stateDirectory) {
        return Files.exists(stateDirectory.resolve(MARKER));
    }

    /// Whether the server last ran as a primary, or has been isolated since. A new base backup has the primary's `pg_control`.
    static boolean wasPrimary(DataDirectory data) throws IOException {
        return new StartOverrides(data).isolates()
                || (data.control().isOfPrimary()
                        && !Files.exists(data.path().resolve("backup_label")));
    }

    /// The lines that the next start needs in order to be safe. The server may still be running.
    static List<String> overrides(DataDirectory data) throws IOException {
        List<String> lines =
                new ArrayList<>(wasPrimary(data) ? StartOverrides.ISOLATION : List.of());
        ServerSettings settings = new ServerSettings(data);
        if (data.version() <= REFUSES_SECOND_TARGET && hasNoRecoveryTarget(settings)) {
            return lines;
        }
        try {
            for (Map.Entry<String, String> target : RECOVERY_DEFAULTS.entrySet()) {
                if (!settings.value(target.getKey()).equals(target.getValue())) {
                    lines.add(StartOverrides.line(target.getKey(), target.getValue()));
                }
            }
        } catch (IOException e) {
            LOG.debug("cannot read the settings, so any recovery target is overridden", e);
            lines.addAll(NO_RECOVERY_TARGET);
        }
        return lines.stream().distinct().toList();
    }

    /// Removes the temporary lines of a start, and so gives the server its archive back, with the guard. It needs a reload afterwards.
    static void release(DataDirectory data) throws IOException {
        StartOverrides overrides = new StartOverrides(data);
        // Without manage_replication there are no such lines, and nothing would remove the guard.
        if (overrides.exist() && data.role() != DataDirectory.Role.PRIMARY) {
            new RestoreCommand(data).guardIfReadable();
        }
        overrides.removeAllBut(List.of());
    }

    /// The usual case, with two runs of `postgres` instead of six: it refuses a second recovery target beside the one given here.
    private static boolean hasNoRecoveryTarget(ServerSettings settings) {
        try {
            return settings.value("recovery_target_timeline", "recovery_target=immediate")
                            .equals("latest")
                    && settings.value("recovery_target").isEmpty();
        } catch (IOException _) {
            return false;
        }
    }

    /// The lines that raise the parameters which are too low for its WAL. Such a start fails at once and does no harm, so they
    /// are looked for only afterwards.
    static List<String> raisedLimits(DataDirectory data) {
        List<String> lines = new ArrayList<>();
        ServerSettings settings = new ServerSettings(data);
        try {
            for (Map.Entry<String, Long> limit : ControlData.of(data).limits().entrySet()) {
                if (Long.parseLong(settings.value(limit.getKey())) < limit.getValue()) {
                    lines.add(StartOverrides.line(limit.getKey(), limit.getValue().toString()));
                }
            }
        } catch (IOException | NumberFormatException e) {
            LOG.debug("cannot read the settings, which may be why the start has failed", e);
        }
        return lines;
    }

    /// A starting standby heads for the newest timeline in the archive. If that one branched off before its own position, the start
    /// fails or never ends. It may be the timeline of a standby that was promoted by mistake. A running standby ignores it.
    ///
    /// @return the history files of such timelines that a start has fetched, with their contents
    static Map<Path, String> foreignTimelines(DataDirectory data) throws IOException {
        WalPosition position = ControlData.of(data).position();
        Map<Path, String> found = new TreeMap<>();
        for (long timeline : new WalFiles(data).timelinesWithHistory()) {
            List<WalPosition> history = TimelineHistory.read(data, timeline);
            if (timeline <= position.timeline()
                    || TimelineHistory.leads(history, position, Long.MAX_VALUE)) {
                break;
            }
            Path file = data.path().resolve(TimelineHistory.file(timeline));
            found.put(file, Files.readString(file, StandardCharsets.ISO_8859_1));
        }
        return found;
    }
}
