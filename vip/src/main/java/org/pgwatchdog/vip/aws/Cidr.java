package org.pgwatchdog.vip.aws;

import java.net.InetAddress;
import java.util.Optional;
import org.pgwatchdog.vip.linux.LocalAddress;

/// A range of addresses.
///
/// @param first an address of it
/// @param prefixLength bits that all its addresses share
public record Cidr(InetAddress first, int prefixLength) {
    /// Parses a text such as `10.0.0.0/16`; empty if it is no range.
    public static Optional<Cidr> parse(String text) {
        int slash = text.indexOf('/');
        try {
            InetAddress address = InetAddress.ofLiteral(text.substring(0, Math.max(0, slash)));
            int length = Integer.parseInt(text.substring(slash + 1));
            return length < 0 || length > address.getAddress().length * 8
                    ? Optional.empty()
                    : Optional.of(new Cidr(address, length));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /// The range that contains only this address.
    public static String only(InetAddress address) {
        return address.getHostAddress() + "/" + address.getAddress().length * 8;
    }

    public boolean contains(InetAddress address) {
        return LocalAddress.samePrefix(first, address, prefixLength);
    }
}
