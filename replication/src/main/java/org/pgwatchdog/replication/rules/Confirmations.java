package org.pgwatchdog.replication.rules;

import java.util.List;
import java.util.stream.Stream;
import org.pgwatchdog.database.WalPosition;

/// How a primary's commits are being confirmed at one moment.
///
/// @param flushed the LSN up to which the primary has flushed its WAL, read after the senders
/// @param setting the running value of `synchronous_standby_names`
/// @param checkpointerBusy see [Details.Flag#CHECKPOINTER_BUSY]
/// @param senders the rows of `pg_stat_replication`
public record Confirmations(
        long timeline,
        long flushed,
        String setting,
        boolean checkpointerBusy,
        List<Sender> senders,
        Wal wal) {
    public Confirmations {
        senders = List.copyOf(senders);
    }

    /// An observation from which no [WalBound] can be derived.
    public Confirmations(
            long timeline,
            long flushed,
            String setting,
            boolean checkpointerBusy,
            List<Sender> senders) {
        this(timeline, flushed, setting, checkpointerBusy, senders, new Wal("", List.of(), 0));
    }

    /// What identifies the primary's WAL.
    ///
    /// @param history the ancestors of its timeline with their switch points
    /// @param recordEnd a flushed LSN at which a WAL record ends; zero if none is known
    public record Wal(String systemId, List<WalPosition> history, long recordEnd) {}

    /// One WAL sender.
    ///
    /// @param backend the backend with its `application_name`; negative if there is none
    /// @param confirms whether the sender counts itself as synchronous, which it decides when it processes a reload
    /// @param flushed the LSN up to which its standby has flushed the WAL
    /// @param recordEnd an LSN up to `flushed` at which a WAL record ends; zero if none is known, and negative if the
    ///     client flushes WAL without replaying any, as `pg_receivewal` does
    /// @param client the address and port of its connection
    public record Sender(
            int backend,
            boolean streaming,
            boolean confirms,
            long flushed,
            long recordEnd,
            String client) {
        /// A sender of which only the flush position is known.
        public Sender(int backend, boolean streaming, boolean confirms, long flushed) {
            this(backend, streaming, confirms, flushed, 0, "");
        }

        boolean replays() {
            return recordEnd >= 0;
        }
    }

    /// The senders that stream under the name of this backend.
    List<Sender> streamingTo(int backend) {
        return senders.stream().filter(one -> one.backend == backend && one.streaming).toList();
    }

    /// The LSN that this standby has flushed; negative unless it is streaming.
    long flushedBy(int backend) {
        return following(backend).mapToLong(Sender::flushed).max().orElse(-1);
    }

    /// The end of a WAL record that this standby has flushed; zero unless it is streaming.
    long recordEndOn(int backend) {
        return following(backend)
                .filter(Sender::replays)
                .mapToLong(Sender::recordEnd)
                .max()
                .orElse(0);
    }

    /// A standby that is ahead of the primary reports the position of other WAL.
    private Stream<Sender> following(int backend) {
        return streamingTo(backend).stream().filter(one -> one.flushed <= flushed);
    }

    Lineage lineage() {
        return new Lineage(new WalPosition(timeline, flushed), wal.history());
    }
}
