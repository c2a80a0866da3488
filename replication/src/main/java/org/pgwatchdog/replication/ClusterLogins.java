package org.pgwatchdog.replication;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.replication.hba.HbaFile;
import org.pgwatchdog.replication.hba.HbaFile.Dialect;
import org.pgwatchdog.replication.hba.HbaRule;
import org.pgwatchdog.replication.hba.Login;
import org.pgwatchdog.replication.hba.Login.Encryption;
import org.pgwatchdog.replication.hba.Match;
import org.pgwatchdog.replication.parameters.ServerProfile.Source;
import org.pgwatchdog.replication.sql.Sql;

/// The logins over TCP on which the cluster depends: those of the standbys, of `pg_rewind` and of the health checks, from
/// each host of a backend.
///
/// @param checkRoles `sr_check_user` and `health_check_user`
public record ClusterLogins(ReplicationPlan plan, List<String> checkRoles) {
    /// What the result of a login depends on, apart from the rules.
    ///
    /// @param version the major version
    /// @param file its pg_hba.conf
    /// @param memberships pairs of a user and one of its roles
    record Server(int version, Path file, boolean hasTls, List<List<String>> memberships) {
        List<HbaRule> rules() throws IOException {
            return HbaFile.read(Dialect.ofPostgres(version), file).rules();
        }

        Login login(String user, String database, InetAddress from) {
            List<String> roles =
                    memberships.stream()
                            .filter(row -> row.getFirst().equals(user))
                            .map(List::getLast)
                            .toList();
            return Login.of(user, roles, database, from);
        }
    }

    /// Asks the server. `pg_has_role` would count a superuser as a member of every role, which pg_hba.conf does not.
    Server server(Source owner) throws IOException {
        String query =
                """
                WITH RECURSIVE m(name, id) AS (SELECT rolname, oid FROM pg_roles WHERE rolname IN (%s)
                  UNION SELECT name, roleid FROM m JOIN pg_auth_members ON member = id)
                SELECT current_setting('server_version_num')::int / 10000, current_setting('hba_file'), current_setting('ssl'), name, role
                FROM (SELECT name, pg_get_userbyid(id) AS role FROM m UNION ALL SELECT '-', '-') memberships\
                """
                        .formatted(
                                users().stream()
                                        .map(Sql::literal)
                                        .collect(Collectors.joining(", ")));
        List<List<String>> rows = owner.rows(5, query);
        if (rows.isEmpty()) {
            throw new IOException("PostgreSQL has returned no result");
        }
        List<String> first = rows.getFirst();
        return new Server(
                Integer.parseInt(first.get(0)),
                Path.of(first.get(1)),
                first.get(2).equals("on"),
                rows.stream().map(row -> row.subList(3, 5)).toList());
    }

    private List<String> users() {
        return Stream.concat(Stream.of(plan.user()), checkRoles.stream())
                .filter(user -> !user.isEmpty())
                .distinct()
                .toList();
    }

    /// Describes the first of these logins that the server would refuse with this pg_hba.conf. Blocks.
    public Optional<String> refusedBy(String text, LocalServer server) throws IOException {
        return refusedOn(server(query -> Sql.askAsOwner(server, query)), text);
    }

    Optional<String> refusedOn(Server server, String text) {
        List<HbaRule> rules =
                HbaFile.parse(Dialect.ofPostgres(server.version()), server.file(), text).rules();
        for (ReplicationPlan.Member host : plan.members()) {
            List<InetAddress> addresses = addressesOf(host);
            for (String user : users()) {
                List<String> databases =
                        user.equals(plan.user())
                                ? List.of(Login.REPLICATION, ReplicationPlan.DATABASE)
                                : List.of(ReplicationPlan.DATABASE);
                for (String database : databases) {
                    boolean isRefused =
                            addresses.stream()
                                    .map(from -> server.login(user, database, from))
                                    .flatMap(login ->
                                            encryptions(server, rules, user).map(login::with))
                                    .allMatch(login ->
                                            login.verdict(rules, rule -> canUse(user, rule))
                                                    == Match.NO);
                    if (isRefused && !addresses.isEmpty()) {
                        return Optional.of(
                                "the role %s from %s %s"
                                        .formatted(
                                                user,
                                                host.host(),
                                                database.equals(Login.REPLICATION)
                                                        ? "for replication"
                                                        : "in the database " + database));
                    }
                }
            }
        }
        return Optional.empty();
    }

    /// Whether a rule is meant for this login of `replication_user`, and no earlier rule rejects it. A rule that only may match
    /// is ignored, unless its address is `samenet` or the name of the host.
    boolean hasRule(
            Server server, List<HbaRule> rules, String database, String host, InetAddress from) {
        List<HbaRule> forHost =
                rules.stream()
                        .filter(rule ->
                                rule.address().match(Optional.of(from)) == Match.YES
                                        || rule.address().text().equals("samenet")
                                        || rule.address().text().equalsIgnoreCase(host))
                        .toList();
        return encryptions(server, rules, plan.user())
                .map(server.login(plan.user(), database, from)::with)
                .flatMap(login ->
                        forHost.stream()
                                .filter(rule -> login.matchExceptAddress(rule) == Match.YES)
                                .limit(1))
                .anyMatch(rule -> !rule.rejects());
    }

    /// The kinds of connection that the user tries. `replication_options` do not apply to the health checks.
    private Stream<Encryption> encryptions(Server server, List<HbaRule> rules, String user) {
        Stream<Encryption> offered =
                server.hasTls()
                        ? Stream.of(Encryption.TLS, Encryption.NONE)
                        : Stream.of(Encryption.NONE);
        if (!user.equals(plan.user())) {
            return offered;
        }
        if (plan.option("gssencmode").equals("require")) {
            return Stream.of(Encryption.GSS);
        }
        boolean mayUseGss =
                !hasOnlyPassword(user)
                        && !plan.option("gssencmode").equals("disable")
                        && rules.stream().anyMatch(rule -> rule.type().equals("hostgssenc"));
        String mode = plan.option("sslmode");
        boolean needsTls =
                mode.matches("require|verify-.*")
                        || (mode.isEmpty() && plan.option("requiressl").equals("1"))
                        || plan.option("sslrootcert").equals("system")
                        || plan.option("channel_binding").equals("require");
        return Stream.concat(
                mayUseGss ? Stream.of(Encryption.GSS) : Stream.empty(),
                needsTls
                        ? Stream.of(Encryption.TLS)
                        : mode.equals("disable") ? Stream.of(Encryption.NONE) : offered);
    }

    private boolean canUse(String user, HbaRule rule) {
        return hasOnlyPassword(user)
                ? (rule.asksForPassword() || rule.method().equals("trust"))
                        && !rule.needsCertificate()
                : !rule.rejects();
    }

    /// The roles that `setup` creates have only a password. How the operator's own roles log in is not known.
    private boolean hasOnlyPassword(String user) {
        return user.startsWith("pgwatchdog") && plan.option("sslcert").isEmpty();
    }

    /// A connection to any loopback address comes from 127.0.0.1. A name that cannot be resolved is not checked.
    private static List<InetAddress> addressesOf(ReplicationPlan.Member member) {
        return MemberAddresses.of(member.host()).stream()
                .flatMap(one ->
                        one.isLoopbackAddress()
                                ? Stream.of(one, InetAddress.getLoopbackAddress())
                                : Stream.of(one))
                .toList();
    }
}
