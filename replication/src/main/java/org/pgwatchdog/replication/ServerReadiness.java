package org.pgwatchdog.replication;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.database.timeline.KnownVersions;
import org.pgwatchdog.replication.fitness.FindingKind;
import org.pgwatchdog.replication.fitness.ReportFindings;
import org.pgwatchdog.replication.hba.HbaView;
import org.pgwatchdog.replication.inspection.PrerequisiteFindings;
import org.pgwatchdog.replication.login.LoginProblem;
import org.pgwatchdog.replication.login.ReplicationLogin;
import org.pgwatchdog.replication.parameters.ServerProfile.Source;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.HostFinding;
import org.pgwatchdog.replication.rules.HostFinding.Result;
import org.pgwatchdog.replication.rules.HostFinding.Step;
import org.pgwatchdog.replication.rules.Slots;
import org.pgwatchdog.replication.sql.Sql;
import org.pgwatchdog.replication.step.StepFailure;
import org.pgwatchdog.session.SessionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks whether a PostgreSQL server of this host could become the primary, and whether it could follow each of the others.
/// Changes nothing. Blocks, with a limit. [#check] must not be called by two threads at once.
public final class ServerReadiness {
    private static final Logger LOG = LoggerFactory.getLogger(ServerReadiness.class);

    /// The comparison logs in to every database of the primary, so its result is used for this long unless something changes.
    private static final Duration COMPARISON_AGE = Duration.ofMinutes(10);

    /// With less free space, a volume counts as full.
    private static final long FREE_MIN = 1 << 20;

    /// The files are read, because a session can have its own value, and a promotion is preceded by a reload.
    private static final String FILES =
            """
            SELECT coalesce((SELECT CASE WHEN setting ~* '^(on|t|y|1)' THEN sourcefile || ':' || sourceline END FROM pg_file_settings
                WHERE lower(name) = 'default_transaction_read_only' AND error IS NULL ORDER BY seqno DESC LIMIT 1), '-'),
              coalesce((SELECT place FROM %s), '-')\
            """
                    .formatted(HbaView.FIRST_ERROR);

    private final Roster roster;
    private final ManagedServer database;
    private final LocalServer server;
    private final Source session;
    private final int backend;
    private final AtomicLong lastReload = new AtomicLong();
    private volatile long storedReload;
    private volatile boolean superuser;
    private List<HostFinding> differences = List.of();
    private TimeLimit compared = new TimeLimit(Duration.ZERO);

    /// How Pgpool-II connects to the servers.
    ///
    /// @param checkRoles `sr_check_user` and `health_check_user`
    /// @param addresses those of the nodes that would remain after the loss of the primary's host
    /// @param tls whether it uses TLS if the server offers it
    /// @param verifies whether it verifies the server's certificate
    public record Clients(
            List<String> checkRoles, List<InetAddress> addresses, boolean tls, boolean verifies) {}

    ServerReadiness(Roster roster, ManagedServer database) {
        this.roster = roster;
        this.database = database;
        this.server = database.installed().orElseThrow();
        this.session = PrimaryComparison.source(database.sql());
        this.backend = database.member().backend();
    }

    public int backend() {
        return backend;
    }

