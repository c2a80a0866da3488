package org.pgwatchdog.daemon.access;

import java.net.InetAddress;
import java.util.Optional;
import org.pgwatchdog.daemon.access.HbaRule.Name;

/// The login of a remote client.
///
/// @param user [#OTHER] for one that no rule names and that is a member of no role
/// @param database [#OTHER] for one that no rule names
/// @param from empty for an address that no rule names
record Login(String user, String database, Optional<InetAddress> from, boolean usesTls) {
    /// No name can be this text.
    static final String OTHER = "\0";

    Login withoutTls() {
        return new Login(user, database, from, false);
    }

    Match match(HbaRule rule) {
        boolean isOfType =
                rule.type().equals("host")
                        || rule.type().equals("hostnogssenc")
                        || rule.type().equals(usesTls ? "hostssl" : "hostnossl");
        Match names =
                isOfType
                        ? rule.databases().stream()
                                .map(this::matchDatabase)
                                .reduce(Match.NO, Match::or)
                                .and(matchUser(rule, user))
                        : Match.NO;
        return names == Match.NO ? names : names.and(rule.address().match(from));
    }

    static Match matchUser(HbaRule rule, String user) {
        return rule.users().stream()
                .map(name ->
                        name.isGroup() || name.isPattern() ? unless(user) : matchName(name, user))
                .reduce(Match.NO, Match::or);
    }

    private Match matchDatabase(Name name) {
        if (name.isPattern()) {
            return Match.PERHAPS;
        }
        if (name.isSameRole()) {
            return unless(user).and(unless(database));
        }
        if (name.is("sameuser")) {
            return Match.of(database.equals(user) && !user.equals(OTHER));
        }
        return name.is("replication") ? Match.NO : matchName(name, database);
    }

    private static Match unless(String name) {
        return name.equals(OTHER) ? Match.NO : Match.PERHAPS;
    }

    private static Match matchName(Name name, String text) {
        return Match.of(name.is("all") || name.text().equals(text));
    }
}
