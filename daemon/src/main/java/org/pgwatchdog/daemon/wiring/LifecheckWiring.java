package org.pgwatchdog.daemon.wiring;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.bridge.conf.BridgeSettings;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.bridge.pcp.PcpClient;
import org.pgwatchdog.bridge.pcp.PcpOutcome;
import org.pgwatchdog.bridge.pcp.PcpPassfile;
import org.pgwatchdog.bridge.pcp.PcpTarget;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.lifecheck.HeartbeatDestination;
import org.pgwatchdog.lifecheck.HeartbeatDialect;
import org.pgwatchdog.lifecheck.HeartbeatSettings;
import org.pgwatchdog.lifecheck.Lifecheck;
import org.pgwatchdog.lifecheck.LifecheckLimits;
import org.pgwatchdog.lifecheck.LifecheckMethod;
import org.pgwatchdog.lifecheck.LifecheckSettings;
import org.pgwatchdog.lifecheck.LocalPgpoolSettings;
import org.pgwatchdog.lifecheck.QuerySettings;
import org.pgwatchdog.lifecheck.TrustedServerSettings;
import org.pgwatchdog.session.PoolPassword;

/// Gives the life check its part of the configuration.
public final class LifecheckWiring {
    private LifecheckWiring() {}

    /// Among nodes whose heartbeats are `dialect`.
    public static LifecheckSettings settingsOf(
            WatchdogSettings all, RunOptions options, HeartbeatDialect dialect) {
        return new LifecheckSettings(
                methodOf(all),
                all.cluster().localAddress(),
                all.cluster().remotes(),
                all.lifecheck().interval(),
                heartbeatOf(all, dialect),
                queryOf(all.lifecheck(), options.keyFile()),
                trustedOf(all.lifecheck()),
                all.bridge().pcpUser().isEmpty()
                        ? localOf(all)
                        : identifiedLocalOf(all).askedBy(() -> isMute(all.bridge(), options)));
    }

    /// Applies a reloaded configuration.
    public static void reload(Lifecheck lifecheck, WatchdogSettings next, RunOptions options) {
        lifecheck.use(queryOf(next.lifecheck(), options.keyFile()), trustedOf(next.lifecheck()));
    }

    private static boolean isMute(BridgeSettings bridge, RunOptions options) {
        return pcpOf(bridge, options.pcpPassfile(), LifecheckLimits.HANG_ANSWER_MAX).nodeCount()
                instanceof PcpOutcome.TimedOut<Integer>;
    }

    /// The client for the local pgpool's PCP port.
    ///
    /// @param usualPassfile is used if the configuration names none
    public static PcpClient pcpOf(BridgeSettings bridge, Path usualPassfile, Duration limit) {
        return new PcpClient(
                new PcpTarget(bridge.pcp().host(), bridge.pcp().port(), bridge.pcpUser()),
                new PcpPassfile(bridge.pcpPassfile().orElse(usualPassfile)),
                limit);
    }

    private static LifecheckMethod methodOf(WatchdogSettings all) {
        return switch (all.lifecheck().method()) {
            case HEARTBEAT -> LifecheckMethod.HEARTBEAT;
            case QUERY -> LifecheckMethod.QUERY;
            case EXTERNAL -> LifecheckMethod.EXTERNAL;
        };
    }

    /// Where this node sends its heartbeats.
    public static List<HeartbeatDestination> destinationsOf(WatchdogSettings all) {
        return all.heartbeat().destinations().stream()
                .map(to -> new HeartbeatDestination(to.host(), to.port(), to.device()))
                .toList();
    }

    private static HeartbeatSettings heartbeatOf(WatchdogSettings all, HeartbeatDialect dialect) {
        WatchdogSettings.Heartbeat heartbeat = all.heartbeat();
        NodeAddress local = all.cluster().localAddress();
        List<HeartbeatDestination> destinations = destinationsOf(all);
        List<HeartbeatDestination> listeners =
                heartbeat.listeners().stream()
                        .map(at ->
                                new HeartbeatDestination(
                                        at.address().orElse(""), heartbeat.port(), at.device()))
                        .toList();
        return new HeartbeatSettings(
                heartbeat.keepalive(),
                heartbeat.deadtime(),
                destinations,
                listeners,
                local.host(),
                local.pgpoolPort(),
                dialect);
    }

    private static QuerySettings queryOf(
            WatchdogSettings.Lifecheck lifecheck, Optional<Path> keyFile) {
        return new QuerySettings(
                lifecheck.query(),
                lifecheck.dbname(),
                lifecheck.user(),
                new PoolPassword(
                        "wd_lifecheck_password",
                        lifecheck.password().reveal(),
                        lifecheck.passwordFile(),
                        keyFile),
                lifecheck.lifePoint());
    }

    private static TrustedServerSettings trustedOf(WatchdogSettings.Lifecheck lifecheck) {
        return new TrustedServerSettings(
                lifecheck.trustedServers(),
                Optional.of(lifecheck.trustedServerCommand()).filter(text -> !text.isBlank()),
                LifecheckLimits.TRUSTED_TIMEOUT_DEFAULT);
    }

    /// How the local pgpool is looked at.
    public static LocalPgpoolSettings localOf(WatchdogSettings all) {
        WatchdogSettings.Local local = all.local();
        if (!local.present()) {
            return LocalPgpoolSettings.NONE;
        }
        return new LocalPgpoolSettings(
                true,
                Optional.of(local.pidFile()),
                hostOf(local.listenAddresses()),
                local.port(),
                // Up to 3.4 a single process serves PCP, and is busy for minutes during a recovery.
                all.peers().protocol() == WatchdogSettings.Protocol.V4
                        ? all.bridge().pcp().port()
                        : 0,
                LifecheckLimits.LOCAL_PERIOD_DEFAULT);
    }

    /// The same with the sockets that only Pgpool-II has. The daemon uses them only with `bridge_pcp_user`, because otherwise
    /// none of them needs to be reachable.
    public static LocalPgpoolSettings identifiedLocalOf(WatchdogSettings all) {
        List<SocketAddress> sockets = new ArrayList<>();
        all.local().socketDirectories().stream()
                .filter(directory -> directory.startsWith("/"))
                .forEach(directory -> sockets.add(socketOf(directory, all.local().port())));
        sockets.add(socketOf(all.bridge().pcp().host(), all.bridge().pcp().port()));
        return localOf(all).identifiedBy(sockets);
    }

    private static SocketAddress socketOf(String host, int port) {
        return host.startsWith("/")
                ? UnixDomainSocketAddress.of(Path.of(host, ".s.PGSQL." + port))
                : InetSocketAddress.createUnresolved(host, port);
    }

    /// Where to find a pgpool that listens on these addresses. A pgpool without TCP is judged by its
    /// process alone, but the life check wants a host all the same.
    private static String hostOf(List<String> listenAddresses) {
        for (String address : listenAddresses) {
            if (!address.equals("*") && !address.equals("0.0.0.0") && !address.equals("::")) {
                return address;
            }
        }
        return "127.0.0.1";
    }
}
