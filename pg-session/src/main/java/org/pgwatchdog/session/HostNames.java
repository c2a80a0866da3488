package org.pgwatchdog.session;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Resolves the names of other hosts. While name servers fail or do not answer, it returns the last known addresses,
/// because the host may still work there. A new address is used as soon as the name is resolved again. Thread-safe.
public final class HostNames {
    private static final Logger LOG = LoggerFactory.getLogger(HostNames.class);

    /// Names whose addresses are remembered; those of a configuration are far fewer.
    private static final int NAMES_MAX = 1000;

    /// How long a look-up may take if an earlier address is known.
    private static final Duration PATIENCE = Duration.ofMillis(500);

    private static final HostNames OF_THIS_PROCESS = new HostNames(InetAddress::getAllByName);

    private final Resolver resolver;
    private final Map<String, Known> known = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<List<InetAddress>>> underWay =
            new ConcurrentHashMap<>();

    /// Looks a name up. May block without limit.
    interface Resolver {
        InetAddress[] resolve(String host) throws UnknownHostException;
    }

    private record Known(List<InetAddress> addresses, boolean stale) {}

    HostNames(Resolver resolver) {
        this.resolver = resolver;
    }

    /// Makes the JDK forget failed look-ups at once, instead of repeating the failure for ten seconds. Takes effect
    /// only before the first look-up of the process.
    public static void forgetFailures() {
        java.security.Security.setProperty("networkaddress.cache.negative.ttl", "0");
    }

    /// All addresses of a host, from the resolver of this host.
    ///
    /// @param host a name, or an address, which needs no look-up
    /// @param limit how long to wait for the name servers if the name was never resolved
    /// @throws UnknownHostException if the name was never resolved, and is not now
    public static List<InetAddress> resolve(String host, Duration limit)
            throws UnknownHostException {
        return OF_THIS_PROCESS.addresses(host, limit);
    }

    /// Whether two names have an address in common. False if one of them is not resolved, or is the directory of a socket.
    ///
    /// @param limit for each name that was never resolved
    public static boolean isSameHost(String one, String other, Duration limit) {
        try {
            return !one.isEmpty()
                    && !one.startsWith("/")
                    && !other.startsWith("/")
                    && !Collections.disjoint(resolve(one, limit), resolve(other, limit));
        } catch (UnknownHostException _) {
            return false;
        }
    }

    /// The host in the form to pass to another program: its name, or its last address while the name is not resolved.
    public static String nameOrLastAddress(String host, Duration limit) {
        try {
            List<InetAddress> addresses = resolve(host, limit);
            Known known = OF_THIS_PROCESS.known.get(host);
            return known != null && known.stale ? addresses.getFirst().getHostAddress() : host;
        } catch (UnknownHostException _) {
            return host;
        }
    }

    List<InetAddress> addresses(String host, Duration limit) throws UnknownHostException {
        if (isAddress(host)) {
            return List.of(InetAddress.getAllByName(host));
        }
        Known last = known.get(host);
        CompletableFuture<List<InetAddress>> fresh = new CompletableFuture<>();
        CompletableFuture<List<InetAddress>> before = underWay.putIfAbsent(host, fresh);
        CompletableFuture<List<InetAddress>> answer = before == null ? fresh : before;
        if (before == null) {
            // The look-up cannot be interrupted.
            try {
                Thread.ofPlatform().daemon().name("name-lookup").start(() -> lookUp(host, answer));
            } catch (OutOfMemoryError noThread) {
                underWay.remove(host);
                answer.completeExceptionally(noThread);
            }
        }
        Duration patience =
                last == null
                        ? limit
                        : before != null && last.stale ? Duration.ZERO : least(limit, PATIENCE);
        Optional<String> failure = Optional.of("no answer from the name servers");
        try {
            return answer.get(patience.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException _) {
            // The answer is stored when it comes.
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException failed) {
            failure = Optional.ofNullable(failed.getCause()).map(Throwable::getMessage);
        }
        if (last == null) {
            throw new UnknownHostException(
                    "could not resolve the host name " + host + ": " + failure.orElse("unknown"));
        }
        if (!last.stale) {
            known.put(host, new Known(last.addresses, true));
            LOG.warn(
                    "could not resolve the host name {}, using its last known address:"
                            + " address={} why=\"{}\"",
                    host,
                    last.addresses.getFirst().getHostAddress(),
                    failure.orElse("unknown"));
        }
        return last.addresses;
    }

    private void lookUp(String host, CompletableFuture<List<InetAddress>> answer) {
        try {
            List<InetAddress> found = List.of(resolver.resolve(host));
            if (known.size() < NAMES_MAX || known.containsKey(host)) {
                Known before = known.put(host, new Known(found, false));
                if (before != null && before.stale) {
                    LOG.info("the host name {} can be resolved again", host);
                }
            }
            underWay.remove(host);
            answer.complete(found);
        } catch (UnknownHostException | RuntimeException e) {
            underWay.remove(host);
            answer.completeExceptionally(e);
        }
    }

    private static Duration least(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    /// Whether this is an address, which needs no look-up: digits and dots, or a text with a colon.
    private static boolean isAddress(String host) {
        return host.indexOf(':') >= 0
                || host.chars().allMatch(one -> one == '.' || (one >= '0' && one <= '9'));
    }
}