    /// The value of `listen_addresses` that is in effect; empty if the server does not answer, which [#check] reports.
    public Optional<String> listenAddresses() {
        try {
            return Optional.of(
                    session.row(2, "SELECT current_setting('listen_addresses'), 1").getFirst());
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /// What the node knows about the server without a check. Returns at once.
    public List<HostFinding> observed() {
        return database.isRebuiltWhileRunning()
                ? List.of(
                        FindingKind.BEING_REBUILT.onBackend(
                                backend,
                                "backend "
                                        + backend
                                        + " cannot take part in a failover while it is being rebuilt",
                                "wait until the rebuild has finished"))
                : ReportFindings.ofStandby(database.lastReport());
    }

    /// A text that changes when the checks of any host may have a different result. It costs one query in an open session.
    public String fingerprint(List<String> checkRoles) {
        try {
            List<String> state = state(checkRoles);
            long renewed = state.get(2).isEmpty() ? 0 : certificate(state).toFile().lastModified();
            // A new session has the time of the postmaster, which reloads before its children.
            long reloaded = lastReload.accumulateAndGet(Long.parseLong(state.getLast()), Math::max);
            storeConfiguration(reloaded);
            return List.of(
                            state.subList(2, state.size() - 1),
                            reloaded,
                            capacity(state),
                            volumes(),
                            renewed)
                    .toString();
        } catch (IOException _) {
            return "no answer";
        }
    }

    /// Renews the [ConfigurationCopy] after a reload, before the other hosts learn from the fingerprint that they must compare again.
    private void storeConfiguration(long reloaded) {
        try {
            if (storedReload != reloaded) {
                ConfigurationCopy.ofFiles(owner()).storeIn(server);
                storedReload = reloaded;
            }
        } catch (IOException e) {
            LOG.debug("could not store the configuration of backend {}", backend, e);
        }
    }

    /// Runs the checks.
    ///
    /// @param changed false if the fingerprints of all hosts are the same as at the previous call
    public List<HostFinding> check(ClusterView view, Clients clients, boolean changed) {
        List<Integer> successors =
                view.attached().stream()
                        .filter(id -> id != backend && id != view.primary())
                        .sorted()
                        .toList();
        List<HostFinding> found = new ArrayList<>();
        Task.each("readiness-login", successors, successors.size(), this::follow)
                .forEach(one -> one.ifPresent(found::add));
        try {
            found.addAll(volumes());
            KnownVersions.warning(backend, server.data().version())
                    .ifPresent(
                            text -> found.add(PrerequisiteFindings.unknownVersion(backend, text)));
            List<String> state = state(clients.checkRoles());
            certificateExpiry(state, clients).ifPresent(found::add);
            if (backend == view.primary()) {
                differences = List.of();
                standbyAhead(state).ifPresent(found::add);
                found.addAll(roleExpiry(clients.checkRoles()));
            } else {
                found.addAll(capacity(state));
                found.addAll(files(roster.plan().member(view.primary())));
                compare(roster.plan().member(view.primary()), clients, changed);
            }
        } catch (IOException | StepFailure e) {
            found.add(
                    HostFinding.unchecked(
                            Step.PROMOTE,
                            backend,
                            "backend "
                                    + backend
                                    + " could not be checked or compared with the primary: "
                                    + e.getMessage()));
        }
        // If the primary has just failed, the choice of its successor needs the last comparison.
        found.addAll(differences);
        return found;
    }

    private void compare(ReplicationPlan.Member primary, Clients clients, boolean changed)
            throws IOException, StepFailure {
        if (changed
                || compared.spent()
                || differences.stream().anyMatch(one -> one.result() != Result.WARNS)) {
            compared = new TimeLimit(Duration.ZERO);
            differences =
                    new SuccessorComparison(roster.plan(), backend, session, owner(), clients)
                            .with(primary, server.data().path());
            compared = new TimeLimit(COMPARISON_AGE);
        }
    }

    /// Uses `psql` only if the open session lacks the privileges, or for a script, of which it would return the first result.
    private Source owner() {
        return query ->
                superuser && !query.contains(";")
                        ? session.ask(query)
                        : Sql.askAsOwner(server, query);
    }

    private List<String> state(List<String> checkRoles) throws IOException {
        boolean privileged = superuser;

        List<String> state;
        try {
            state = session.row(11, stateQuery(checkRoles, privileged));
        } catch (IOException e) {
            superuser = false;
            throw e;
        }
        superuser = state.get(3).equals("on");
        return superuser && !privileged ? state(checkRoles) : state;
    }

    /// A changed row has a new `xmin`. Only a superuser can read that of a role, which also shows a change of the password.
    private String stateQuery(List<String> checkRoles, boolean privileged) {
        return """
        SELECT current_setting('max_wal_senders')::int - (SELECT count(*) FROM pg_stat_activity
            WHERE backend_type = 'walsender' AND application_name NOT IN ('', %s)),
          current_setting('max_replication_slots')::int - (SELECT count(*) FROM pg_replication_slots
            WHERE slot_name NOT IN (%s) AND slot_name !~ '^pg_repack_'),
          CASE WHEN current_setting('ssl')::bool THEN current_setting('ssl_cert_file') END,
          current_setting('is_superuser'),
          CASE WHEN NOT pg_is_in_recovery() THEN (SELECT min(application_name) FROM pg_stat_replication
            WHERE application_name IN (%1$s) AND flush_lsn > pg_current_wal_flush_lsn()) END,
          pg_postmaster_start_time(), pg_is_in_recovery(),
          (SELECT count(*) FROM pg_stat_activity WHERE backend_type = 'client backend')
            >= current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int,
          (SELECT string_agg(concat(%s, rolvaliduntil < now()), ',' ORDER BY oid) FROM %s r WHERE rolname IN (%s)),
          (SELECT sum(xmin::text::bigint) FROM (SELECT xmin FROM pg_database UNION ALL SELECT xmin FROM pg_db_role_setting
            UNION ALL SELECT xmin FROM pg_tablespace UNION ALL SELECT xmin FROM pg_auth_members
            UNION ALL SELECT xmin FROM pg_proc WHERE proname = 'pg_is_in_recovery') catalogs),
          (extract(epoch FROM pg_conf_load_time()) * 1000)::bigint\
        """
                .formatted(
                        literals(
                                Stream.concat(
                                        Stream.of(ReplicationLogin.APPLICATION_NAME),
                                        roster.plan().names().values().stream())),
                        literals(roster.plan().backends().stream().map(Slots::of)),
                        privileged ? "xmin" : "r",
                        privileged ? "pg_authid" : "pg_roles",
                        roles(checkRoles));
    }

    private String roles(List<String> checkRoles) {
        return literals(Stream.concat(Stream.of(roster.plan().user()), checkRoles.stream()));
    }

    private static String literals(Stream<String> texts) {
        return texts.map(Sql::literal).collect(Collectors.joining(", "));
    }

    private Optional<HostFinding> follow(int successor) {
        try {
            return new ReplicationLogin(
                            server,
                            database.upstream(successor, ""),
                            roster.plan()
                                    .login(
                                            roster.plan().member(successor),
                                            ReplicationLogin.APPLICATION_NAME))
                    .attempt()
                    .map(failure -> failure.finding(backend, successor, roster.plan().user()));
        } catch (StepFailure e) {
            return Optional.of(
                    new ReplicationLogin.Failure(
                                    LoginProblem.LOCAL_FILE, String.valueOf(e.getMessage()))
                            .finding(backend, successor, roster.plan().user()));
        }
    }

    /// A standby that is ahead of its primary appears to stream, but does not replay the new commits.
    private Optional<HostFinding> standbyAhead(List<String> state) {
        return Optional.of(roster.plan().backendNamed(state.get(4)))
                .filter(id -> id >= 0)
                .map(id ->
                        FindingKind.STANDBY_AHEAD.onBackend(
                                id,
                                "backend "
                                        + id
                                        + " has more WAL than the primary, so it does not get new commits",
                                "if the primary was restored on purpose, run: pgwatchdog database copy "
                                        + id));
    }

    private List<HostFinding> capacity(List<String> state) {
        List<String> parameters = List.of("max_wal_senders", "max_replication_slots");
        int needed = roster.plan().members().size() - 1;
        return IntStream.range(0, parameters.size())
                .filter(column -> Integer.parseInt(state.get(column)) < needed)
                .mapToObj(column ->
                        FindingKind.SERVER_CANNOT_SERVE.onBackend(
                                backend,
                                "%s of backend %d leaves room for %s of its %d future standbys"
                                        .formatted(
                                                parameters.get(column),
                                                backend,
                                                state.get(column),
                                                needed),
                                "remove other users of replication from it, or raise the parameter on all hosts"))
                .toList();
    }

    private List<HostFinding> volumes() throws IOException {
        Path data = server.data().path();
        List<Path> directories = new ArrayList<>(List.of(data, data.resolve("pg_wal")));
        try (Stream<Path> links = Files.list(data.resolve("pg_tblspc"))) {
            links.sorted().forEach(directories::add);
        }
        for (Path directory : directories) {
            String subject = "the directory " + directory + " of backend " + backend;
            if (!Files.isWritable(directory)) {
                return List.of(
                        FindingKind.DISK_BROKEN.onBackend(
                                backend,
                                subject + " is not writable",
                                "check its volume and its owner"));
            }
            if (directory.toFile().getUsableSpace() < FREE_MIN) {
                return List.of(
                        (directory.equals(data) ? FindingKind.DISK_FULL : FindingKind.VOLUME_FULL)
                                .onBackend(
                                        backend,
                                        subject + " is on a full disk",
                                        "free some disk space, but do not remove files from pg_wal"));
            }
        }
        return ServerFileFindings.of(backend, server.data());
    }

    /// If the primary has the same default, applications already override it.
    private boolean isReadOnlyByDefault(ReplicationPlan.Member primary) {
        try (Sql remote =
                PrimaryComparison.session(roster.plan(), primary, ReplicationPlan.DATABASE)) {
            return remote.ask(
                            "SELECT reset_val FROM pg_settings WHERE name = 'default_transaction_read_only'")
                    .contains(List.of("on"));
        } catch (SessionException _) {
            return false; // The comparison reports the failed login.
        }
    }

    private List<HostFinding> files(ReplicationPlan.Member primary) throws IOException {
        List<String> row = owner().row(2, FILES);
        List<HostFinding> found = new ArrayList<>();
        if (!row.getFirst().equals("-") && !isReadOnlyByDefault(primary)) {
            found.add(
                    FindingKind.SERVER_CANNOT_SERVE.onBackend(
                            backend,
                            "backend %d would refuse writes, because default_transaction_read_only is on at %s"
                                    .formatted(backend, row.getFirst()),
                            "remove the setting, and reload PostgreSQL"));
        }
        if (!row.getLast().equals("-")) {
            found.add(
                    FindingKind.WOULD_NOT_RESTART.onBackend(
                            backend,
                            "pg_hba.conf of backend %d has an error in %s, so PostgreSQL may not start again"
                                    .formatted(backend, row.getLast()),
                            "see the view pg_hba_file_rules, correct the file, and reload PostgreSQL"));
        }
        return found;
    }

    private Path certificate(List<String> state) {
        return server.data().path().resolve(state.get(2));
    }

    /// Applications never see this certificate, and the replication login shows whether the standbys accept it.
    private Optional<HostFinding> certificateExpiry(List<String> state, Clients clients) {
        if (state.get(2).isEmpty()) {
            return Optional.empty();
        }
        Path file = certificate(state);
        String remedy = "replace " + file + ", and reload PostgreSQL";
        try {
            return Expiry.ofChain(
                            Expiry.certificatesIn(file),
                            Instant.now(),
                            "backend " + backend,
                            remedy)
                    .map(one ->
                            (clients.verifies() && one.result() == Result.FAILS
                                            ? FindingKind.SERVER_CERTIFICATE_INVALID
                                            : FindingKind.CERTIFICATE_EXPIRES)
                                    .onBackend(backend, one.trouble().cause(), remedy));
        } catch (IOException e) {
            return Optional.of(
                    FindingKind.WOULD_NOT_RESTART.onBackend(
                            backend,
                            "backend " + backend + " may not start again: " + e.getMessage(),
                            remedy));
        }
    }

    /// These are only warnings, because `VALID UNTIL` applies to passwords alone. The logins show whether it matters.
    private List<HostFinding> roleExpiry(List<String> checkRoles) throws IOException {
        String query =
                "SELECT quote_ident(rolname), extract(epoch FROM rolvaliduntil)::bigint FROM pg_roles"
                        + " WHERE isfinite(rolvaliduntil) AND rolname IN ("
                        + roles(checkRoles)
                        + ") ORDER BY 1";
        List<HostFinding> found = new ArrayList<>();
        for (List<String> row : session.rows(2, query)) {
            Expiry.describe(Instant.ofEpochSecond(Long.parseLong(row.getLast())), Instant.now())
                    .map(words ->
                            FindingKind.ROLE_EXPIRES.onBackend(
                                    backend,
                                    "the password of the role " + row.getFirst() + " " + words,
                                    "on the primary, run ALTER ROLE "
                                            + row.getFirst()
                                            + " VALID UNTIL with a later date"))
                    .ifPresent(found::add);
        }
        return found;
    }
}
