package org.pgwatchdog.vip.aws.api;

import java.util.List;
import java.util.Optional;

/// Selects route tables.
public sealed interface TableQuery {
    /// The tables with these ids.
    record ByIds(List<String> ids) implements TableQuery {
        public ByIds {
            ids = List.copyOf(ids);
            if (ids.isEmpty()) {
                throw new IllegalArgumentException("no route table named");
            }
        }
    }

    /// All tables of a VPC that have a route to this destination.
    record HoldingRoute(String vpcId, String cidr) implements TableQuery {}

    /// All tables with this tag.
    record ByTag(String key, String value) implements TableQuery {
        /// Reads `KEY=VALUE`; empty if the text has another form.
        public static Optional<ByTag> parse(String text) {
            int equals = text.indexOf('=');
            return equals < 0
                    ? Optional.empty()
                    : Optional.of(new ByTag(text.substring(0, equals), text.substring(equals + 1)));
        }
    }

    /// All tables of a VPC.
    record OfVpc(String vpcId) implements TableQuery {}

    /// A description for messages.
    default String text() {
        return switch (this) {
            case ByIds(var ids) -> String.join(",", ids);
            case HoldingRoute(var vpcId, var cidr) -> vpcId + " with a route to " + cidr;
            case OfVpc(var vpcId) -> "all of " + vpcId;
            case ByTag(var key, var value) -> "tag " + key + "=" + value;
        };
    }
}
