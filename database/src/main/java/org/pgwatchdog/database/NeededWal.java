package org.pgwatchdog.database;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.pgwatchdog.command.progress.LongStep;
import org.pgwatchdog.database.files.Disk;
import org.pgwatchdog.database.rewind.PgRewind;
import org.pgwatchdog.database.rewind.RestoredWal;
import org.pgwatchdog.database.rewind.RewindSource;
import org.pgwatchdog.database.wal.SegmentNames;
import org.pgwatchdog.database.wal.WalFiles;

/// The WAL that a rewound server must replay before it is consistent: everything from the redo point of the last common checkpoint.
///
/// `pg_rewind` replaces `pg_wal` by that of the primary (since PostgreSQL 19, except for segments that both have), and does not check that it reaches back so far. Older segments must come
/// from the archive, or, up to the divergence, from the server itself.
final class NeededWal {
    private final DataDirectory data;
    private final Path wal;
    private final SegmentNames names;
    private final long timeline;
    private final List<WalPosition> ancestors;
    private final RewindSource.Segments primary;

    /// The numbers of the segments with the redo point and with the divergence.
    private final long first;

    private final long diverged;

    /// @param timeline the primary's timeline
    /// @param ancestors the history of that timeline
    NeededWal(RewindSource source, PgRewind.Plan plan, long timeline, List<WalPosition> ancestors)
            throws IOException {
        this.data = source.data();
        this.wal = data.path().resolve("pg_wal");
        WalFiles files = new WalFiles(data);
        this.names = files.names();
        this.timeline = timeline;
        this.ancestors = ancestors;
        this.primary = source.segments(names);
        this.first = files.redoPoint(plan.checkpoint().offset()) / names.size();
        this.diverged = plan.divergence().offset() / names.size();
    }

    /// Of each range that only the archive can have, the first and the last segment are tried.
    ///
    /// @throws RewindRefusal if a segment is not available
    void checkAvailable(RestoredWal archive) throws IOException {
        for (long number = first; number < primary.oldest(); number++) {
            if (needsArchive(number) && !(needsArchive(number - 1) && needsArchive(number + 1))) {
                archive.require(name(number));
            }
        }
    }

    /// Sets the server's own segments aside, which `pg_rewind` would remove.
    void preserveIn(DivergedWal kept) throws IOException {
        try (LongStep step = LongStep.begin(data.path(), LongStep.Kind.WAL_COPY)) {
            for (long number = first; number < Math.min(diverged, primary.oldest()); number++) {
                if (!needsArchive(number)) {
                    kept.setAside(data, wal.resolve(name(number)));
                    step.noteActivity(number);
                }
            }
        }
    }

    /// Sets the first segment of each later timeline aside, if only the archive has it. Whenever `restore_command` failed for that
    /// segment, PostgreSQL would replay the abandoned one of the previous timeline, which `pg_rewind` leaves in `pg_wal`.
    void fetchFirstSegments(RestoredWal archive, DivergedWal kept) throws IOException {
        for (long number :
                ancestors.stream().map(end -> end.offset() / names.size()).distinct().toList()) {
            if (number >= diverged && needsArchive(number)) {
                archive.require(name(number), file -> kept.setAsideCopy(data, file, name(number)));
            }
        }
    }

    /// The primary's `pg_wal` can be much larger than this one, because its slot has retained WAL for this server.
    void checkRoom() throws IOException {
        AtomicLong more = new AtomicLong(primary.count());
        Disk.forEach(wal, file -> more.addAndGet(SegmentNames.isSegment(file) ? -1 : 0));
        long bytes = more.get() * names.size();
        if (bytes > Files.getFileStore(wal).getUsableSpace()) {
            throw RewindRefusal.temporary(
                    "there is no room in " + wal + " for the WAL of the primary",
                    "make %d MB available there".formatted((bytes + Disk.RESERVE) >> 20));
        }
    }

    private boolean needsArchive(long number) {
        return number >= first
                && number < primary.oldest()
                && !(number < diverged && Files.exists(wal.resolve(name(number))));
    }

    private String name(long number) {
        return names.name(timeline, ancestors, number);
    }
}
