package org.pgwatchdog.bridge.conf;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.core.model.NodeId;

/// Converts the description of the nodes. Old releases describe this node and the others separately; since 4.2 all
/// nodes are in one numbered list.
///
/// @param nodes this node, then the others
/// @param numbers their new numbers
record NodeConversion(
        ConfText text, ConfigValues configValues, List<NodeAddress> nodes, List<Integer> numbers) {
    /// The numbers for this node and the others, which get the remaining ones in their order.
    ///
    /// @param own the number of this node; empty to sort the nodes by hosts and ports, which gives the same result for
    /// every node's file
    static List<Integer> numbers(List<NodeAddress> nodes, OptionalInt own) {
        if (own.isEmpty()) {
            List<NodeAddress> ordered = new ArrayList<>(nodes);
            ordered.sort(
                    Comparator.comparing(NodeAddress::host).thenComparingInt(NodeAddress::wdPort));
            return nodes.stream().map(ordered::indexOf).toList();
        }
        List<Integer> numbers = new ArrayList<>(List.of(own.getAsInt()));
        for (int old = 1; old < nodes.size(); old++) {
            numbers.add(old <= own.getAsInt() ? old - 1 : old);
        }
        return numbers;
    }

    /// The new number of a node.
    int number(NodeId old) {
        return numbers.get(old.value());
    }

    /// The host of each node by its new number.
    List<String> hosts() {
        return IntStream.range(0, nodes.size())
                .mapToObj(number -> nodes.get(numbers.indexOf(number)).host())
                .toList();
    }

    /// The setting after which lines about this node are added.
    Optional<String> place() {
        return text.firstOf(
                List.of(
                        NodeKey.WD_PORT.own(),
                        NodeKey.HOST.own(),
                        NodeKey.HOST.old(1),
                        NodeKey.HEARTBEAT_PORT.own(),
                        "use_watchdog",
                        NodeKey.PGPOOL_PORT.own()));
    }

    void convert() {
        if (text.has("watchdog_protocol")) {
            text.commentOut("watchdog_protocol", "the default, '4', applies now");
        }
        convertSelf();
        for (NodeAddress node : nodes.subList(1, nodes.size())) {
            for (NodeKey key : List.of(NodeKey.HOST, NodeKey.PGPOOL_PORT, NodeKey.WD_PORT)) {
                text.rename(key.old(node.id().value()), key.today() + number(node.id()));
            }
        }
    }

    /// Selects the life check by queries, the only method of 3.2, with the login of online recovery.
    void keepQueries() {
        Optional<String> place =
                text.firstOf(List.of("wd_life_point", "wd_lifecheck_query", "wd_interval"))
                        .or(this::place);
        text.insert(place, "wd_lifecheck_method = 'query'", "the only method of 3.2");
        for (String what : List.of("user", "password")) {
            if (text.has("recovery_" + what)) {
                text.insertCopy(place, "wd_lifecheck_" + what, "recovery_" + what);
            }
        }
    }

    /// Renames a port of this node, or writes out its default after `place`.
    void convertOwnPort(NodeKey key, Optional<String> place) {
        if (text.has(key.own())) {
            text.rename(key.own(), key.today() + numbers.getFirst());
        } else {
            text.insert(
                    place,
                    key.today() + numbers.getFirst() + " = " + configValues.whole(key.own()),
                    "the default of the old release");
        }
    }

    private void convertSelf() {
        String old = NodeKey.HOST.own();
        String host = NodeKey.HOST.today() + numbers.getFirst();
        String name = nodes.getFirst().host();
        String hint =
                "the name of the host on which the file was converted; the other nodes"
                        + " must use the same name for this node";
        if (configValues.optional(old).isPresent()) {
            text.rename(old, host);
        } else if (text.has(old)) {
            text.set(old, host, "'" + name + "'", "it was empty, '" + name + "' is " + hint);
        } else {
            text.insert(place(), host + " = '" + name + "'", hint);
        }
        convertOwnPort(NodeKey.WD_PORT, place());
        text.insert(
                place(),
                "pgpool_port" + numbers.getFirst() + " = " + nodes.getFirst().pgpoolPort(),
                "the same as port");
    }
}
