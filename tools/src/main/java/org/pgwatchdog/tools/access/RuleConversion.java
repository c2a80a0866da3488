package org.pgwatchdog.tools.access;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.pgwatchdog.replication.hba.HbaRule;
import org.pgwatchdog.replication.hba.HbaRule.Name;
import org.pgwatchdog.replication.hba.Login;
import org.pgwatchdog.replication.hba.Match;

/// Carries the rules of pg_hba.conf over to pool_hba.conf, so that Pgpool-II admits no client that PostgreSQL would refuse.
///
/// The rules keep their order, because the first matching rule applies. Pgpool-II needs the client's password to log in to
/// PostgreSQL, so each rule that admits a client asks for it. A rule that Pgpool-II cannot express is replaced by one that
/// admits less.
public final class RuleConversion {
    /// A longer list is divided among several lines, because Pgpool-II reads at most 8191 bytes of a line.
    private static final int NAMES_PER_LINE = 25;

    private final ServerAccess server;
    private final List<String> lines = new ArrayList<>();
    private final List<String> unsupported = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    public RuleConversion(ServerAccess server) {
        this.server = server;
        server.clientRules().forEach(this::convert);
    }

    /// The content of pool_hba.conf.
    ///
    /// @param checkRole the role that `setup` has created for the checks
    /// @param needed the users that the cluster itself logs in as
    public String text(Optional<String> checkRole, List<String> needed) {
        List<String> localOnly =
                server.superusers().stream()
                        .filter(user -> !needed.contains(user))
                        .filter(user ->
                                remoteRules()
                                        .noneMatch(
                                                rule -> Login.matchUser(rule, user) == Match.YES))
                        .toList();
        StringBuilder text = new StringBuilder(PoolRules.HEAD);
        checkRole.map(PoolRules::forCheckRole).ifPresent(text::append);
        text.append(
                "# The rules of pg_hba.conf. \"pgwatchdog setup --update-access\" writes this file again.\n");
        lines.forEach(line -> text.append(line).append('\n'));
        boolean hasRule = PoolRules.superuserRuleIn(text.toString()).isPresent();
        return text + (hasRule ? "" : PoolRules.against(localOnly));
    }

    /// The rules for remote clients that [#text] does not reproduce, each with the reason.
    public List<String> unsupported() {
        return List.copyOf(unsupported);
    }

    /// What changes for the clients of the other rules.
    public List<String> notes() {
        return List.copyOf(notes);
    }

    /// A warning about the remote users whom Pgpool-II will refuse, because PostgreSQL demands SCRAM from it.
    public Optional<String> lockedOutUsers() {
        List<String> users =
                server.md5Users().stream()
                        .filter(user ->
                                remoteRules()
                                        .anyMatch(rule -> Login.matchUser(rule, user) != Match.NO))
                        .toList();
        String more =
                users.size() > NAMES_PER_LINE
                        ? " and " + (users.size() - NAMES_PER_LINE) + " more"
                        : "";
        return Optional.of(
                        "these users cannot log in through the virtual IP, because their passwords are stored as MD5: "
                                + users.stream()
                                        .limit(NAMES_PER_LINE)
                                        .map(HbaRule::shown)
                                        .collect(Collectors.joining(", "))
                                + more
                                + ". Before their applications move, set password_encryption = 'scram-sha-256', and set each password again")
                .filter(_ -> !users.isEmpty());
    }

    /// A rule by which PostgreSQL asks Pgpool-II for no password, although another rule demands one from remote clients. Pgpool-II
    /// leaves the check of a password to PostgreSQL, so it would accept any password from those clients.
    ///
    /// @param hosts the addresses of the cluster's hosts
    public Optional<HbaRule> trustInPool(List<InetAddress> hosts) {
        return server.clientRules().stream()
                .filter(rule ->
                        !rule.isLocal() && List.of("trust", "ident").contains(rule.method()))
                .filter(rule ->
                        hosts.stream()
                                .anyMatch(host ->
                                        rule.address().match(Optional.of(host)) != Match.NO))
                .filter(rule -> remoteRules().anyMatch(other -> isWeakenedBy(other, rule)))
                .findFirst();
    }

