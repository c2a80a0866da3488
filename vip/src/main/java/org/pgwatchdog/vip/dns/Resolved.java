package org.pgwatchdog.vip.dns;

import java.util.List;

/// The answer of a resolver.
public sealed interface Resolved {
    /// The addresses, sorted and without duplicates.
    record Found(List<String> addresses) implements Resolved {
        public Found {
            addresses = addresses.stream().distinct().sorted().toList();
        }
    }

    /// There is no address: no such name, no address of this family, or no answer.
    ///
    /// @param why one line
    record Failed(String why) implements Resolved {}

    /// The answer with these addresses of one family, which may be none.
    static Resolved of(List<String> found, boolean ipv6) {
        return found.isEmpty()
                ? new Failed("no " + (ipv6 ? "IPv6" : "IPv4") + " address")
                : new Found(found);
    }
}
