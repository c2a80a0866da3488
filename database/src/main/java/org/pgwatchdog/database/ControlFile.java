package org.pgwatchdog.database;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;

/// The beginning of `global/pg_control`, which is the same from PostgreSQL 11 to 18.
///
/// @param systemId the number that `initdb` chose; all copies of a database have the same
/// @param state what the server did when it last wrote the file (`DBState`)
/// @param checkpoint where its last checkpoint begins
public record ControlFile(String systemId, int state, WalPosition checkpoint) {
    /// Stands for the file of a database that an interrupted rewind has left in another directory.
    static final ControlFile UNKNOWN = new ControlFile("", 0, new WalPosition(0, 0));

    private static final int STATE = 16;
    private static final int CHECKPOINT = 32;
    private static final int TIMELINE = 48;
    private static final int LENGTH = TIMELINE + Integer.BYTES;

    private static final int SHUT_DOWN = 1;
    private static final int SHUT_DOWN_IN_RECOVERY = 2;
    private static final int SHUTTING_DOWN = 3;
    private static final int IN_CRASH_RECOVERY = 4;
    private static final int IN_ARCHIVE_RECOVERY = 5;
    private static final int IN_PRODUCTION = 6;

    static ControlFile of(Path dataDirectory) throws IOException {
        Path file = dataDirectory.resolve("global/pg_control");
        ByteBuffer head;
        try (InputStream in = Files.newInputStream(file)) {
            head = ByteBuffer.wrap(in.readNBytes(LENGTH)).order(ByteOrder.nativeOrder());
        }
        if (head.limit() < LENGTH) {
            throw new IOException(file + " is truncated");
        }
        return new ControlFile(
                Long.toString(head.getLong(0)),
                head.getInt(STATE),
                new WalPosition(head.getInt(TIMELINE), head.getLong(CHECKPOINT)));
    }

    /// Whether the server has shut down in order, as a primary or as a standby.
    public boolean isShutDown() {
        return state == SHUT_DOWN || state == SHUT_DOWN_IN_RECOVERY;
    }

    /// Whether the server has replayed no other server's WAL since it last ran as a primary.
    public boolean isOfPrimary() {
        return isPrimaryAtWork() || state == SHUT_DOWN || state == IN_CRASH_RECOVERY;
    }

    /// Whether it runs as a standby and has completed any crash recovery.
    boolean isInArchiveRecovery() {
        return state == IN_ARCHIVE_RECOVERY;
    }

    /// Whether it has started as a primary, and has not shut down yet.
    /// Only for pgwatchdog's own modules.
    public boolean isPrimaryAtWork() {
        return state == IN_PRODUCTION || state == SHUTTING_DOWN;
    }
}
