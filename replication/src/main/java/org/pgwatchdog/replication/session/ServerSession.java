package org.pgwatchdog.replication.session;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.pgwatchdog.database.Upstream;
import org.pgwatchdog.replication.rules.Confirmations;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.WalHistory;
import org.pgwatchdog.session.SessionException;

/// What failovers and repairs ask of one server through SQL. It decides nothing. Blocks, with a limit. Thread-safe.
public interface ServerSession extends AutoCloseable {
    /// The result of [#testCommit].
    enum TestCommit {
        /// A standby has the commit, or none is required.
        CONFIRMED,
        /// The commit was acknowledged at once, although no standby has it.
        UNCONFIRMED,
        /// The commit has waited. It may then have been cancelled or released, so it proves nothing.
        LATE
    }

    int backend();

    Report report() throws SessionException;

    /// Returns a report in which nothing is from an earlier one.
    Report freshReport() throws SessionException;

    /// When the server had last read its configuration, according to the last report; empty before the first one. Returns at once.
    String lastReload();

    /// Returns how the commits of a primary are being confirmed; empty for a standby.
    Optional<Confirmations> confirmations() throws SessionException;

    /// Returns the WAL history of a primary on this timeline.
    WalHistory history(long timeline) throws SessionException;

    /// Returns the running value of a parameter.
    String setting(String name) throws SessionException;

    /// Returns the time with which the server would stamp a commit now.
    Instant clock() throws SessionException;

    boolean isPrimary() throws SessionException;

    /// Whether a standby has replayed its WAL up to this LSN, and every later record that it can replay.
    boolean hasReplayed(long lsn) throws SessionException;

    /// Whether a standby is waiting for its `recovery_min_apply_delay`, which a promotion ends.
    boolean delaysReplay() throws SessionException;

    boolean hasWalReceiver() throws SessionException;

    /// Whether the WAL receiver waits for an upstream server that has less WAL than the standby.
    boolean awaitsUpstream() throws SessionException;

    /// Changes the source of a standby with `ALTER SYSTEM`, and reloads.
    void setUpstream(Upstream upstream) throws SessionException;

    /// Terminates the sessions of a standby that may hold up its replay.
    void terminateQueries() throws SessionException;

    /// Resumes a paused replay. At a recovery target, this promotes the server.
    void resumeReplay() throws SessionException;

    /// Requests a promotion, and does not wait for it.
    void promote() throws SessionException;

    /// Wakes the WAL summarizer or terminates the slot synchronization, if a promotion waits for that process.
    void unblockPromotion() throws SessionException;

    /// Writes a checkpoint, or a restartpoint on a standby. Waits as long as it makes progress.
    void checkpoint() throws SessionException;

    /// Begins a new WAL segment.
    ///
    /// @param always whether to do so even if little of the current one is used
    void switchWal(boolean always) throws SessionException;

    /// Writes a commit record if a commit waits for a standby. Waits neither for the disk nor for a standby.
    void writeIfCommitsWait() throws SessionException;

    /// Writes a commit record in the same way, and returns the LSN that each connected backend has flushed.
    Map<Integer, Long> writeAndListFlushed() throws SessionException;

    /// Commits a transaction synchronously in a session of its own, which can last until [#close]. One call may run at a time.
    TestCommit testCommit() throws SessionException;

    SlotSession slots();

    @Override
    void close();
}
