package org.pgwatchdog.tools.reference;

import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import org.pgwatchdog.replication.Order;
import org.pgwatchdog.replication.order.Request;

/// Renders the kinds of [Order] as a table. It finds the meaning of a member by changing it, and looking at the [Request].
final class OrderReference {
    private OrderReference() {}

    static String markdown() throws ReflectiveOperationException {
        var table =
                new StringBuilder(
                        "| `kind` | Receiver | `backend` | `other` | `slot` | `forced` | Time limit |\n|---|---|---|---|---|---|---|\n");
        for (Order.Kind kind : Order.Kind.values()) {
            Request plain = Request.of(Order.of(kind, -1));
            List<String> cells =
                    new ArrayList<>(
                            List.of(
                                    "`" + kind + "`",
                                    receiver(plain)
                                            + (kind.isOfFailover()
                                                    ? ", only from the leader"
                                                    : "")));
            for (Order changed : List.of(Order.of(kind, 1), Order.of(kind, -1, 1))) {
                cells.add(difference(plain, Request.of(changed)));
            }
            cells.add(
                    difference(
                            plain,
                            Request.of(
                                    new Order(
                                            kind,
                                            -1,
                                            -1,
                                            kind.isForLeader() ? "kept" : "1",
                                            false))));
            cells.add(difference(plain, Request.of(new Order(kind, -1, -1, "", true))));
            cells.add(kind.limit().toSeconds() + " s" + (kind.isLong() ? " without progress" : ""));
            table.append("| ").append(String.join(" | ", cells)).append(" |\n");
        }
        return table.append('\n').toString();
    }

    private static String receiver(Request request) {
        return switch (request) {
            case Request.ToServer _ -> "A server";
            case Request.ToNode _ -> "The node beside a server";
            case Request.ToLeader _ -> "The leader";
            case Request.ToDaemon _ -> "Any node";
        };
    }

    private static String difference(Request one, Request other)
            throws ReflectiveOperationException {
        for (RecordComponent component : one.getClass().getRecordComponents()) {
            if (!component
                    .getAccessor()
                    .invoke(one)
                    .equals(component.getAccessor().invoke(other))) {
                return "`" + component.getName() + "`";
            }
        }
        return "";
    }
}
