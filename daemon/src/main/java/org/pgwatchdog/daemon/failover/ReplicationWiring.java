package org.pgwatchdog.daemon.failover;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.pgwatchdog.bridge.conf.BridgeSettings;
import org.pgwatchdog.bridge.conf.FailoverLimitSettings;
import org.pgwatchdog.bridge.conf.ReplicationSettings;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.daemon.placement.LocalServers;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.database.PrimaryFence;
import org.pgwatchdog.database.rebuild.RebuildOptions;
import org.pgwatchdog.replication.ReplicationPlan;
import org.pgwatchdog.replication.membership.Members;
import org.pgwatchdog.replication.rules.FailoverLimits;
import org.pgwatchdog.replication.rules.SynchronousMode;
import org.pgwatchdog.replication.slots.SlotPolicy;
import org.pgwatchdog.session.PoolPassword;

/// Makes what the module `replication` needs from the settings.
public final class ReplicationWiring {
    private ReplicationWiring() {}

    /// The backends, and how they log in at each other.
    ///
    /// @param keyFile `.pgpoolkey`, which decrypts `AES…` passwords
    public static ReplicationPlan planOf(WatchdogSettings settings, Optional<Path> keyFile) {
        ReplicationSettings replication = settings.replication();
        return new ReplicationPlan(
                settings.bridge().backends().stream()
                        .filter(BridgeSettings.Backend::isUsed)
                        .map(one ->
                                new ReplicationPlan.Member(
                                        one.id(),
                                        one.host(),
                                        one.port(),
                                        ReplicationSettings.nameOf(one)))
                        .toList(),
                replication.user(),
                new PoolPassword(
                        "replication_password",
                        replication.password().reveal(),
                        settings.bridge().passwordFile(),
                        keyFile),
                replication.options(),
                replication.slotLimit(),
                replication.autoCopy(),
                new SlotPolicy(
                        settings.slotLimitPercent(),
                        settings.slotsOnStandbys(),
                        settings.permanentSlots()));
    }

    /// The operator's limits for automatic failovers.
    static FailoverLimits limitsOf(WatchdogSettings settings) {
        FailoverLimitSettings limits = settings.failoverLimits();
        return new FailoverLimits(
                limits.maxLossBytes(),
                settings.timeoutFactor().applyTo(limits.stallTimeout()),
                switch (settings.synchronous()) {
                    case OFF -> SynchronousMode.OFF;
                    case ON -> SynchronousMode.ON;
                    case STRICT -> SynchronousMode.STRICT;
                },
                ranksOf(settings),
                settings.synchronousCount());
    }

    /// Among backends of equal priority, one with `DISALLOW_TO_FAILOVER` comes last, because it could not be replaced as the primary.
    /// A member that joins later has the default priority.
    private static Map<Integer, Integer> ranksOf(WatchdogSettings settings) {
        Map<Integer, Integer> ranks = new TreeMap<>();
        for (int future = settings.bridge().backends().size(); future < Members.IDS; future++) {
            ranks.put(future, 2);
        }
        for (BridgeSettings.Backend backend : settings.bridge().backends()) {
            int rank = 2 * settings.failoverPriority(backend.id());
            ranks.put(
                    backend.id(), rank == 0 || backend.flag().failoverAllowed() ? rank : rank - 1);
        }
        return ranks;
    }

    /// The databases of this host, by their numbers. Looks names up, so it blocks.
    public static Map<Integer, LocalServer> serversOf(WatchdogSettings settings) {
        Map<Integer, LocalServer> servers = new TreeMap<>();
        for (PrimaryFence.Server server : LocalServers.of(settings)) {
            servers.put(
                    server.backend(),
                    new LocalServer(
                            server.backend(),
                            server.dataDirectory(),
                            settings.control().stateDirectory(),
                            new RebuildOptions(settings.rebuildCommand(), settings.copyMaxRate())));
        }
        return servers;
    }
}
