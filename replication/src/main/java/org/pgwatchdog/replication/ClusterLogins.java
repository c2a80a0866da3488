package org.pgwatchdog.replication;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.replication.Lockouts.Attempt;
import org.pgwatchdog.replication.ServerProfile.Source;

/// The logins over TCP on which the cluster depends: those of the standbys, of `pg_rewind` and of the health checks, from
/// each host of a backend.
///
/// @param checkRoles `sr_check_user` and `health_check_user`
public record ClusterLogins(ReplicationPlan plan, List<String> checkRoles) {
    private static final Set<String> PASSWORD_METHODS =
            Set.of("scram-sha-256", "md5", "password", "trust");

    /// Stands for the rules of an included file. Its address is a host name, so it only may match.
    private static final AccessRule INCLUDED =
            new AccessRule("host", "all,replication", "all", "included", "md5");

    /// Describes the first of these logins that the server would refuse with this pg_hba.conf. Blocks.
    public Optional<String> refusedBy(String text, LocalServer server) throws IOException {
        List<AccessRule> rules =
                RuleText.rules(text).stream().flatMap(ClusterLogins::parse).toList();
        return refusedBy(rules, query -> Sql.askAsOwner(server, query));
    }

    private static Stream<AccessRule> parse(String line) {
        if (line.startsWith("include")) {
            return Stream.of(INCLUDED);
        }
        boolean needsCertificate = line.matches(".* clientcert=\"?(1|verify-).*");
        return AccessRule.parse(line).stream()
                .map(rule ->
                        needsCertificate
                                ? new AccessRule(
                                        rule.type(),
                                        rule.databases(),
                                        rule.users(),
                                        rule.address(),
                                        "cert")
                                : rule);
    }

    Optional<String> refusedBy(List<AccessRule> rules, Source server) throws IOException {
        List<String> users =
                Stream.concat(Stream.of(plan.user()), checkRoles.stream())
                        .filter(user -> !user.isEmpty())
                        .distinct()
                        .toList();
        String names = users.stream().map(Sql::literal).collect(Collectors.joining(", "));
        List<List<String>> facts =
                server.rows(
                        2,
                        "SELECT r.rolname, g.rolname FROM pg_roles r, pg_roles g WHERE pg_has_role(r.oid, g.oid, 'MEMBER')"
                                + " AND r.rolname IN ("
                                + names
                                + ") UNION ALL SELECT 'ssl is', current_setting('ssl')");
        boolean tls = facts.contains(List.of("ssl is", "on"));
        for (ReplicationPlan.Member host : plan.members()) {
            for (String user : users) {
                List<String> groups =
                        facts.stream()
                                .filter(row -> row.getFirst().equals(user))
                                .map(List::getLast)
                                .toList();
                List<String> databases =
                        user.equals(plan.user())
                                ? List.of("replication", ReplicationPlan.DATABASE)
                                : List.of(ReplicationPlan.DATABASE);
                for (String database : databases) {
                    List<Attempt> ways =
                            Lockouts.attempts(user, groups, List.of(database), addressesOf(host))
                                    .toList();
                    if (!ways.isEmpty()
                            && ways.stream().noneMatch(way -> admits(rules, way, tls))) {
                        return Optional.of(
                                "the role %s from %s %s"
                                        .formatted(
                                                user,
                                                host.host(),
                                                database.equals("replication")
                                                        ? "for replication"
                                                        : "in the database " + database));
                    }
                }
            }
        }
        return Optional.empty();
    }

    /// The roles that `setup` creates have only a password. How the operator's own roles log in is not known.
    private boolean admits(List<AccessRule> rules, Attempt login, boolean tls) {
        boolean hasOnlyPassword =
                login.user().startsWith("pgwatchdog") && !plan.options().contains("sslcert");
        Predicate<String> usable =
                method ->
                        hasOnlyPassword
                                ? PASSWORD_METHODS.contains(method)
                                : !method.equals("reject");
        return Stream.of(false, tls)
                .anyMatch(encrypted ->
                        Lockouts.mayAdmit(new Lockouts.Rules(rules, encrypted), login, usable));
    }

    /// A connection to any loopback address comes from 127.0.0.1. A name that cannot be resolved is not checked.
    private static List<InetAddress> addressesOf(ReplicationPlan.Member member) {
        try {
            return member.host().startsWith("/")
                    ? List.of()
                    : Stream.of(InetAddress.getAllByName(member.host()))
                            .flatMap(one ->
                                    one.isLoopbackAddress()
                                            ? Stream.of(one, InetAddress.getLoopbackAddress())
                                            : Stream.of(one))
                            .toList();
        } catch (UnknownHostException _) {
            return List.of();
        }
    }
}
