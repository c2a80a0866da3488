package org.pgwatchdog.daemon.access;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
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
                    && number(address).and(mask).equals(base.and(mask));
        }
    }

    /// Whether the text is an IP address, which a mask must follow.
    static boolean isLiteral(String text) {
        return literal(text).isPresent();
    }

    /// Whether only the local host can match.
    boolean isLoopback() {
        return text.equals("localhost")
                || text.equals("samehost")
                || network()
                        .filter(it -> it.mask().bitCount() >= (it.length() == 4 ? 8 : 128))
                        .flatMap(it -> address(it.base(), it.length()))
                        .filter(InetAddress::isLoopbackAddress)
                        .isPresent();
    }

    /// @param client empty for an IPv4 address that no rule names in any way
    Match match(Optional<InetAddress> client) {
        Optional<Network> network = network();
        if (text.equals("all")) {
            return Match.YES;
        }
        if (client.isEmpty()) {
            return Match.of(
                    network.filter(it -> it.length() == 4 && it.mask().signum() == 0).isPresent());
        }
        return network.map(it -> Match.of(it.contains(client.get())))
                .orElse(
                        text.equals("localhost")
                                ? Match.of(client.get().isLoopbackAddress())
                                : Match.PERHAPS);
    }

    /// The first address of the network and the first one after it. The result of a login can change only at such an address.
    List<InetAddress> boundaries() {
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
        Optional<InetAddress> base = parts.length == 2 ? literal(parts[0]) : Optional.empty();
        if (base.isEmpty()) {
            return Optional.empty();
        }
        int length = base.get().getAddress().length;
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

    private static BigInteger number(InetAddress address) {
        return new BigInteger(1, address.getAddress());
    }

    private static Optional<InetAddress> literal(String text) {
        try {
            return Optional.of(InetAddress.ofLiteral(text.replaceFirst("%.*", "")));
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
