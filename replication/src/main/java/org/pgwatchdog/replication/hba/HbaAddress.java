package org.pgwatchdog.replication.hba;

import java.math.BigInteger;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The client addresses to which a rule applies.
///
/// @param text as it is written: `all`, `samehost`, `samenet`, a host name, an address with the length of its prefix, or an address
///     and a mask with a space between them; empty for a rule of the type `local`
public record HbaAddress(String text) {
    /// @param length of an address, in bytes
    private record Network(BigInteger base, BigInteger mask, int length) {
        boolean contains(InetAddress address) {
            return address.getAddress().length == length
                    && number(address.getAddress()).and(mask).equals(base.and(mask));
        }
    }

    /// Whether the text is an IP address, which a mask must follow.
    static boolean isLiteral(String text) {
        return !text.contains("/") && literal(text).isPresent();
    }

    /// Whether it has a prefix or a mask, and is not a valid network.
    boolean isMalformed() {
        return (text.contains("/") || text.contains(" "))
                && !text.contains("%")
                && network().isEmpty();
    }

    /// Whether only the local host can match.
    public boolean isLoopback() {
        return text.equals("localhost")
                || text.equals("samehost")
                || network()
                        .filter(it -> it.mask().bitCount() >= (it.length() == 4 ? 8 : 128))
                        .flatMap(it -> address(it.base(), it.length()))
                        .filter(InetAddress::isLoopbackAddress)
                        .isPresent();
    }

    /// Whether the client has one of these addresses.
    ///
    /// @param client empty for an IPv4 address that no rule names in any way
    public Match match(Optional<InetAddress> client) {
        Optional<Network> network = network();
        if (text.equals("all")) {
            return Match.YES;
        }
        if (client.isEmpty()) {
            return Match.of(
                    network.filter(it -> it.length() == 4 && it.mask().signum() == 0).isPresent());
        }
        if (text.equals("localhost") && !client.get().isLoopbackAddress()) {
            return Match.NO;
        }
        return network.map(it -> Match.of(it.contains(client.get()))).orElse(Match.PERHAPS);
    }

    /// The address without its mask; empty for a name or a keyword.
    public Optional<InetAddress> base() {
        return network().flatMap(it -> address(it.base(), it.length()));
    }

    /// The only address that matches; empty for a larger network, a name or a keyword.
    public Optional<InetAddress> single() {
        return network()
                .filter(it -> it.mask().bitCount() == it.length() * Byte.SIZE)
                .flatMap(_ -> base());
    }

    /// The text with the length of the prefix in place of a mask, unless the mask has gaps.
    String normalized() {
        return network()
                .map(it -> text.replaceFirst(" .*", "/" + it.mask().bitCount()))
                .filter(shorter -> new HbaAddress(shorter).network().equals(network()))
                .orElse(text);
    }

    /// The first address of the network and the first one after it. The result of a login can change only at such an address.
    public List<InetAddress> boundaries() {
        return network().stream()
                .flatMap(it -> {
                    BigInteger first = it.base().and(it.mask());
                    BigInteger last = first.or(ones(it.length() * Byte.SIZE).andNot(it.mask()));
                    return Stream.of(first, last.add(BigInteger.ONE))
                            .flatMap(value -> address(value, it.length()).stream());
                })
                .toList();
    }

    private Optional<Network> network() {
        String[] parts = text.split("[/ ]", -1);
        Optional<byte[]> base = parts.length == 2 ? literal(parts[0]) : Optional.empty();
        if (base.isEmpty()) {
            return Optional.empty();
        }
        int length = base.get().length;
        int bits = length * Byte.SIZE;
        Optional<BigInteger> mask =
                text.contains(" ")
                        ? literal(parts[1]).map(HbaAddress::number)
                        : Optional.of(parts[1])
                                .filter(digits -> digits.matches("[0-9]{1,3}"))
                                .map(Integer::parseInt)
                                .filter(prefix -> prefix <= bits)
                                .map(prefix -> ones(prefix).shiftLeft(bits - prefix));
        return mask.map(it -> new Network(number(base.get()), it, length));
    }

    private static BigInteger ones(int count) {
        return BigInteger.ONE.shiftLeft(count).subtract(BigInteger.ONE);
    }

    private static BigInteger number(byte[] address) {
        return new BigInteger(1, address);
    }

    /// Parses as `getaddrinfo` does: a leading zero means octal, and an IPv4-mapped address remains an IPv6 address.
    private static Optional<byte[]> literal(String text) {
        try {
            if (!text.contains(":")) {
                return Optional.of(Inet4Address.ofPosixLiteral(text).getAddress());
            }
            byte[] bytes = InetAddress.ofLiteral(text.replaceFirst("%.*", "")).getAddress();
            return Optional.of(
                    bytes.length == 4
                            ? ByteBuffer.allocate(16).putLong(0).putInt(0xffff).put(bytes).array()
                            : bytes);
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private static Optional<InetAddress> address(BigInteger value, int length) {
        byte[] bytes = new byte[length];
        for (int i = 0; i < length; i++) {
            bytes[i] = value.shiftRight((length - 1 - i) * Byte.SIZE).byteValue();
        }
        try {
            return Optional.of(InetAddress.getByAddress(bytes));
        } catch (UnknownHostException _) {
            return Optional.empty();
        }
    }
}
