package org.pgwatchdog.replication;

import java.math.BigInteger;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A rule of pg_hba.conf, without its options.
///
/// @param address a network with the length of its prefix, a host name or a key word; empty for a rule of type `local`
record AccessRule(String type, String databases, String users, String address, String method) {
    /// @param row the type, databases, users, address, netmask and method, as in `pg_hba_file_rules`
    static AccessRule of(List<String> row) {
        String mask = row.get(4);
        String prefix =
                mask.isEmpty()
                        ? ""
                        : "/"
                                + new BigInteger(1, InetAddress.ofLiteral(mask).getAddress())
                                        .bitCount();
        return new AccessRule(row.get(0), row.get(1), row.get(2), row.get(3) + prefix, row.get(5));
    }

    /// Reads a line of a file; empty unless it is a valid rule for TCP.
    static Optional<AccessRule> parse(String line) {
        List<String> fields =
                new ArrayList<>(
                        List.of(
                                line.replaceAll("#.*|\"", "")
                                        .replaceAll(",\\s+", ",")
                                        .strip()
                                        .split("\\s+", -1)));
        if (fields.size() < 5 || !fields.getFirst().startsWith("host")) {
            return Optional.empty();
        }
        if (!fields.get(4).matches(".*[.:].*")) {
            fields.add(4, "");
        }
        try {
            return fields.size() < 6 ? Optional.empty() : Optional.of(of(fields));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /// The address to which the rule applies; empty if it applies to a network or to a name.
    Optional<InetAddress> singleAddress() {
        return Optional.of(address)
                .filter(text -> text.matches("[0-9.]+/32|[0-9a-f.]*:[0-9a-f:.]*/128"))
                .map(text -> InetAddress.ofLiteral(text.replaceFirst("/.*", "")));
    }

    /// Whether it names physical replication, which the keyword `all` does not include.
    boolean isForReplication() {
        return List.of(databases.split(",", -1)).contains("replication");
    }

    /// The rule as a line of the file.
    String line() {
        return Stream.of(type, databases, users, address, method)
                .filter(field -> !field.isEmpty())
                .collect(Collectors.joining(" "));
    }
}
