package org.pgwatchdog.replication;

import java.math.BigInteger;
import java.net.InetAddress;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds a login that one pg_hba.conf or pool_hba.conf accepts and another one refuses. As in the servers, the first matching
/// rule applies. A login is not reported if the result depends on a host name, an included file or a regular expression.
public final class Lockouts {
    /// Further logins are not tried.
    private static final int ATTEMPTS_MAX = 20_000;

    private static final Pattern NETWORK =
            Pattern.compile("([0-9.]+|[0-9a-fA-F.]*:[0-9a-fA-F:.]*)/([0-9]{1,3})");

    /// Pgpool-II cannot log a client in to PostgreSQL with these methods.
    private static final Set<String> UNUSABLE = Set.of("reject", "gss", "sspi");

    /// A login over TCP.
    ///
    /// @param groups the roles of which the user is a member
    record Attempt(String user, List<String> groups, String database, InetAddress from) {
        String describe() {
            return (user.equals("all") ? "clients" : "the user " + user)
                    + (database.equals("all") ? "" : " in the database " + database)
                    + (from.isAnyLocalAddress() ? "" : " from " + from.getHostAddress());
        }
    }

    /// The rules of a server.
    ///
    /// @param tls whether the connections to it use TLS
    record Rules(List<AccessRule> lines, boolean tls) {
        /// Whether the login certainly has this result.
        private boolean decides(Attempt login, boolean accepted) {
            for (AccessRule rule : lines) {
                Match match = match(rule, login, tls);
                if (match != Match.NO && UNUSABLE.contains(rule.method()) == accepted) {
                    return false;
                }
                if (match == Match.YES) {
                    return true;
                }
            }
            return !accepted;
        }
    }

    /// Whether `first` rejects the logins that `second` is meant to admit, with and without TLS.
    static boolean shadows(AccessRule first, AccessRule second) {
        boolean replication = second.databases().equals("replication");
        return first.type().equals("host")
                && first.method().equals("reject")
                && (!replication || first.isForReplication())
                && base(second.address())
                        .map(from ->
                                new Attempt(second.users(), List.of(), second.databases(), from))
                        .filter(login -> match(first, login, false) == Match.YES)
                        .isPresent();
    }

    /// Whether these rules can admit the login. Where that depends on a host name or on a list, it is assumed that they do.
    ///
    /// @param usable whether the client can log in with a method
    static boolean mayAdmit(Rules rules, Attempt login, Predicate<String> usable) {
        for (AccessRule rule : rules.lines()) {
            boolean applies = !login.database().equals("replication") || rule.isForReplication();
            Match match = applies ? match(rule, login, rules.tls()) : Match.NO;
            if (match == Match.YES || (match == Match.PERHAPS && usable.test(rule.method()))) {
                return usable.test(rule.method());
            }
        }
        return false;
    }

    private enum Match {
        NO,
        PERHAPS,
        YES;

        static Match of(boolean matches) {
            return matches ? YES : NO;
        }
    }

    private Lockouts() {}

    /// The first of these logins that `reference` accepts and `other` refuses.
    static Optional<Attempt> find(Rules reference, Rules other, Stream<Attempt> logins) {
        return reference.equals(other)
                ? Optional.empty()
                : logins.limit(ATTEMPTS_MAX)
                        .filter(one -> other.decides(one, false) && reference.decides(one, true))
                        .findFirst();
    }

    /// The rules of a pool_hba.conf for TCP, without their options, which can contain passwords.
    public static List<String> rulesIn(String text) {
        return text.lines()
                .flatMap(line -> AccessRule.parse(line).stream())
                .map(AccessRule::line)
                .toList();
    }

    /// Describes a remote client that one Pgpool-II accepts and another one refuses. The clients are not known, so the users,
    /// databases and networks that either file names are tried.
    ///
    /// @param reference the result of [#rulesIn], as is `other`
    public static Optional<String> betweenPools(
            List<String> reference, List<String> other, boolean tls) {
        Rules accepting =
                new Rules(
                        reference.stream()
                                .flatMap(line -> AccessRule.parse(line).stream())
                                .toList(),
                        tls);
        Rules refusing =
                new Rules(
                        other.stream().flatMap(line -> AccessRule.parse(line).stream()).toList(),
                        tls);
        List<AccessRule> both =
                Stream.concat(accepting.lines().stream(), refusing.lines().stream()).toList();
        List<InetAddress> addresses =
                both.stream()
                        .flatMap(rule ->
                                base(rule.address().equals("all") ? "0.0.0.0/0" : rule.address())
                                        .stream())
                        .filter(address -> !address.isLoopbackAddress())
                        .distinct()
                        .toList();
        List<String> databases = names(both, AccessRule::databases);
        Stream<Attempt> logins =
                names(both, AccessRule::users).stream()
                        .flatMap(user -> attempts(user, List.of(), databases, addresses));
        return find(accepting, refusing, logins).map(Attempt::describe);
    }

    /// The logins of one user to each database from each address.
    static Stream<Attempt> attempts(
            String user,
            List<String> groups,
            List<String> databases,
            Collection<InetAddress> addresses) {
        return databases.stream()
                .flatMap(database ->
                        addresses.stream().map(from -> new Attempt(user, groups, database, from)));
    }

    private static List<String> names(List<AccessRule> rules, Function<AccessRule, String> field) {
        return rules.stream()
                .flatMap(rule -> Stream.of(field.apply(rule).split(",", -1)))
                .distinct()
                .toList();
    }

    private static Match match(AccessRule rule, Attempt login, boolean tls) {
        if (!List.of("host", "hostnogssenc", tls ? "hostssl" : "hostnossl").contains(rule.type())) {
            return Match.NO;
        }
        Match user =
                matchList(
                        rule.users(),
                        name ->
                                name.startsWith("+")
                                        ? login.groups().contains(name.substring(1))
                                        : name.equals(login.user()));
        Match database =
                matchList(
                        rule.databases(),
                        name ->
                                switch (name) {
                                    case "sameuser" -> login.database().equals(login.user());
                                    case "samerole", "samegroup" ->
                                            login.groups().contains(login.database());
                                    default -> name.equals(login.database());
                                });
        Match names = Collections.min(List.of(user, database));
        return names == Match.NO
                ? names
                : Collections.min(List.of(names, matchAddress(rule.address(), login.from())));
    }

    private static Match matchList(String list, Predicate<String> matches) {
        return Stream.of(list.split(",", -1))
                .map(name ->
                        name.startsWith("/") || name.startsWith("@")
                                ? Match.PERHAPS
                                : Match.of(name.equals("all") || matches.test(name)))
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    private static Match matchAddress(String network, InetAddress from) {
        Optional<InetAddress> base = base(network);
        if (base.isEmpty()) {
            return network.equals("all") ? Match.YES : Match.PERHAPS;
        }
        byte[] wanted = base.get().getAddress();
        int hostBits =
                wanted.length * Byte.SIZE
                        - Integer.parseInt(network.substring(network.indexOf('/') + 1));
        return Match.of(
                wanted.length == from.getAddress().length
                        && new BigInteger(1, wanted)
                                        .xor(new BigInteger(1, from.getAddress()))
                                        .bitLength()
                                <= hostBits);
    }

    private static Optional<InetAddress> base(String network) {
        Matcher parts = NETWORK.matcher(network);
        try {
            return parts.matches()
                    ? Optional.of(InetAddress.ofLiteral(parts.group(1)))
                    : Optional.empty();
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
