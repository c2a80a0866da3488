package org.pgwatchdog.replication;

import java.net.InetAddress;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.pgwatchdog.replication.hba.HbaFile;
import org.pgwatchdog.replication.hba.HbaFile.Dialect;
import org.pgwatchdog.replication.hba.HbaRule;
import org.pgwatchdog.replication.hba.HbaRule.Name;
import org.pgwatchdog.replication.hba.Login;
import org.pgwatchdog.replication.hba.Login.Encryption;
import org.pgwatchdog.replication.hba.Match;

/// Finds a login that one pg_hba.conf or pool_hba.conf accepts and another one refuses. As in the servers, the first matching
/// rule applies. A login is not reported if the result depends on a host name, an included file or a regular expression.
public final class Lockouts {
    /// Further logins are not tried.
    private static final int ATTEMPTS_MAX = 20_000;

    /// Pgpool-II cannot log a client in to PostgreSQL with these methods.
    private static final Set<String> UNUSABLE = Set.of("reject", "gss", "sspi");

    /// A user whom no rule names. Unlike [Login#OTHER], it has a database of the same name.
    private static final String ANY_USER = Login.OTHER + "user";

    /// The rules of a server.
    ///
    /// @param tls whether the connections to it use TLS
    record Rules(List<HbaRule> lines, boolean tls) {
        private Match admit(Login login) {
            return login.with(tls ? Encryption.TLS : Encryption.NONE)
                    .verdict(lines, rule -> !UNUSABLE.contains(rule.method()));
        }
    }

    private Lockouts() {}

    /// Describes the first of these logins that `reference` accepts and `other` refuses.
    static Optional<String> find(Rules reference, Rules other, Stream<Login> logins) {
        return reference.equals(other)
                ? Optional.empty()
                : logins.limit(ATTEMPTS_MAX)
                        .filter(one ->
                                other.admit(one) == Match.NO && reference.admit(one) == Match.YES)
                        .findFirst()
                        .map(Lockouts::describe);
    }

    private static String describe(Login login) {
        return (login.user().equals(ANY_USER)
                        ? "clients"
                        : "the user " + HbaRule.shown(login.user()))
                + (login.database().startsWith(Login.OTHER)
                        ? ""
                        : " in the database " + HbaRule.shown(login.database()))
                + login.from()
                        .filter(from -> !from.isAnyLocalAddress())
                        .map(from -> " from " + from.getHostAddress())
                        .orElse("");
    }

    /// The rules of a pool_hba.conf for TCP, without their options, which can contain passwords.
    public static List<String> rulesIn(String text) {
        return text.lines()
                .flatMap(line -> HbaFile.rule(line).stream())
                .filter(rule -> !rule.isLocal())
                .map(HbaRule::normalizedLine)
                .toList();
    }

    /// Describes a remote client that one Pgpool-II accepts and another one refuses. The clients are not known, so the users,
    /// databases and networks that either file names are tried.
    ///
    /// @param reference the result of [#rulesIn], as is `other`
    public static Optional<String> betweenPools(
            List<String> reference, List<String> other, boolean tls) {
        Rules accepting = ofPool(reference, tls);
        Rules refusing = ofPool(other, tls);
        List<HbaRule> both =
                Stream.concat(accepting.lines().stream(), refusing.lines().stream()).toList();
        List<InetAddress> addresses =
                both.stream()
                        .map(HbaRule::address)
                        .flatMap(address ->
                                address.text().equals("all")
                                        ? Stream.of(InetAddress.ofLiteral("0.0.0.0"))
                                        : address.base().stream())
                        .filter(address -> !address.isLoopbackAddress())
                        .distinct()
                        .toList();
        List<String> databases = names(both, HbaRule::databases, Login.OTHER);
        Stream<Login> logins =
                names(both, HbaRule::users, ANY_USER).stream()
                        .flatMap(user ->
                                logins(
                                        user,
                                        List.of(),
                                        Stream.concat(databases.stream(), Stream.of(user)).toList(),
                                        addresses));
        return find(accepting, refusing, logins);
    }

    private static Rules ofPool(List<String> lines, boolean tls) {
        return new Rules(
                HbaFile.rulesIn(Dialect.PGPOOL, HbaRule.bytes(String.join("\n", lines))), tls);
    }

    /// The logins of one user to each database from each address.
    static Stream<Login> logins(
            String user,
            List<String> roles,
            List<String> databases,
            Collection<InetAddress> addresses) {
        return databases.stream()
                .flatMap(database ->
                        addresses.stream().map(from -> Login.of(user, roles, database, from)));
    }

    private static List<String> names(
            List<HbaRule> rules, Function<HbaRule, List<Name>> field, String unnamed) {
        return rules.stream()
                .flatMap(rule -> field.apply(rule).stream())
                .map(name -> name.isLiteral() ? HbaRule.shown(name.text()) : unnamed)
                .distinct()
                .toList();
    }
}
