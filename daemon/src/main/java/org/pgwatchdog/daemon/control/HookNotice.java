package org.pgwatchdog.daemon.control;

import org.pgwatchdog.bridge.conf.ConfLimits;
import org.pgwatchdog.bridge.hook.HookNode;
import org.pgwatchdog.bridge.hook.HookPlaceholders;
import org.pgwatchdog.daemon.json.JsonIn;
import org.pgwatchdog.daemon.json.JsonOut;

/// What the local pgpool did, as reported by its hook (`pgwatchdog notify`).
///
/// @param placeholders all values that pgpool gave its command
/// @param byOperator whether a person ordered it; it then does not count as a vote for a failover
public record HookNotice(HookEvent event, HookPlaceholders placeholders, boolean byOperator) {
    /// The lowest number that pgpool uses for a missing backend: -2 means that it has not looked for a primary yet.
    private static final int ID_MIN = -2;

    public HookNotice {
        require(placeholders.node(), "the node");
        require(placeholders.newMain(), "the new main node");
        require(placeholders.oldPrimary(), "the old primary");
        requireId(placeholders.oldMainId(), "the old main node");
        if (!placeholders.node().exists()) {
            throw new IllegalArgumentException(
                    "the node's number is " + placeholders.node().id() + ", not 0 or more");
        }
    }

    void addTo(JsonOut json) {
        json.put("event", event.word())
                .put("byOperator", byOperator)
                .put("node", json(placeholders.node()))
                .put("newMain", json(placeholders.newMain()))
                .put("oldMain", placeholders.oldMainId())
                .put("oldPrimary", json(placeholders.oldPrimary()));
    }

    /// @throws IllegalArgumentException with a message about what is wrong
    static HookNotice of(JsonIn json) {
        String event = json.text("event");
        return new HookNotice(
                HookEvent.of(event)
                        .orElseThrow(() ->
                                new IllegalArgumentException("unknown event \"" + event + "\"")),
                new HookPlaceholders(
                        node(json.object("node")),
                        node(json.object("newMain")),
                        json.whole("oldMain"),
                        node(json.object("oldPrimary"))),
                json.truth("byOperator"));
    }

    private static JsonOut json(HookNode node) {
        return new JsonOut()
                .put("id", node.id())
                .put("host", node.host())
                .put("port", node.port())
                .put("dataDirectory", node.dataDirectory());
    }

    private static HookNode node(JsonIn json) {
        return new HookNode(
                json.whole("id"),
                json.text("host"),
                json.whole("port"),
                json.text("dataDirectory"));
    }

    private static void require(HookNode node, String what) {
        requireId(node.id(), what);
        if (node.port() < 0 || node.port() > 65_535) {
            throw new IllegalArgumentException(
                    "the port of " + what + " is " + node.port() + ", not within 0..65535");
        }
    }

    private static void requireId(int id, String what) {
        if (id < ID_MIN || id >= ConfLimits.NODES_MAX) {
            throw new IllegalArgumentException(
                    "the number of "
                            + what
                            + " is "
                            + id
                            + ", not within "
                            + ID_MIN
                            + ".."
                            + (ConfLimits.NODES_MAX - 1));
        }
    }
}