    private static boolean isWeakenedBy(HbaRule rule, HbaRule trusting) {
        return rule.asksForPassword()
                && overlap(rule.users(), trusting.users())
                && overlap(rule.databases(), trusting.databases());
    }

    private static boolean overlap(List<Name> some, List<Name> others) {
        return Stream.concat(some.stream(), others.stream())
                        .anyMatch(name -> name.is("all") || name.is("sameuser") || isUnknown(name))
                || some.stream()
                        .anyMatch(name ->
                                others.stream().anyMatch(one -> one.text().equals(name.text())));
    }

    private Stream<HbaRule> remoteRules() {
        return server.clientRules().stream().filter(HbaRule::admitsRemoteClients);
    }

    private void convert(HbaRule rule) {
        boolean isRemote = !rule.isLocal() && !rule.address().isLoopback();
        if (rule.type().equals("hostgssenc")) {
            if (isRemote && !rule.rejects()) {
                unsupported.add(rule.describe() + ": Pgpool-II does not support GSSAPI encryption");
            }
            return;
        }
        boolean isTrust = rule.method().equals("trust");
        boolean admits = (rule.asksForPassword() || isTrust) && !rule.needsCertificate();
        if (isRemote) {
            obstacle(rule, admits).ifPresent(why -> unsupported.add(rule.describe() + ": " + why));
            if (isTrust && admits) {
                notes.add(
                        rule.describe()
                                + ": through Pgpool-II, these clients must send a password");
            }
        }
        Predicate<Name> isDatabase = name -> !name.is("replication");
        List<Name> databases = known(rule.databases().stream().filter(isDatabase).toList(), admits);
        for (List<Name> someDatabases : divided(databases)) {
            for (List<Name> someUsers : divided(known(rule.users(), admits))) {
                write(rule, someDatabases, someUsers, admits);
            }
        }
    }

    private static Optional<String> obstacle(HbaRule rule, boolean admits) {
        if (!admits && !rule.rejects()) {
            return Optional.of(
                    rule.needsCertificate()
                            ? "Pgpool-II cannot pass a client certificate on to PostgreSQL"
                            : "Pgpool-II cannot pass the method "
                                    + rule.method()
                                    + " on to PostgreSQL");
        }
        return Stream.concat(rule.databases().stream(), rule.users().stream())
                .filter(RuleConversion::isUnknown)
                .findFirst()
                .map(name ->
                        "pool_hba.conf does not support "
                                + (name.isPattern()
                                        ? "regular expressions"
                                        : HbaRule.shown(name.text())));
    }

    private static boolean isUnknown(Name name) {
        return name.isGroup() || name.isSameRole() || name.isPattern();
    }

    /// Without the names that Pgpool-II does not know, a rule that admits clients must apply to fewer of them, and a rule that
    /// rejects clients must apply to more.
    private static List<Name> known(List<Name> names, boolean admits) {
        List<Name> known = names.stream().filter(name -> !isUnknown(name)).toList();
        return admits || known.equals(names) ? known : List.of(Name.ALL);
    }

    private static List<List<Name>> divided(List<Name> names) {
        return names.stream().gather(Gatherers.windowFixed(NAMES_PER_LINE)).toList();
    }

    private void write(HbaRule rule, List<Name> databases, List<Name> users, boolean admits) {
        // Without TLS in PostgreSQL, "hostnossl" has applied to every client.
        boolean isForAll =
                rule.type().equals("hostnogssenc")
                        || (rule.type().equals("hostnossl") && !server.hasTls());
        String type = isForAll ? "host" : rule.type();
        String address = rule.address().text();
        if (!admits) {
            lines.add(
                    HbaRule.line(type, databases, users, address, "reject")
                            + (rule.comment().endsWith(PoolRules.NO_SUPERUSERS)
                                    ? PoolRules.SUPERUSER_COMMENT
                                    : ""));
        } else if (rule.isLocal() || rule.address().isLoopback() || type.equals("hostssl")) {
            lines.add(HbaRule.line(type, databases, users, address, "password"));
        } else {
            if (type.equals("host")) {
                lines.add(HbaRule.line("hostssl", databases, users, address, "password"));
            }
            lines.add(HbaRule.line(type, databases, users, address, "scram-sha-256"));
        }
    }
}
