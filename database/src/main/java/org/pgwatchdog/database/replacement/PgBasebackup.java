package org.pgwatchdog.database.replacement;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.progress.ProcessActivity;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.database.Upstream;
import org.pgwatchdog.database.files.StorageLayout;

/// The arguments of `pg_basebackup`, and the evidence that one run of it makes progress.
public final class PgBasebackup {
    public static final String PROGRAM = "pg_basebackup";

    /// With a slot, the WAL streamer of `pg_basebackup` reports a flush position and so confirms commits as a synchronous
    /// standby. The slot of the standby retains the WAL instead, and `pg_basebackup` fails if a segment is missing.
    ///
    /// Without `--no-clean`, a process that has outlived a killed daemon could empty the directories of the next attempt.
    private static final List<String> OPTIONS =
            List.of(
                    "--checkpoint=fast",
                    "--wal-method=stream",
                    "--no-slot",
                    "--no-password",
                    "--no-clean",
                    "--verbose",
                    "--progress");

    private final StorageLayout target;
    private final Supplier<Future<?>> checkpoints;
    private final TimeLimit quickCheckpoint;
    private @Nullable Future<?> checkpoint;

    /// @param checkpoints requests a checkpoint on the source, which completes when it has finished or stalled
    public PgBasebackup(
            StorageLayout target, Supplier<Future<?>> checkpoints, Duration stallLimit) {
        this.target = target;
        this.checkpoints = checkpoints;
        this.quickCheckpoint = new TimeLimit(stallLimit.dividedBy(2));
    }

    /// The arguments for a base backup into empty directories.
    ///
    /// @param tablespaces those of the source; `target` has a directory for each
    /// @param maxRate in bytes per second; zero for no limit
    public static List<String> arguments(
            Upstream source, List<Tablespace> tablespaces, StorageLayout target, long maxRate) {
        List<String> words = new ArrayList<>(OPTIONS);
        String conninfo = source.conninfo() + " application_name=pg_basebackup_" + source.slot();
        words.addAll(List.of("-D", target.data().toString(), "-d", conninfo));
        Path wal = target.linked().get(StorageLayout.WAL);
        if (wal != null) {
            words.add("--waldir=" + wal);
        }
        for (Tablespace one : tablespaces) {
            Path here = Objects.requireNonNull(target.linked().get(one.link()));
            words.add("--tablespace-mapping=" + escaped(one.location()) + "=" + escaped(here));
        }
        if (maxRate > 0) {
            words.add("--max-rate=" + (maxRate >> 10) + "k");
        }
        return words;
    }

    /// A number that changes while the backup advances. The child process that streams WAL is active even if the backup hangs, so
    /// its segments count only when nothing else remains. The final `fsync` is activity of the main process.
    ///
    /// @param pid the main process
    /// @param output the end of what it has printed
    public long activity(long pid, String output) {
        if (output.contains("waiting for background process")) {
            return ProcessActivity.of(pid)
                    + target.data().resolve(StorageLayout.WAL).toFile().lastModified();
        }
        boolean waits =
                output.contains("waiting for checkpoint")
                        && !output.contains("checkpoint completed");
        return waits && isSourceCheckpointing() ? System.nanoTime() : ProcessActivity.of(pid);
    }

    /// Only the source's node can see whether a checkpoint advances. A second request waits behind that of the backup.
    private boolean isSourceCheckpointing() {
        if (checkpoint == null && quickCheckpoint.spent()) {
            checkpoint = checkpoints.get();
        }
        return checkpoint != null && !checkpoint.isDone();
    }

    private static String escaped(Path directory) {
        return directory.toString().replace("=", "\\=");
    }
}
