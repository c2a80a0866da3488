package org.pgwatchdog.replication;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.replication.ServerProfile.Source;
import org.pgwatchdog.replication.rules.HostFinding;
import org.pgwatchdog.replication.rules.HostFinding.Result;
import org.pgwatchdog.replication.rules.HostFinding.Step;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.rules.Trouble.Code;

/// The part of a [PrimaryComparison] that applications would notice if the standby of this host were promoted. Blocks.
///
/// @param local the standby, as pgwatchdog's own session sees it
/// @param owner the standby, as the owner of its files sees it; each query starts a process
record SuccessorComparison(
        ReplicationPlan plan,
        int backend,
        Source local,
        Source owner,
        ServerReadiness.Clients clients) {
    /// After this time, no further database of the primary is read.
    private static final Duration DATABASES_MAX = Duration.ofSeconds(3);

    /// The parameters that change the results of queries, or the archive. Others may be tuned for each host.
    private static final Pattern NOTICEABLE =
            Pattern.compile(
                    "(?i)default_(transaction_(isolation|deferrable)|tablespace|text_search_config)|intervalstyle"
                            + "|idle_.*session_timeout|standard_conforming_strings|bytea_output|row_security"
                            + "|lc_(monetary|numeric|time)|ssl|archive_(mode|command|library)|session_(preload_libraries|replication_role)");

    private static final String USERS =
            """
            SELECT rolname, (SELECT string_agg(g.rolname, ',') FROM pg_roles g WHERE pg_has_role(r.oid, g.oid, 'MEMBER'))
            FROM pg_roles r WHERE rolcanlogin AND NOT rolsuper AND NOT rolreplication AND rolname NOT LIKE 'pgwatchdog%'
            ORDER BY 1 LIMIT 1000\
            """;

    private static final String EXTENSIONS = "SELECT name, 1 FROM pg_available_extensions";

    private static final List<AccessRule> EVERYBODY =
            List.of(new AccessRule("host", "all", "all", "all", "md5"));

    List<HostFinding> with(ReplicationPlan.Member primary, Path data) throws IOException {
        try (Sql session = PrimaryComparison.session(plan, primary, ReplicationPlan.DATABASE)) {
            Source remote = PrimaryComparison.source(session);
            ServerProfile theirs = ServerProfile.read(remote);
            ServerProfile ours = ServerProfile.read(owner);
            HostRequirements needs = new HostRequirements(remote);
            List<HostFinding> found = new ArrayList<>(access(theirs, ours, needs.databases()));
            Optional<Difference> unread =
                    PrimaryComparison.readDatabases(
                            plan, primary, needs, new TimeLimit(DATABASES_MAX));
            if (unread.isPresent() && !local.ask(EXTENSIONS).containsAll(remote.ask(EXTENSIONS))) {
                found.add(
                        finding(
                                Result.UNCHECKED,
                                Code.NOT_CHECKED,
                                Difference.notCompared(
                                        unread.get().text(),
                                        "install the same extensions as on the primary's host")));
            }
            SettingComparison settings = new SettingComparison(theirs, ours, Map.of());
            List<Difference> extensions = needs.missingExtensions(local, theirs.version());
            List<Difference> missing = new ArrayList<>(needs.missingSoftware(owner, settings));
            missing.addAll(needs.unusableDirectories(data, theirs.version()));
            for (Difference one : missing) {
                boolean fails =
                        one.severity() == Difference.Severity.ERROR || extensions.contains(one);
                found.add(finding(fails ? Result.FAILS : Result.WARNS, Code.HOST_DIFFERS, one));
            }
            new SettingComparison(noticeable(theirs), ours, Map.of())
                    .differences()
                    .forEach(one -> found.add(finding(Result.WARNS, Code.SETTINGS_DIFFER, one)));
            return found;
        }
    }

    private static ServerProfile noticeable(ServerProfile all) {
        Map<String, ServerProfile.Setting> some = new TreeMap<>(all.settings());
        some.keySet().removeIf(NOTICEABLE.asMatchPredicate().negate());
        return new ServerProfile(all.version(), all.systemId(), some, all.accessRules());
    }

    /// The primary's rules are not needed if this server accepts everybody.
    private List<HostFinding> access(
            ServerProfile theirs, ServerProfile ours, List<String> databases) throws IOException {
        Lockouts.Rules reference = rules(theirs, EVERYBODY);
        Lockouts.Rules own = rules(ours, List.of());
        if (reference.equals(own)) {
            return List.of();
        }
        Optional<Lockouts.Attempt> refused = Lockouts.find(reference, own, logins(databases));
        Stream<Difference> differences =
                new AccessRuleComparison(plan.user(), PrimaryComparison.addresses(plan))
                        .between(theirs, ours).stream().limit(1);
        if (theirs.accessRules().isEmpty() || ours.accessRules().isEmpty()) {
            return differences
                    .filter(_ -> refused.isPresent())
                    .map(one -> finding(Result.UNCHECKED, Code.NOT_CHECKED, one))
                    .toList();
        }
        if (refused.isEmpty()) {
            return differences.map(one -> finding(Result.WARNS, Code.HOST_DIFFERS, one)).toList();
        }
        return List.of(
                HostFinding.fails(
                        Step.ADMIT,
                        backend,
                        Code.LOGIN_REFUSED,
                        "pg_hba.conf of backend %d refuses %s, whom the primary accepts"
                                .formatted(backend, refused.get().describe()),
                        "correct "
                                + ours.value("hba_file")
                                + " on its host, and reload PostgreSQL"));
    }

    private Lockouts.Rules rules(ServerProfile server, List<AccessRule> ifUnreadable) {
        return new Lockouts.Rules(
                server.accessRules().orElse(ifUnreadable),
                clients.tls() && server.value("ssl").equals("on"));
    }

    private Stream<Lockouts.Attempt> logins(List<String> all) throws IOException {
        List<String> created =
                all.stream().filter(name -> !name.matches("postgres|template1")).toList();
        List<String> databases = created.isEmpty() ? List.of(ReplicationPlan.DATABASE) : created;
        return local.rows(2, USERS).stream()
                .filter(row -> !clients.checkRoles().contains(row.getFirst()))
                .flatMap(row ->
                        Lockouts.attempts(
                                row.getFirst(),
                                List.of(row.getLast().split(",", -1)),
                                databases,
                                clients.addresses()));
    }

    private HostFinding finding(Result result, Code code, Difference difference) {
        String host = "the host of backend " + backend;
        return new HostFinding(
                Step.PROMOTE,
                result,
                backend,
                new Trouble(
                        code,
                        difference.text().replace("this host", host),
                        difference.remedy().replace("this host", "that host")));
    }
}
