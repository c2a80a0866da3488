package org.pgwatchdog.replication;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.pgwatchdog.command.shell.ShellWord;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.replication.advice.HostWording;
import org.pgwatchdog.replication.fitness.FindingKind;
import org.pgwatchdog.replication.hba.HbaFile;
import org.pgwatchdog.replication.hba.HbaRule;
import org.pgwatchdog.replication.hba.Login;
import org.pgwatchdog.replication.hba.OwnHostAlias;
import org.pgwatchdog.replication.parameters.AccessRuleComparison;
import org.pgwatchdog.replication.parameters.Confidential;
import org.pgwatchdog.replication.parameters.HarmfulValues;
import org.pgwatchdog.replication.parameters.HostRequirements;
import org.pgwatchdog.replication.parameters.ServerProfile;
import org.pgwatchdog.replication.parameters.ServerProfile.Source;
import org.pgwatchdog.replication.rules.HostFinding;
import org.pgwatchdog.replication.sql.Sql;
import org.pgwatchdog.replication.sql.StatusQueries;
import org.pgwatchdog.replication.step.StepFailure;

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

    private static final String USERS =
            """
            SELECT rolname, (SELECT string_agg(g.rolname, chr(10)) FROM pg_roles g WHERE pg_has_role(r.oid, g.oid, 'MEMBER'))
            FROM pg_roles r WHERE rolcanlogin AND NOT rolsuper AND NOT rolreplication AND rolname NOT LIKE 'pgwatchdog%'
            ORDER BY 1 LIMIT 1000\
            """;

    private static final String EXTENSIONS = "SELECT name, 1 FROM pg_available_extensions";

    private static final List<HbaRule> EVERYBODY =
            List.of(HbaFile.rule("host all all all md5").orElseThrow());

    List<HostFinding> with(ReplicationPlan.Member primary, Path data)
            throws IOException, StepFailure {
        try (Sql session = PrimaryComparison.session(plan, primary, ReplicationPlan.DATABASE)) {
            Source remote = PrimaryComparison.source(session);
            ServerProfile theirs = ServerProfile.read(remote);
            ServerProfile ours = ServerProfile.read(owner);
            HostWording host = HostWording.ofBackend(backend);
            HostRequirements needs = new HostRequirements(remote, host);
            var pair =
                    ConfigurationPair.of(
                            theirs,
                            ours,
                            ConfigurationCopy.stored(remote),
                            ConfigurationCopy.ofFiles(owner),
                            host);
            List<HostFinding> found = new ArrayList<>(access(pair, needs.databases()));
            Optional<HostFinding> unread =
                    PrimaryComparison.readDatabases(
                            plan, primary, needs, new TimeLimit(DATABASES_MAX));
            if (unread.isPresent() && !local.ask(EXTENSIONS).containsAll(remote.ask(EXTENSIONS))) {
                found.add(
                        unread.get()
                                .withText(
                                        unread.get().trouble().cause(),
                                        "install the same extensions as on the primary's host"));
            }
            found.addAll(needs.missingSoftware(owner, pair.settings(Map.of())));
            found.addAll(needs.unusableDirectories(data, theirs.version()));
            new TablespaceFiles(plan, plan.member(backend), data, remote)
                    .check(needs.databases())
                    .ifPresent(found::add);
            // Each report of a server has the parameters on which replication depends, so the
            // forecast compares those itself.
            pair.settingDifferences(Map.of()).stream()
                    .filter(one ->
                            StatusQueries.SETTINGS.stream()
                                    .noneMatch(name -> name.equals(one.subject())))
                    .forEach(one -> found.add(withCommand(one, pair)));
            return found.stream().map(one -> one.onBackend(backend)).toList();
        }
    }

    /// Replaces the advice for one host by the command that changes all servers, where that command applies.
    private static HostFinding withCommand(HostFinding difference, ConfigurationPair pair) {
        String name = difference.subject();
        ServerProfile.Setting wanted = name == null ? null : pair.primary().settings().get(name);
        if (name == null
                || wanted == null
                || Confidential.isHiddenByAllReleases(name)
                || Confidential.isSecret(name, wanted.value())
                || HarmfulValues.objectionToParameter(name).isPresent()) {
            return difference;
        }
        return difference.withText(
                difference.trouble().cause(),
                "to use the primary's value everywhere, run: pgwatchdog database set %s %s"
                        .formatted(name, ShellWord.quoted(wanted.text())));
    }

    /// The primary's rules are not needed if this server accepts everybody.
    private List<HostFinding> access(ConfigurationPair pair, List<String> databases)
            throws IOException {
        ServerProfile theirs = pair.primary();
        ServerProfile ours = pair.local();
        Lockouts.Rules reference = rules(theirs, EVERYBODY);
        Lockouts.Rules own = rules(ours, List.of());
        Optional<String> refused =
                reference.equals(own)
                        ? Optional.empty()
                        : Lockouts.find(reference, own, logins(databases));
        if (refused.isEmpty()) {
            return pair.ruleDifferences(plan, List.of()).stream()
                    .filter(one -> one.kind() != FindingKind.INCONCLUSIVE)
                    .toList();
        }
        if (theirs.accessRules().isEmpty() || ours.accessRules().isEmpty()) {
            return new AccessRuleComparison(
                            plan.user(), PrimaryComparison.addresses(plan), pair.host())
                    .between(theirs, ours);
        }
        return List.of(
                FindingKind.SERVER_REFUSES_CLIENTS.onBackend(
                        backend,
                        "pg_hba.conf of backend %d refuses %s, whom the primary accepts"
                                .formatted(backend, refused.get()),
                        "correct "
                                + ours.value("hba_file")
                                + " on its host, and reload PostgreSQL"));
    }

    private Lockouts.Rules rules(ServerProfile server, List<HbaRule> ifUnreadable) {
        return new Lockouts.Rules(
                server.accessRules().orElse(ifUnreadable),
                clients.tls() && server.value("ssl").equals("on"));
    }

    private Stream<Login> logins(List<String> all) throws IOException {
        List<String> created =
                all.stream().filter(name -> !name.matches("postgres|template1")).toList();
        List<String> databases = created.isEmpty() ? List.of(ReplicationPlan.DATABASE) : created;
        return local.rows(2, USERS).stream()
                .filter(row -> !clients.checkRoles().contains(row.getFirst()))
                .flatMap(row ->
                        Lockouts.logins(
                                row.getFirst(),
                                List.of(row.getLast().split("\n", -1)),
                                databases,
                                clients.addresses().stream().map(OwnHostAlias::sourceOf).toList()));
    }
}
