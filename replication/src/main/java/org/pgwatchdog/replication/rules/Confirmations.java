package org.pgwatchdog.replication.rules;

import java.util.List;

/// How a primary's commits are being confirmed at one moment.
///
/// @param flushed the LSN up to which the primary has flushed its WAL
/// @param setting the running value of `synchronous_standby_names`
/// @param checkpointerBusy see [Details.Flag#CHECKPOINTER_BUSY]
/// @param senders the rows of `pg_stat_replication`
public record Confirmations(
        long timeline,
        long flushed,
        String setting,
        boolean checkpointerBusy,
        List<Sender> senders) {
    public Confirmations {
        senders = List.copyOf(senders);
    }

    /// One WAL sender.
    ///
    /// @param backend the backend with its `application_name`; negative if there is none
    /// @param confirms whether the sender counts itself as synchronous, which it decides when it processes a reload
    /// @param flushed the LSN up to which its standby has flushed the WAL
    public record Sender(int backend, boolean streaming, boolean confirms, long flushed) {}

    /// The LSN that this standby has flushed; negative unless it is streaming.
    long flushedBy(int backend) {
        return senders.stream()
                .filter(one -> one.backend == backend && one.streaming)
                .mapToLong(Sender::flushed)
                .max()
                .orElse(-1);
    }
}
