package org.pgwatchdog.tools.doctor.host;

import org.pgwatchdog.bridge.conf.NodeKey;
import org.pgwatchdog.bridge.conf.PgpoolConf;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.core.model.NodeAddress;

/// The parameter names that the operator used, those of 3.4 or of 4.x, with the node numbers from the file.
final class WrittenNames {
    private final PgpoolConf conf;
    private final WatchdogSettings settings;

    WrittenNames(NodeSubject subject) {
        this.conf = PgpoolConf.read(subject.files());
        this.settings = subject.settings();
    }

    /// True if the nodes are configured with the parameters of 3.4.
    boolean isOld() {
        return isLegacy() && conf.find(NodeKey.HOST.old(1)).isPresent();
    }

    private boolean isLegacy() {
        return settings.peers().protocol() == WatchdogSettings.Protocol.V3;
    }

    /// The 3.4 name of a parameter if the file uses it, or else `name`.
    String of(String name) {
        return isLegacy() ? conf.writtenName(name) : name;
    }

    /// The parameter with this node's host name.
    String ownHost() {
        return own(NodeKey.HOST);
    }

    /// The parameter that tells which node this is.
    String identity() {
        return isOld() ? ownHost() : "pgpool_node_id (or --node-id)";
    }

    /// The parameter with the port for peers.
    String ownWdPort() {
        return ownPort("wd_listen_port", NodeKey.WD_PORT);
    }

    /// The parameter with the port for heartbeats.
    String ownHeartbeatPort() {
        return ownPort("wd_heartbeat_listen_port", NodeKey.HEARTBEAT_PORT);
    }

    /// `listenPort` if it takes the place of this node's port, otherwise the key of that.
    private String ownPort(String listenPort, NodeKey port) {
        boolean isSet = conf.value(listenPort).filter(text -> !text.equals("0")).isPresent();
        return isSet && !isOld() ? listenPort : own(port);
    }

    private String own(NodeKey key) {
        return isOld() ? key.own() : key.today() + ownNumber();
    }

    /// This node's number in the file. Internally, a node with the protocol of 3.3 and 3.4 is always 0.
    private int ownNumber() {
        NodeAddress self = settings.cluster().localAddress();
        if (isLegacy()) {
            for (int number = 0; number < settings.cluster().nodes().size(); number++) {
                if (isWritten("hostname" + number, self.host())
                        && isWritten("wd_port" + number, Integer.toString(self.wdPort()))) {
                    return number;
                }
            }
        }
        return self.id().value();
    }

    private boolean isWritten(String key, String value) {
        return conf.find(key).filter(entry -> entry.value().strip().equals(value)).isPresent();
    }
}
