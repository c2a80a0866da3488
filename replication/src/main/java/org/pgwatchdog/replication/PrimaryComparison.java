package org.pgwatchdog.replication;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.replication.ReplicationPlan.Member;
import org.pgwatchdog.replication.advice.HostWording;
import org.pgwatchdog.replication.fitness.FindingKind;
import org.pgwatchdog.replication.hba.OwnHostAlias;
import org.pgwatchdog.replication.inspection.HostComparison;
import org.pgwatchdog.replication.login.LoginProblem;
import org.pgwatchdog.replication.parameters.HostRequirements;
import org.pgwatchdog.replication.parameters.ServerProfile;
import org.pgwatchdog.replication.parameters.ServerProfile.Source;
import org.pgwatchdog.replication.rules.HostFinding;
import org.pgwatchdog.replication.sql.Sql;
import org.pgwatchdog.session.LoginTarget;
import org.pgwatchdog.session.SessionException;

/// How this host differs from the primary in ways that matter to a standby.
///
/// The primary is read over the network as `replication_user`, and the server of this host as the owner of its files. Nothing
/// is changed on either server.
///
/// @param primary the backend with which this host was compared
/// @param differences the errors first
public record PrimaryComparison(Member primary, List<Difference> differences) {
    /// The databases that a message names.
    private static final int NAMES_MAX = 5;

    /// The answer of a backend to the question whether it is the primary.
    ///
    /// @param obstacle why it cannot be used as the primary; empty if it can
    private record Probe(Member member, String obstacle, boolean timedOut) {}

    public PrimaryComparison {
        differences =
                differences.stream().sorted(Comparator.comparing(Difference::severity)).toList();
    }

    /// Finds the primary among the other backends, and compares this host with it. Blocks. The process must have the privileges
    /// of PostgreSQL's user, because it tests what that user can access.
    ///
    /// @param planned the values that are about to be written to this host's postgresql.conf, by parameter
    /// @param limit after this time, no further login is attempted
    /// @throws IOException if no other backend answers as a primary, or if a query fails
    public static PrimaryComparison of(
            ReplicationPlan plan,
            int backend,
            LocalServer server,
            Map<String, String> planned,
            Duration limit)
            throws IOException {
        return of(plan, backend, server, planned, List.of(), limit);
    }

    /// The same for a host whose pg_hba.conf is also about to change.
    ///
    /// @param plannedRules the lines that will follow the present rules
    public static PrimaryComparison of(
            ReplicationPlan plan,
            int backend,
            LocalServer server,
            Map<String, String> planned,
            List<String> plannedRules,
            Duration limit)
            throws IOException {
        HostComparison found = inspect(plan, backend, server, planned, plannedRules, limit);
        return new PrimaryComparison(
                found.primary(), found.findings().stream().map(Difference::of).toList());
    }

    /// The same as findings, for `setup` and `doctor`. Only for the modules of pgwatchdog.
    @SuppressWarnings("exports")
    public static HostComparison inspect(
            ReplicationPlan plan,
            int backend,
            LocalServer server,
            Map<String, String> planned,
            List<String> plannedRules,
            Duration limit)
            throws IOException {
        TimeLimit time = new TimeLimit(limit);
        Member primary = findPrimary(plan, backend, new TimeLimit(limit.dividedBy(3)));
        ServerProfile theirs;
        Optional<ConfigurationCopy> files;
        HostRequirements requirements;
        try (Sql sql = session(plan, primary, ReplicationPlan.DATABASE)) {
            theirs = ServerProfile.read(source(sql));
            files = ConfigurationCopy.stored(source(sql));
            requirements = new HostRequirements(source(sql), HostWording.LOCAL);
        }
        List<HostFinding> found =
                new ArrayList<>(
                        requirements.unusableDirectories(server.data().path(), theirs.version()));
        if (!server.runs()) {
            found.add(
                    FindingKind.INCONCLUSIVE.onHost(
                            "only the tablespaces were compared, because PostgreSQL does not run on this host",
                            "run pgwatchdog doctor when it runs"));
            return new HostComparison(primary, found);
        }
        Source local = query -> Sql.askAsOwner(server, query);
        ServerProfile ours = ServerProfile.readInBatch(local);
        if (ours.version() != theirs.version()) {
            found.add(otherVersion(theirs.version(), ours.version()));
            return new HostComparison(primary, found);
        }
        readDatabases(plan, primary, requirements, time).ifPresent(found::add);
        var pair =
                ConfigurationPair.of(
                        theirs, ours, files, ConfigurationCopy.ofFiles(local), HostWording.LOCAL);
        found.addAll(requirements.missingSoftware(local, pair.settings(planned)));
        found.addAll(pair.settingDifferences(planned));
        found.addAll(pair.ruleDifferences(plan, plannedRules));
        pair.gap().ifPresent(found::add);
        return new HostComparison(primary, found);
    }

