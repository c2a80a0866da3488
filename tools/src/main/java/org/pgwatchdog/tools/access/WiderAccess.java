package org.pgwatchdog.tools.access;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.pgwatchdog.daemon.failover.DerivedLogins;
import org.pgwatchdog.replication.hba.HbaRule;
import org.pgwatchdog.replication.hba.HbaRule.Name;
import org.pgwatchdog.replication.hba.Login;
import org.pgwatchdog.replication.hba.Login.Encryption;
import org.pgwatchdog.replication.hba.Match;

/// Finds a remote client that pool_hba.conf admits, although pg_hba.conf would refuse it or demand a stronger proof.
///
/// The clients are not known, so it tries the users, databases and addresses that either file names, and one of each that neither
/// names. A login is not reported if its result is uncertain ([Match#PERHAPS]).
public final class WiderAccess {
    /// Further logins are not tried for one rule.
    private static final int LOGINS_MAX = 20_000;

    private final ServerAccess server;
    private final List<HbaRule> pool;
    private final List<String> users;
    private final List<String> databases;
    private final List<Optional<InetAddress>> addresses = new ArrayList<>();

    private WiderAccess(ServerAccess server, List<HbaRule> pool) {
        this.server = server;
        this.pool = pool;
        List<HbaRule> both = Stream.concat(pool.stream(), server.rules().stream()).toList();
        users =
                Stream.concat(server.superusers().stream(), names(both, HbaRule::users))
                        .filter(user ->
                                !user.equals(DerivedLogins.PRIVILEGED_ROLE)
                                        && !DerivedLogins.isCheckRole(user))
                        .distinct()
                        .toList();
        databases = names(both, HbaRule::databases).toList();
        addresses.add(Optional.empty());
        both.stream()
                .filter(rule -> !rule.address().isLoopback())
                .flatMap(rule -> rule.address().boundaries().stream())
                .filter(address -> !address.isLoopbackAddress())
                .distinct()
                .forEach(address -> addresses.add(Optional.of(address)));
    }

    /// Describes the first such client and the rule that admits it. A rule with the comment [PoolRules#POOL_ONLY] counts only if it
    /// admits a superuser whom it does not name, whatever pg_hba.conf says.
    public static Optional<String> find(ServerAccess server, List<HbaRule> pool) {
        WiderAccess search = new WiderAccess(server, pool);
        return pool.stream()
                .filter(HbaRule::admitsRemoteClients)
                .flatMap(rule -> search.through(rule).stream())
                .findFirst();
    }

    private static Stream<String> names(List<HbaRule> rules, Function<HbaRule, List<Name>> field) {
        return Stream.concat(
                Stream.of(Login.OTHER),
                rules.stream()
                        .flatMap(rule -> field.apply(rule).stream())
                        .filter(Name::isLiteral)
                        .map(Name::text)
                        .distinct());
    }

    private Optional<String> through(HbaRule rule) {
        List<Optional<InetAddress>> origins =
                addresses.stream().filter(from -> rule.address().match(from) == Match.YES).toList();
        int tried = 0;
        for (String user : users.stream().filter(one -> counts(rule, one)).toList()) {
            for (String database : Stream.concat(databases.stream(), Stream.of(user)).toList()) {
                for (Optional<InetAddress> from : origins) {
                    Login login = new Login(user, Optional.empty(), database, from, Encryption.TLS);
                    if (isWider(rule, login) || isWider(rule, login.with(Encryption.NONE))) {
                        return Optional.of(describe(rule, login));
                    }
                    if (++tried > LOGINS_MAX) {
                        return Optional.empty();
                    }
                }
            }
        }
        return Optional.empty();
    }

    private boolean counts(HbaRule rule, String user) {
        boolean isNamed = rule.users().stream().anyMatch(name -> name.text().equals(user));
        return Login.matchUser(rule, user) == Match.YES
                && (!PoolRules.isPoolOnly(rule)
                        || (server.superusers().contains(user) && !isNamed));
    }

    private boolean isWider(HbaRule rule, Login login) {
        if (login.match(rule) != Match.YES
                || pool.stream()
                        .takeWhile(one -> !one.equals(rule))
                        .anyMatch(earlier ->
                                login.match(earlier) == Match.YES
                                        || (earlier.rejects()
                                                && login.match(earlier) == Match.PERHAPS))) {
            return false;
        }
        if (PoolRules.isPoolOnly(rule)) {
            return true;
        }
        Login direct = server.hasTls() ? login : login.with(Encryption.NONE);
        return direct.verdict(server.rules(), own -> !isStricter(own, rule)) == Match.NO;
    }

    private static boolean isStricter(HbaRule own, HbaRule ofPool) {
        return own.rejects()
                || (own.needsCertificate() && !ofPool.needsCertificate())
                || (ofPool.method().equals("trust") && !own.method().equals("trust"));
    }

    private String describe(HbaRule rule, Login login) {
        String kind = server.superusers().contains(login.user()) ? "the superuser " : "the user ";
        return rule.describe()
                + " admits "
                + (login.user().equals(Login.OTHER)
                        ? "any user"
                        : kind + HbaRule.shown(login.user()))
                + " to "
                + (login.database().equals(Login.OTHER)
                        ? "any database"
                        : "the database " + HbaRule.shown(login.database()))
                + " from "
                + login.from().map(InetAddress::getHostAddress).orElse("any address")
                + (isWider(rule, login) ? "" : " without TLS")
                + (rule.method().equals("trust") ? " without a password" : "")
                + (PoolRules.isPoolOnly(rule)
                        ? ", although it does not name this user"
                        : ", but pg_hba.conf does not");
    }
}
