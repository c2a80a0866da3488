package org.pgwatchdog.replication;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.Upstream;
import org.pgwatchdog.database.control.ServerControl;
import org.pgwatchdog.replication.report.OwnPromotion;
import org.pgwatchdog.replication.report.WalEnd;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.step.Polling;

/// Stops the WAL receiver of a standby that accepts no connections, through its files and signals. Such a standby can confirm commits, so
/// a failover may have to compare or promote it. Thread-safe.
final class SilentStandby {
    private static final Duration EXIT = Duration.ofSeconds(3);

    private final Optional<ServerControl> local;

    private volatile boolean hasNoSource;

    /// Whether its WAL was found to be damaged, so that the failover must wait for it like for a server that it cannot compare.
    private volatile boolean damaged;

    /// @param local empty if the server is on another host
    SilentStandby(Optional<ServerControl> local) {
        this.local = local;
    }

    /// Leaves it without a source and without a WAL receiver.
    ///
    /// @return false if the server is no standby of this host that could be disconnected in this way
    boolean cutOff() throws IOException {
        if (!runsAsStandby()
                || local.get().isIsolated()
                || local.get().data().version() < ManagedServer.RELOADS) {
            return false;
        }
        ServerControl server = local.get();
        boolean _ = server.receiveFrom(Upstream.NONE);
        // With an error in its configuration, the server would have ignored the reload, and this
        // fails.
        if (!server.configuredValue("primary_conninfo").isEmpty()) {
            throw new IOException("primary_conninfo is set on the command line of PostgreSQL");
        }
        hasNoSource = true;
        boolean stopped =
                Polling.until(
                        EXIT,
                        () -> {
                            server.terminateWalReceiver();
                            return !server.hasWalReceiver();
                        });
        if (!stopped) {
            throw new IOException("the WAL receiver has not stopped");
        }
        return true;
    }

    private boolean runsAsStandby() throws IOException {
        return local.isPresent() && local.get().data().role() == DataDirectory.Role.STANDBY;
    }

    /// Whether its WAL can no longer grow. Ask this before the WAL is read, and pass the result to [#addTo].
    boolean isDisconnected() {
        try {
            return hasNoSource && !damaged && runsAsStandby() && !local.get().hasWalReceiver();
        } catch (IOException _) {
            return false; // The report says what is wrong with the files.
        }
    }

    /// Adds [Flag#DISCONNECTED] if it applies.
    Report addTo(Report report, boolean wasDisconnected) {
        if (report.answers()) {
            forget();
        }
        boolean isSilent = report.is(Report.State.STARTING) || report.is(Report.State.UNKNOWN);
        return wasDisconnected
                        && isSilent
                        && WalEnd.isVerified(report)
                        && !OwnPromotion.hasHadNoSource(report)
                ? report.with(report.details().with(Flag.DISCONNECTED))
                : report;
    }

    void noteDamage() {
        damaged = true;
    }

    /// Call this before the server gets a source or other files.
    void forget() {
        hasNoSource = false;
        damaged = false;
    }
}