    /// The same comparison for a host that is about to get the primary's pg_hba.conf and pg_ident.conf. pgwatchdog itself uses
    /// [HostComparison#withoutRules], which does not depend on the texts.
    public PrimaryComparison withoutRules() {
        return new PrimaryComparison(
                primary,
                differences.stream()
                        .filter(one ->
                                !one.text().startsWith(ConfigurationCopy.HBA)
                                        && !one.text().startsWith(ConfigurationCopy.IDENT))
                        .toList());
    }

    /// Whether the base backup or the standby would fail.
    public boolean hasErrors() {
        return differences.stream().anyMatch(one -> one.severity() == Difference.Severity.ERROR);
    }

    private static HostFinding otherVersion(int primary, int local) {
        return FindingKind.STANDBY_WOULD_FAIL.onHost(
                "this host runs PostgreSQL %d and the primary runs PostgreSQL %d, but a standby needs the same major version"
                        .formatted(local, primary),
                "install PostgreSQL %d on this host, and run an empty server of that version in place of the current one"
                        .formatted(primary));
    }

    /// A new server that waits for its base backup is not in recovery either, but it lacks the role. The first login of a
    /// process can miss its time limit on a busy host, so it is repeated.
    static Member findPrimary(ReplicationPlan plan, int backend, TimeLimit time)
            throws IOException {
        List<Member> others =
                plan.members().stream().filter(one -> one.backend() != backend).toList();
        if (others.isEmpty()) {
            throw new IOException("there is no other backend");
        }
        while (true) {
            List<Probe> probes =
                    Task.each("find-primary", others, others.size(), one -> probe(plan, one));
            Optional<Probe> primary =
                    probes.stream().filter(one -> one.obstacle().isEmpty()).findFirst();
            if (primary.isPresent()) {
                return primary.get().member();
            }
            boolean timedOut = probes.stream().anyMatch(Probe::timedOut);
            if (time.spent() || !timedOut) {
                throw new IOException(
                        probes.stream()
                                .map(one -> one.member().host() + ": " + one.obstacle())
                                .collect(
                                        Collectors.joining(
                                                "; ",
                                                "no other backend answers as a primary (",
                                                ")")),
                        timedOut ? new TimeoutException() : null);
            }
        }
    }

    private static Probe probe(ReplicationPlan plan, Member member) {
        try (Sql sql = session(plan, member, ReplicationPlan.DATABASE)) {
            boolean isStandby = sql.ask("SELECT pg_is_in_recovery()::int").contains(List.of("1"));
            return new Probe(member, isStandby ? "it is a standby" : "", false);
        } catch (SessionException e) {
            return new Probe(member, String.valueOf(e.getMessage()), e.isTimeout());
        }
    }

    /// Extensions and collations belong to a database, so each database needs a login.
    ///
    /// @return a note if some databases were not read
    static Optional<HostFinding> readDatabases(
            ReplicationPlan plan, Member primary, HostRequirements requirements, TimeLimit time) {
        List<String> unread = new ArrayList<>();
        String reason = "";
        boolean late = false;
        for (String database : requirements.databases()) {
            try (Sql sql = session(plan, primary, database)) {
                if (time.spent()) {
                    throw new InterruptedIOException();
                }
                requirements.addDatabase(database, source(sql));
            } catch (IOException e) {
                unread.add(database);
                if (reason.isEmpty()) {
                    late = LoginProblem.isTimeout(e);
                    reason = "(" + (late ? "the time limit was reached" : e.getMessage()) + ")";
                }
            }
        }
        if (unread.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                (late ? FindingKind.TIMED_OUT : FindingKind.INCONCLUSIVE)
                        .onHost(
                                "the extensions and collations of these databases were not compared: %s%s %s"
                                        .formatted(
                                                unread.stream()
                                                        .limit(NAMES_MAX)
                                                        .collect(Collectors.joining(", ")),
                                                unread.size() > NAMES_MAX
                                                        ? " and "
                                                                + (unread.size() - NAMES_MAX)
                                                                + " more"
                                                        : "",
                                                reason),
                                "list their extensions with \\dx in psql, and make sure that this host has them"));
    }

    static Set<InetAddress> addresses(ReplicationPlan plan) {
        Set<InetAddress> addresses = new HashSet<>();
        for (Member member : plan.members()) {
            for (InetAddress address : MemberAddresses.of(member.host())) {
                addresses.addAll(OwnHostAlias.expand(address));
            }
        }
        return addresses;
    }

    static Sql session(ReplicationPlan plan, Member member, String database) {
        LoginTarget login =
                new LoginTarget(
                        member.host(),
                        member.port(),
                        database,
                        plan.user(),
                        plan.password(),
                        "pgwatchdog_compare");
        return new Sql(() -> List.of(login), true);
    }

    static Source source(Sql sql) {
        return query -> {
            try {
                return sql.ask(query);
            } catch (SessionException e) {
                throw new IOException(e.getMessage(), e);
            }
        };
    }
}
