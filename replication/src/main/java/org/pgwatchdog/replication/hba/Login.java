package org.pgwatchdog.replication.hba;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.pgwatchdog.replication.hba.HbaRule.Name;

/// A login over TCP, and the rules that match it. This corresponds to `check_hba` in PostgreSQL and Pgpool-II.
///
/// @param user [#OTHER] for one that no rule names and that is a member of no role
/// @param roles the user and the roles of which it is a member; empty if they are not known
/// @param database [#OTHER] for one that no rule names, or [#REPLICATION]
/// @param from empty for an address that no rule names
public record Login(
        String user,
        Optional<List<String>> roles,
        String database,
        Optional<InetAddress> from,
        Encryption encryption) {
    /// No name can be this text.
    public static final String OTHER = "\0";

    /// Stands for physical replication, which differs from a session in a database named `replication`.
    public static final String REPLICATION = "\0replication";

    /// How the connection is encrypted.
    public enum Encryption {
        NONE,
        TLS,
        GSS
    }

    /// An unencrypted login. The names are ordinary text, as in the system catalogs.
    public static Login of(String user, List<String> roles, String database, InetAddress from) {
        return new Login(
                HbaRule.bytes(user),
                Optional.of(roles.stream().map(HbaRule::bytes).toList()),
                HbaRule.bytes(database),
                Optional.of(from),
                Encryption.NONE);
    }

    public Login with(Encryption other) {
        return new Login(user, roles, database, from, other);
    }

    /// Whether these rules admit the login. The first matching rule applies, and a login that no rule matches is refused.
    ///
    /// @param admits whether the client can log in if this rule applies
    public Match verdict(List<HbaRule> rules, Predicate<HbaRule> admits) {
        boolean mayPass = false;
        boolean mayFail = false;
        for (HbaRule rule : rules) {
            Match match = match(rule);
            if (match != Match.NO) {
                mayPass |= admits.test(rule);
                mayFail |= !admits.test(rule);
            }
            if (match == Match.YES) {
                return mayPass && mayFail ? Match.PERHAPS : Match.of(mayPass);
            }
        }
        return mayPass ? Match.PERHAPS : Match.NO;
    }

    public Match match(HbaRule rule) {
        Match match = matchExceptAddress(rule);
        return match == Match.NO ? match : match.and(rule.address().match(from));
    }

    public Match matchExceptAddress(HbaRule rule) {
        boolean isOfType =
                switch (rule.type()) {
                    case "host" -> true;
                    case "hostssl" -> encryption == Encryption.TLS;
                    case "hostnossl" -> encryption != Encryption.TLS;
                    case "hostgssenc" -> encryption == Encryption.GSS;
                    case "hostnogssenc" -> encryption != Encryption.GSS;
                    default -> false;
                };
        return isOfType
                ? rule.databases().stream()
                        .map(this::matchDatabase)
                        .reduce(Match.NO, Match::or)
                        .and(matchUsers(rule))
                : Match.NO;
    }

    /// Whether the rule applies to a user whose roles are not known.
    public static Match matchUser(HbaRule rule, String user) {
        return new Login(user, Optional.empty(), OTHER, Optional.empty(), Encryption.NONE)
                .matchUsers(rule);
    }

    private Match matchUsers(HbaRule rule) {
        return rule.users().stream().map(this::matchRole).reduce(Match.NO, Match::or);
    }

    private Match matchRole(Name name) {
        if (name.isGroup()) {
            return membership(name.text().substring(1));
        }
        return name.isPattern() ? unlessOther(user) : matchName(name, user);
    }

    private Match matchDatabase(Name name) {
        if (database.equals(REPLICATION)) {
            return name.isList() ? Match.PERHAPS : Match.of(name.is("replication"));
        }
        if (name.isSameRole()) {
            return membership(database);
        }
        if (name.is("sameuser")) {
            return Match.of(database.equals(user) && !user.equals(OTHER));
        }
        return name.is("replication") ? Match.NO : matchName(name, database);
    }

    private Match membership(String role) {
        return roles.map(known -> Match.of(known.contains(role)))
                .orElseGet(() -> unlessOther(user).and(unlessOther(role)));
    }

    private static Match unlessOther(String name) {
        return name.equals(OTHER) ? Match.NO : Match.PERHAPS;
    }

    private static Match matchName(Name name, String text) {
        return name.isList() || name.isPattern()
                ? Match.PERHAPS
                : Match.of(name.is("all") || name.text().equals(text));
    }
}
