package org.pgwatchdog.replication;

import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.report.WalEnd;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.step.StepFailure;
import org.pgwatchdog.session.SessionException;

/// Reads single facts from a server's WAL and clock, for this node or in answer to an order. Blocks, with a limit.
record ServerQuestions(ManagedServer database) {
    /// The time in the reply to [Order.Kind#LAST_COMMIT] or [Order.Kind#READ_CLOCK]; empty if it has none.
    static Optional<Instant> timeIn(Reply reply) {
        return Optional.of(reply.text())
                .filter(text -> reply.succeeded() && text.matches("[0-9]{1,15}"))
                .map(text -> Instant.ofEpochMilli(Long.parseLong(text)));
    }

    Reply clock() throws SessionException {
        return Reply.of(database.report()).withText(textOf(database.session().clock()));
    }

    Reply lastCommit() throws StepFailure {
        Report own = database.report();
        try {
            return Reply.of(own)
                    .withText(
                            own.timeline() == 0
                                    ? ""
                                    : database.server()
                                            .walContents()
                                            .lastCommit(own.position())
                                            .map(ServerQuestions::textOf)
                                            .orElse(""));
        } catch (IOException e) {
            throw StepFailure.of(e);
        }
    }

    Reply checksumAt(long lsn) throws StepFailure {
        Report own = database.report();
        if (lsn < 0 || own.timeline() == 0) {
            throw StepFailure.of(
                    "the WAL of backend " + own.backend() + " cannot be read at this position");
        }
        try {
            return Reply.of(own).withText(checksum(own.timeline(), lsn));
        } catch (IOException e) {
            throw StepFailure.of(e);
        }
    }

    /// The text of the reply to [Order.Kind#WAL_CHECKSUM].
    String checksum(long timeline, long lsn) throws StepFailure, IOException {
        OptionalLong sum = database.server().walContents().checksum(new WalPosition(timeline, lsn));
        return sum.isPresent() ? Long.toString(sum.getAsLong()) : "";
    }

    /// Whether the WAL between this LSN and the end in the report may have a commit from that time on.
    boolean hasCommit(long from, Report own, Instant since) throws StepFailure {
        try {
            return database.server().walContents().mayHaveCommit(from, WalEnd.of(own), since);
        } catch (IOException e) {
            throw StepFailure.of(e);
        }
    }

    private static String textOf(Instant time) {
        return Long.toString(time.toEpochMilli());
    }
}
