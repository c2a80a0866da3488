package org.pgwatchdog.replication;

import java.math.BigInteger;
import java.net.InetAddress;
import java.util.List;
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

    /// The rule as a line of the file.
    String line() {
        return Stream.of(type, databases, users, address, method)
                .filter(field -> !field.isEmpty())
                .collect(Collectors.joining(" "));
    }
}
