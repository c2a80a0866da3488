package org.pgwatchdog.daemon;

import java.io.IOException;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.failover.ReplicationWiring;
import org.pgwatchdog.daemon.members.MemberLines;
import org.pgwatchdog.daemon.members.MembersFile;
import org.pgwatchdog.daemon.status.NoticeLog;
import org.pgwatchdog.daemon.wiring.LifecheckWiring;
import org.pgwatchdog.daemon.wiring.StartupFailure;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.replication.membership.Members;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies the stored members to the parts of a daemon, and shuts out a host that is not among them. Thread-safe.
final class MemberInstaller {
    private static final Logger LOG = LoggerFactory.getLogger(MemberInstaller.class);

    private final Parts parts;
    private volatile Optional<String> removal = Optional.empty();
    private boolean running;
    private Members applied = Members.NONE;

    /// The parts of the daemon.
    ///
    /// @param settings returns the settings in force
    /// @param use replaces them
    /// @param stop ends the daemon for this reason
    record Parts(
            Supplier<WatchdogSettings> settings,
            Consumer<WatchdogSettings> use,
            ProtocolStack stack,
            NodeBridge bridge,
            Consumer<String> stop,
            NoticeLog notices) {}

    MemberInstaller(Parts parts) {
        this.parts = parts;
    }

    /// The settings with which a daemon starts.
    ///
    /// @throws StartupFailure if this host has been removed
    static WatchdogSettings atStart(WatchdogSettings configured, Members members)
            throws StartupFailure {
        refuse(MembersFile.removal(members, configured));
        try {
            return MemberLines.applyTo(configured, members);
        } catch (IOException e) {
            throw StartupFailure.configuration(String.valueOf(e.getMessage()));
        }
    }

    private static void refuse(Optional<String> reason) throws StartupFailure {
        if (reason.isPresent()) {
            throw StartupFailure.configuration(reason.get());
        }
    }

    void requireMembership() throws StartupFailure {
        refuse(removal);
    }

    /// Call it when the life check has started.
    synchronized void started() throws StartupFailure, IOException {
        requireMembership();
        running = true;
        if (parts.settings().get().storesMembers()) {
            changeLifecheck(parts.settings().get());
        }
    }

    /// Also serializes the changes of the settings with a reload, which holds the same lock.
    synchronized void apply(Members members) throws IOException {
        WatchdogSettings current = parts.settings().get();
        Optional<String> reason = MembersFile.removal(members, current);
        parts.stack().excludeEarlierReleases();
        if (reason.isPresent()) {
            leave(reason.get());
            return;
        }
        WatchdogSettings next = MemberLines.applyTo(current, members);
        if (running) {
            changeLifecheck(next);
        }
        applied = members;
        parts.stack()
                .changeMembers(
                        next,
                        new Event.MembersChanged(
                                members.generation(),
                                next.cluster().nodes(),
                                members.voters().stream().map(NodeId::of).toList(),
                                members.formerVoters().stream().map(NodeId::of).toList()));
        if (!next.cluster().equals(current.cluster()) || !current.storesMembers()) {
            parts.use().accept(next);
        }
        parts.bridge().pool().ifPresent(pool -> pool.changeMembers(next, members));
    }

    /// Reloaded settings with the current members.
    synchronized WatchdogSettings applyTo(WatchdogSettings reloaded) throws IOException {
        return MemberLines.applyTo(reloaded, applied);
    }

    private void changeLifecheck(WatchdogSettings next) throws IOException {
        parts.stack()
                .lifecheck()
                .changePeers(next.cluster().remotes(), LifecheckWiring.destinationsOf(next));
    }

    /// A primary is terminated at once, because its permit may come from other hosts that were declared lost.
    private void leave(String reason) throws IOException {
        removal = Optional.of(reason);
        parts.notices().tell("MEMBER_REMOVED", NoticeLevel.WARN, reason);
        try {
            for (LocalServer server : servers()) {
                if (server.runs() && !server.data().isMarkedStandby()) {
                    server.terminate();
                    server.data().markStandby();
                }
            }
        } finally {
            if (running) {
                parts.stop().accept("this host was removed");
            }
        }
    }

    boolean isRemoved() {
        return removal.isPresent();
    }

    /// Stops the server of a removed host, which would otherwise keep its replication slot in use. Call it when nothing restarts servers.
    void close() {
        if (!isRemoved()) {
            return;
        }
        for (LocalServer server : servers()) {
            try {
                server.stop();
            } catch (IOException e) {
                LOG.warn("could not stop PostgreSQL on this former member: {}", e.toString());
            }
        }
    }

    private Collection<LocalServer> servers() {
        return ReplicationWiring.serversOf(parts.settings().get()).values();
    }
}
