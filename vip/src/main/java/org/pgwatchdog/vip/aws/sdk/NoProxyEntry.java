package org.pgwatchdog.vip.aws.sdk;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads an entry of `NO_PROXY` like curl and the `aws` command: a name stands for itself and all names below it, `*`
/// for all hosts, `10.0.0.0/8` for the addresses in that range. Entries are compared with the text of the URL, never
/// with the addresses of a name. An entry that matches no host, or no host names, is logged once.
final class NoProxyEntry {
    private static final Logger LOG = LoggerFactory.getLogger(NoProxyEntry.class);
    private static final Pattern RANGE =
            Pattern.compile("(\\d{1,3})\\.(\\d{1,3})\\.(\\d{1,3})\\.(\\d{1,3})/(\\d{1,2})");
    private static final Pattern NAME = Pattern.compile("[a-z0-9_-]+(\\.[a-z0-9_-]+)*");
    private static final Pattern IPV6 = Pattern.compile("[0-9a-f:.]*:[0-9a-f:.]*:[0-9a-f:.]*");
    private static final int OCTET_BITS = 8;
    private static final int OCTETS = 4;
    private static final Set<String> TOLD = ConcurrentHashMap.newKeySet();

    private NoProxyEntry() {}

    /// The pattern of the hosts that are reached without a proxy.
    ///
    /// @param entry in lower case
    /// @return empty if it matches no host
    static Optional<String> of(String entry) {
        String name = entry.replaceFirst("^\\*?\\.", "").replaceFirst("\\.$", "");
        if (name.isEmpty()) {
            return Optional.empty();
        }
        if (name.equals("*")) {
            return Optional.of(".*");
        }
        Matcher range = RANGE.matcher(name);
        if (range.matches() && Integer.parseInt(range.group(5)) <= OCTETS * OCTET_BITS) {
            tell(
                    entry,
                    "applies to URLs with an address in that range, such as"
                            + " aws_endpoint_url_ec2; hosts with a name go through the proxy unless"
                            + " their name is also listed");
            return Optional.of(addresses(range));
        }
        if (NAME.matcher(name).matches()) {
            return Optional.of("(.*\\.)?" + Pattern.quote(name));
        }
        String address = name.replaceAll("[\\[\\]]", "");
        if (IPV6.matcher(address).matches()) {
            return Optional.of("\\[?" + Pattern.quote(address) + "]?");
        }
        tell(
                entry,
                "matches no host: write names such as .amazonaws.com, without a scheme, a"
                        + " port or an additional *");
        return Optional.empty();
    }

    /// The pattern of an address range, octet by octet. An octet that is partly network and partly host becomes a list
    /// of all its values.
    private static String addresses(Matcher range) {
        int bits = Integer.parseInt(range.group(5));
        return IntStream.range(0, OCTETS)
                .mapToObj(i -> {
                    int fixed = Math.clamp(bits - (long) i * OCTET_BITS, 0, OCTET_BITS);
                    int host = OCTET_BITS - fixed;
                    int first = Integer.parseInt(range.group(i + 1)) >> host << host;
                    return fixed == 0
                            ? "\\d+"
                            : IntStream.range(first, first + (1 << host))
                                    .mapToObj(Integer::toString)
                                    .collect(Collectors.joining("|", "(", ")"));
                })
                .collect(Collectors.joining("\\."));
    }

    private static void tell(String entry, String what) {
        if (TOLD.add(entry)) {
            LOG.warn("NO_PROXY: {} {}", entry, what);
        }
    }
}
