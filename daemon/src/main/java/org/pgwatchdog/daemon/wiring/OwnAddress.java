package org.pgwatchdog.daemon.wiring;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.core.model.NodeAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Whether this host is the one that `hostname<N>` of the own node id names. A host with another node's
/// id would take that node's place at its peers, natives among them, again and again (protocol v4,
/// 17.1); releases from 4.7 on bind to that address and fail likewise.
public final class OwnAddress {
    private static final Logger LOG = LoggerFactory.getLogger(OwnAddress.class);

    /// How long an address may take to come up while the host boots; natives try to bind as long.
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private static final Duration PAUSE = Duration.ofMillis(250);

    private OwnAddress() {}

    /// Blocks for at most [#PATIENCE], besides the look-up of the name.
    ///
    /// @throws StartupFailure if none of the name's addresses is on this host, and no
    ///     `wd_listen_address` says that this is as it should be. If this host is another node of the
    ///     configuration, the node id is wrong; else the address may come up later
    public static void require(WatchdogSettings settings) throws StartupFailure {
        if (settings.peers().listenAddress().isPresent()) {
            return;
        }
        NodeAddress self = settings.cluster().localAddress();
        if (!Waits.until(PATIENCE, PAUSE, () -> isHere(self.host()))) {
            throw failure(settings, self);
        }
    }

    private static StartupFailure failure(WatchdogSettings settings, NodeAddress self) {
        return wrongNode(settings)
                .map(StartupFailure::configuration)
                .orElseGet(() ->
                        StartupFailure.unfit(
                                strange(self)
                                        + ", at least not yet; if the address will not be assigned later, correct this"
                                        + " setting or pgpool_node_id (--node-id), or set wd_listen_address"));
    }

    /// What is wrong if this host is another node of the configuration than the node id says, as with files that were copied
    /// from another host; empty if it is not.
    public static Optional<String> wrongNode(WatchdogSettings settings) {
        NodeAddress self = settings.cluster().localAddress();
        if (settings.peers().listenAddress().isPresent() || isHere(self.host())) {
            return Optional.empty();
        }
        return settings.cluster().nodes().stream()
                .filter(node -> !node.id().equals(self.id()) && isHere(node.host()))
                .findFirst()
                .map(actual ->
                        strange(self)
                                + ", which is node "
                                + actual.id()
                                + " ('"
                                + actual.host()
                                + "'); correct pgpool_node_id (or --node-id), or set wd_listen_address if this"
                                + " host is reached by an address it does not have");
    }

    private static String strange(NodeAddress self) {
        return "hostname" + self.id() + " = '" + self.host() + "' is no own address of this host";
    }

    /// Whether one of the name's addresses is on this host; true also if that cannot be found out.
    public static boolean isHere(String host) {
        InetAddress[] addresses;
        try {
            addresses = InetAddress.getAllByName(host);
        } catch (UnknownHostException e) {
            LOG.warn(
                    "cannot resolve this node's host name: host={} error={}", host, e.getMessage());
            return true;
        }
        return Arrays.stream(addresses).anyMatch(OwnAddress::isLocal);
    }

    private static boolean isLocal(InetAddress address) {
        try {
            return address.isLoopbackAddress()
                    || address.isAnyLocalAddress()
                    || NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException e) {
            LOG.warn("cannot read the interfaces: error={}", e.getMessage());
            return true;
        }
    }
}
