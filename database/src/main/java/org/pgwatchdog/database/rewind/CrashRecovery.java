package org.pgwatchdog.database.rewind;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.pgwatchdog.command.CommandOutcome;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.command.progress.LongStep;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.RewindRefusal;
import org.pgwatchdog.database.TimelineHistory;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.database.messages.ProgramFailure;
import org.pgwatchdog.database.programs.ControlData;
import org.pgwatchdog.database.programs.DetachedProgram;
import org.pgwatchdog.database.programs.PostgresPrograms;
import org.pgwatchdog.database.programs.ServerSettings;
import org.pgwatchdog.database.startup.KilledServer;
import org.pgwatchdog.database.wal.WalFiles;
import org.pgwatchdog.database.wal.WalInspection;
import org.pgwatchdog.database.wal.WalSearchCache;

/// Replays all WAL of a stopped server in single-user mode and ends it with a shutdown checkpoint. Blocks.
///
/// `pg_rewind` takes the end of the target's WAL from `pg_control`, and before PostgreSQL 16 it takes the target's timeline
/// from the last checkpoint. Both can be outdated even after a clean shutdown of a standby: the standby may not have
/// replayed everything, or there may have been no checkpoint since a promotion.
public record CrashRecovery(DataDirectory data, DetachedProgram program) {
    /// `DB_SHUTDOWNED`: the last WAL record is the checkpoint that `pg_control` names.
    private static final int SHUT_DOWN_AS_PRIMARY = 1;

    private static final Pattern LOGS_HINTS = Pattern.compile("wal_log_hints setting: *on");

    /// Whether the server has WAL that is not in the history of the primary. Only such a server may be recovered: any other
    /// would write its checkpoint where the primary has different records, and `pg_rewind` would not notice that.
    ///
    /// @param ancestors the history of the primary's timeline
    public boolean hasDiverged(long primaryTimeline, List<WalPosition> ancestors)
            throws IOException {
        long timeline = ControlData.of(data).position().timeline();
        if (timeline == primaryTimeline) {
            return false;
        }
        List<WalPosition> own = TimelineHistory.read(data, timeline);
        boolean isAncestor =
                ancestors.size() > own.size()
                        && ancestors.subList(0, own.size()).equals(own)
                        && ancestors.get(own.size()).timeline() == timeline;
        return !isAncestor
                || new WalFiles(data).end(timeline).orElse(0) > ancestors.get(own.size()).offset();
    }

    /// Does nothing if the server runs, or if it was shut down cleanly as a primary.
    public void complete() throws IOException {
        new KilledServer(data).awaitRemoval();
        if (data.runs() || data.control().state() == SHUT_DOWN_AS_PRIMARY) {
            return;
        }
        PostgresPrograms programs = PostgresPrograms.of(data);
        checkConsistency(ControlData.of(data).position());
        List<String> words = arguments(programs);
        program.begin(DetachedProgram.Purpose.CRASH_RECOVERY, Map.of());
        try {
            // Single-user mode refuses standby.signal, and with recovery.signal it would promote.
            DurableFiles.delete(data.path().resolve("recovery.signal"));
            DurableFiles.delete(data.path().resolve("standby.signal"));
            program.launch(programs, "postgres", words, "");
        } catch (IOException e) {
            finish();
            throw e;
        }
        CommandOutcome outcome = await();
        if (!outcome.succeeded()) {
            throw RewindRefusal.temporary(
                    "crash recovery in single-user mode failed: "
                            + ProgramFailure.reasonOf(outcome),
                    "");
        }
    }

    /// Waits for the recovery that this process or an earlier one has started.
    public CommandOutcome await() throws IOException {
        try (LongStep step = LongStep.begin(data.path(), LongStep.Kind.CRASH_RECOVERY)) {
            CommandOutcome outcome = program.await(step);
            finish();
            return outcome;
        }
    }

    private void finish() throws IOException {
        try {
            data.markStandby();
        } finally {
            program.forget();
        }
    }

    /// Crash recovery would declare the files consistent even if they have changes for which there is no WAL here.
    private void checkConsistency(WalPosition needed) throws IOException {
        if (Files.exists(data.path().resolve("backup_label"))) {
            throw RewindRefusal.temporary(
                    "its data directory has a backup_label, so it must start as a standby first",
                    "");
        }
        if (!hasWalUpTo(needed)) {
            throw RewindRefusal.permanent(
                    "its WAL ends before " + needed + ", which it needs to become consistent", "");
        }
    }

    /// A WAL switch takes the rest of its segment without writing it, which only the records show.
    private boolean hasWalUpTo(WalPosition needed) throws IOException {
        WalFiles files = new WalFiles(data);
        if (files.end(needed.timeline()).orElse(0) >= needed.offset()) {
            return true;
        }
        WalInspection records = new WalInspection(files, "crash-recovery", new WalSearchCache());
        long checkpoint = data.control().checkpoint().offset();
        return checkpoint < needed.offset()
                && records.isReadable()
                && files.newest(needed.timeline(), _ -> true).isPresent()
                && records.isIntact(checkpoint, needed);
    }

    private List<String> arguments(PostgresPrograms programs) throws IOException {
        String control = programs.printControlData();
        List<String> settings =
                List.of(
                        // The checkpoints must not remove any segment or its archive status.
                        (data.version() < 13 ? "wal_keep_segments=" : "wal_keep_size=")
                                + Integer.MAX_VALUE,
                        "archive_mode=off",
                        // pg_control must go on saying how the existing WAL was written.
                        "wal_log_hints=" + LOGS_HINTS.matcher(control).find(),
                        "session_preload_libraries=",
                        "local_preload_libraries=",
                        "log_destination=stderr",
                        "lc_messages=C");
        List<String> words = new ServerSettings(data).withOptions("--single");
        settings.forEach(setting -> words.addAll(List.of("-c", setting)));
        words.add("template1");
        return words;
    }
}
