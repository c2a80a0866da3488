package org.pgwatchdog.wire.payload;

import java.util.Optional;
import org.pgwatchdog.core.message.NodeInfo;
import org.pgwatchdog.core.message.PeerAside;
import org.pgwatchdog.core.message.PeerMessage.IAmLeader;
import org.pgwatchdog.core.message.Standing;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.QuorumStatus;
import org.pgwatchdog.core.model.WatchdogState;
import org.pgwatchdog.wire.ProtocolLimits;
import org.pgwatchdog.wire.json.JsonException;
import org.pgwatchdog.wire.json.JsonObject;
import org.pgwatchdog.wire.json.JsonWriter;

/// The JSON of ADD NODE and NODE INFO, and of the leader's beacon, which repeats a part of it (protocol v4, 7.2, 7.3;
/// native `get_watchdog_node_info_json`, `get_watchdog_node_from_json`, `get_beacon_message_json`,
/// `parse_beacon_message_json`).
public final class NodeInfoPayload {
    private static final String AUTH_KEY = "authkey";

    /// Longer names are truncated, because they appear in every status and in many events. A built-in watchdog sends far shorter ones.
    private static final int NAME_LENGTH_MAX = 1024;

    private NodeInfoPayload() {}

    /// The text that the digest in `authkey` covers.
    public static String signedText(int state, int wdPort) {
        return "state=" + state + " wd_port=" + wdPort;
    }

    /// The text that the digest of this document covers, with the numbers from the document.
    public static String signedText(JsonObject root) {
        return signedText(root.integer("State"), root.integer("WdPort"));
    }

    /// The digest in this document.
    public static Optional<String> digest(JsonObject root) {
        return root.optionalText(AUTH_KEY);
    }

    /// Writes all keys in native order; `authkey` comes last.
    ///
    /// @param aside sent only together with an extension
    /// @param pgpoolUp whether the sender's own pgpool runs, also sent only with an extension; empty if not known
    public static void write(
            JsonWriter out,
            NodeInfo info,
            Optional<String> digest,
            PeerAside aside,
            Optional<Boolean> pgpoolUp) {
        if (!info.pgpoolVersion().isEmpty()) {
            out.field("PGPOOL_VERSION", info.pgpoolVersion());
        }
        out.field("DATA_VERSION_MAJOR", Integer.toString(info.dataVersionMajor()))
                .field("DATA_VERSION_MINOR", Integer.toString(info.dataVersionMinor()))
                .field("State", info.state().code())
                .field("WdPort", info.wdPort())
                .field("PgpoolPort", info.pgpoolPort())
                .field("WdPriority", info.priority());
        info.nodeId().ifPresent(id -> out.field("PgpoolNodeId", id.value()));
        out.field("NodeName", info.nodeName())
                .field("HostName", info.hostName())
                .field("VIP", info.delegateIp());
        info.standing()
                .ifPresentOrElse(
                        standing -> writeStanding(out, standing),
                        () -> out.field("StartupTimeSecs", 0));
        info.lifecheckStarted().ifPresent(started -> out.field("LifecheckStarted", started));
        info.extension()
                .ifPresent(extension -> ExtensionPayload.write(out, extension, aside, pgpoolUp));
        digest.ifPresent(hex -> out.field(AUTH_KEY, hex));
    }

    /// Reads the node info in a document of any release.
    ///
    /// @throws JsonException if a required key is missing or out of range
    public static NodeInfo read(JsonObject root) {
        return new NodeInfo(
                version(root),
                versionNumber(root, "DATA_VERSION_MAJOR", 1),
                versionNumber(root, "DATA_VERSION_MINOR", 0),
                state(root),
                root.integer("WdPort"),
                root.integer("PgpoolPort"),
                root.integer("WdPriority"),
                nodeId(root),
                plain(root.text("NodeName")),
                plain(root.text("HostName")),
                plain(root.text("VIP")),
                root.optionalLong("StartupTimeSecs").isPresent()
                        ? Optional.empty()
                        : Optional.of(readStanding(root)),
                root.optionalFlag("LifecheckStarted"),
                ExtensionPayload.read(root));
    }

    /// Writes all keys of a beacon in native order.
    ///
    /// @param aside sent only together with an extension
    public static void writeBeacon(JsonWriter out, IAmLeader beacon, PeerAside aside) {
        out.field("State", beacon.state().code());
        writeStanding(out, beacon.standing());
        beacon.extension()
                .ifPresent(extension ->
                        ExtensionPayload.write(out, extension, aside, Optional.empty()));
    }

    public static IAmLeader readBeacon(JsonObject root) {
        return new IAmLeader(state(root), readStanding(root), ExtensionPayload.read(root));
    }

    private static void writeStanding(JsonWriter out, Standing standing) {
        out.field("SecondsSinceStartup", standing.secondsSinceStartup())
                .field("SecondsSinceCurrentState", standing.secondsSinceCurrentState())
                .field("QuorumStatus", standing.quorum().code())
                .field("AliveNodeCount", standing.standbyCount())
                .field("Escalated", standing.escalated());
    }

    private static Standing readStanding(JsonObject root) {
        return new Standing(
                root.integer("SecondsSinceStartup"),
                root.integer("SecondsSinceCurrentState"),
                QuorumStatus.fromCode(root.integer("QuorumStatus")),
                root.integer("AliveNodeCount"),
                root.flag("Escalated"));
    }

    private static WatchdogState state(JsonObject root) {
        int code = root.integer("State");
        return WatchdogState.fromCode(code)
                .orElseThrow(() -> new JsonException("State " + code + " is not within 0..12"));
    }

    private static Optional<NodeId> nodeId(JsonObject root) {
        if (!root.has("PgpoolNodeId")) {
            return Optional.empty();
        }
        int id = root.integer("PgpoolNodeId");
        if (id < 0 || id > NodeId.MAX) {
            throw new JsonException("PgpoolNodeId " + id + " is not within 0.." + NodeId.MAX);
        }
        return Optional.of(NodeId.of(id));
    }

    private static String version(JsonObject root) {
        String text = root.optionalText("PGPOOL_VERSION").orElse("");
        return plain(
                text.substring(
                        0, Math.min(text.length(), ProtocolLimits.PGPOOL_VERSION_LENGTH_MAX)));
    }

    /// A text without characters that would steer the terminal of whoever reads it: a stranger may send any name.
    private static String plain(String text) {
        return text.substring(0, Math.min(text.length(), NAME_LENGTH_MAX))
                .replaceAll("[\\p{Cc}\\p{Cf}]", "?");
    }

    /// The leading digits of a text, as C's `atoi`; 0 if there are none or too many.
    private static int versionNumber(JsonObject root, String key, int absent) {
        Optional<String> text = root.optionalText(key);
        if (text.isEmpty()) {
            return absent;
        }
        int number = 0;
        for (int index = 0; index < text.get().length() && index < 6; index++) {
            char digit = text.get().charAt(index);
            if (digit < '0' || digit > '9') {
                break;
            }
            number = number * 10 + (digit - '0');
        }
        return number;
    }
}
