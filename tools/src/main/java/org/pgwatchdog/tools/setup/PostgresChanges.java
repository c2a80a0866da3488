package org.pgwatchdog.tools.setup;

import java.io.IOException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.command.Account;
import org.pgwatchdog.daemon.failover.DerivedLogins;
import org.pgwatchdog.daemon.failover.ReplicationWiring;
import org.pgwatchdog.daemon.service.PostgresUnit;
import org.pgwatchdog.daemon.wiring.UserFiles;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.replication.ConfigurationCopy;
import org.pgwatchdog.replication.Prerequisites;
import org.pgwatchdog.replication.PrimaryComparison;
import org.pgwatchdog.replication.ReplicationPlan;
import org.pgwatchdog.session.HostNames;

/// What the PostgreSQL of this host lacks for `manage_replication`, as one list, and the changes that `--edit-postgresql` makes.
final class PostgresChanges {
    private static final Duration COMPARISON_MAX = Duration.ofSeconds(20);
    private static final Set<Prerequisites.Place> SETTINGS =
            Set.of(Prerequisites.Place.SETTING, Prerequisites.Place.SETTING_AT_START);

    private final ClientPrerequisites clients;
    private final ReplicationRequest request;
    private final ReplicationPlan plan;
    private final RolePasswords passwords;
    private final Optional<Admission> admission;
    private final SetupReport report = new SetupReport();
    private final List<FileChange> files = new ArrayList<>();
    private final List<SetupPlan.Action> actions = new ArrayList<>();
    private final List<String> restarts = new ArrayList<>();
    private final Set<String> summary = new LinkedHashSet<>();
    private boolean lacking;
    private boolean startsLast;

    PostgresChanges(
            WatchdogSettings settings,
            SetupRequest request,
            Configuration conf,
            RoleLines roles,
            PoolAccess access,
            Optional<Admission> admission)
            throws SetupRefusal, IOException {
        this.admission = admission;
        this.request = request.replication();
        this.plan = ReplicationWiring.planOf(settings, UserFiles.keyFile());
        this.clients =
                new ClientPrerequisites(settings, plan, request, access, conf.ownDirectory());
        this.passwords = new RolePasswords(settings, plan, roles);
        if (!settings.replication().managed()) {
            return;
        }
        passwords.plan(request, conf.poolFile());
        report.addAll(passwords.report());
        files.addAll(passwords.files());
        actions.addAll(passwords.actions());
        lacking = passwords.isLacking();
        Map<Integer, LocalServer> servers =
                request.isForThisHost() ? ReplicationWiring.serversOf(settings) : Map.of();
        if (servers.isEmpty()) {
            report.add(
                    "no PostgreSQL was checked: no backend with a backend_data_directory<N> is on this host");
        }
        if (!servers.isEmpty()) {
            checkNames(settings.storesMembers());
        }
        for (Map.Entry<Integer, LocalServer> server : servers.entrySet()) {
            lookAsOwner(server.getKey(), server.getValue(), withPassword(roles));
        }
    }

    /// pg_hba.conf gets no rules for a host without an address. With stored members, the daemon adds them when the name returns.
    private void checkNames(boolean storesMembers) throws SetupRefusal {
        for (ReplicationPlan.Member member : plan.members()) {
            if (member.host().startsWith("/") || resolves(member.host())) {
                continue;
            }
            String problem =
                    "the host name "
                            + member.host()
                            + " cannot be resolved, so pg_hba.conf gets no rules for that host";
            if (request.editsPostgres() && !storesMembers) {
                throw new SetupRefusal(
                        problem + ". Correct the name, or add it to DNS or /etc/hosts");
            }
            report.warn(
                    problem
                            + ". If it is gone, run on a member: pgwatchdog node remove "
                            + member.host());
        }
    }

    private static boolean resolves(String host) {
        try {
            return !HostNames.resolve(host, COMPARISON_MAX).isEmpty();
        } catch (UnknownHostException _) {
            return false;
        }
    }

    /// The plan with the password of `replication_user`, whose file may not have been written yet.
    private ReplicationPlan withPassword(RoleLines roles) throws IOException {
        String known = roles.password(plan);
        return Optional.of(known)
                .filter(text -> !text.isEmpty())
                .or(() -> roles.logins().map(DerivedLogins::password))
                .map(password ->
                        new ReplicationPlan(
                                plan.members(),
                                plan.user(),
                                DerivedLogins.clear(password),
                                plan.options(),
                                plan.slotLimit(),
                                plan.autoCopy()))
                .orElse(plan);
    }

    /// The server names its configuration files and its programs, so it is examined and changed as its owner, never as root.
    private void lookAsOwner(int backend, LocalServer server, ReplicationPlan login)
            throws SetupRefusal, IOException {
        Optional<Account> owner = Delegates.ofThisHost().forServer(server.data().path());
        int firstFile = files.size();
        int firstAction = actions.size();
        Delegates.as(
                owner,
                () -> {
                    look(backend, server, login);
                    return server;
                });
        files.subList(firstFile, files.size()).replaceAll(change -> change.by(owner));
        actions.subList(firstAction, actions.size()).replaceAll(action -> action.by(owner));
    }

    SetupReport report() {
        return report;
    }

    List<FileChange> files() {
        return files;
    }

    /// The files for PostgreSQL in pgwatchdog's own directory.
    List<FileChange> ownFiles() {
        return request.editsPostgres() ? clients.files() : List.of();
    }

    List<SetupPlan.Action> actions() {
        return actions;
    }

    /// What the [#actions] change, for the [SetupSummary].
    List<String> summary() {
        return List.copyOf(summary);
    }

    /// The units of the servers that need a restart.
    List<String> restarts() {
        return restarts;
    }

    /// See [RolePasswords#needsSecondRun].
    boolean needsSecondRun() {
        return passwords.needsSecondRun();
    }

    /// Whether a server in use becomes the primary of a new cluster, so that the other hosts must be started first.
    boolean startsLast() {
        return startsLast;
    }

    /// Whether something stays undone that `--edit-postgresql` would do.
    boolean isLacking() {
        return lacking;
    }

    private void look(int backend, LocalServer server, ReplicationPlan login) throws SetupRefusal {
        String name = "PostgreSQL in " + server.data().path() + " (backend " + backend + ")";
        try {
            if (server.data().isEmpty()) {
                boolean ordered = request.editsPostgres() && isToBeCopied(backend);
                report.add(
                        name
                                + " is empty"
                                + (ordered
                                        ? ", and will receive a base backup of the primary"
                                        : "; when pgwatchdog is running, run: pgwatchdog database copy "
                                                + backend));
                compare(
                        login,
                        backend,
                        server,
                        List.of(),
                        isToBeCopied(backend),
                        CopiedConfiguration.NONE);
                if (ordered) {
                    orderCopy(server);
                }
                return;
            }
            plan(name, backend, server, login);
        } catch (IOException e) {
            if (request.editsPostgres()) {
                throw new SetupRefusal(name + " cannot be asked what it lacks: " + e.getMessage());
            }
            report.add(name + " is not checked: " + e.getMessage());
        }
    }

    /// Lists how this host differs from the primary. Nothing is said if no other backend is a primary, unless a base backup
    /// depends on the comparison.
    ///
    /// @param lacks what the server lacks; its settings are compared as they will be afterwards
    private void compare(
            ReplicationPlan login,
            int backend,
            LocalServer server,
            List<Prerequisites.Lack> lacks,
            boolean copied,
            CopiedConfiguration adopted)
            throws SetupRefusal {
        Map<String, String> planned = new HashMap<>(adopted.parameters());
        List<String> plannedRules = new ArrayList<>();
        for (Prerequisites.Lack lack : lacks) {
            if (lack.place() == Prerequisites.Place.ACCESS) {
                plannedRules.add(lack.line());
            } else if (SETTINGS.contains(lack.place())) {
                String[] line = lack.line().split(" = ", 2);
                planned.put(line[0], line[1].replace("'", ""));
            }
        }
        try {
            var comparison =
                    PrimaryComparison.inspect(
                            login, backend, server, planned, plannedRules, COMPARISON_MAX);
            report.addAll(
                    ComparisonReport.of(
                            adopted.hba().isPresent() ? comparison.withoutRules() : comparison,
                            copied && request.editsPostgres()));
        } catch (IOException e) {
            if (copied) {
                report.addAll(ComparisonReport.notCompared(String.valueOf(e.getMessage())));
            }
        }
    }

    private boolean isToBeCopied(int backend) throws SetupRefusal {
        Optional<String> primary = request.primary();
        if (primary.isEmpty()) {
            return false;
        }
        List<Integer> named =
                plan.members().stream()
                        .filter(one -> one.host().equalsIgnoreCase(primary.get()))
                        .map(ReplicationPlan.Member::backend)
                        .toList();
        if (named.size() != 1) {
            throw new SetupRefusal(
                    "--primary "
                            + primary.get()
                            + " must be the host of one backend: "
                            + plan.members().stream()
                                    .map(ReplicationPlan.Member::host)
                                    .collect(Collectors.joining(", ")));
        }
        return named.getFirst() != backend;
    }

    private void plan(String name, int backend, LocalServer server, ReplicationPlan login)
            throws IOException, SetupRefusal {
        Prerequisites needs = new Prerequisites(plan, backend, server);
        boolean isStandby = needs.isStandby();
        boolean wasLost =
                admission.isPresent() && admission.get().mayHaveLostCommits(systemIdOf(server));
        // With the role it belongs to the cluster already, and may be its primary by now.
        boolean copied = isToBeCopied(backend) && (wasLost || (!isStandby && !needs.hasRole()));
        if (copied && !wasLost && !needs.isUnused()) {
            throw inUse(name, request.primary().orElseThrow());
        }
        if (!copied) {
            noteKeptRole(backend, isStandby || server.data().isMarkedStandby());
        }
        needs.unknownVersion().ifPresent(text -> report.add("warning: " + text));
        List<Prerequisites.Lack> lacks = lacks(needs, copied);
        for (ReplicationPlan.Member source : plan.members()) {
            if (copied && !isToBeCopied(source.backend())) {
                needs.lackAfterCopy(login, source.backend()).ifPresent(lacks::add);
            }
        }
        report.addAll(clients.addTo(lacks, needs, backend, server));
        CopiedConfiguration adopted =
                copied && !wasLost && request.copiesConfiguration()
                        ? CopiedConfiguration.fromPrimary(login, backend, server)
                        : CopiedConfiguration.NONE;
        lacks.removeIf(adopted::replaces);
        report.add(name + (lacks.isEmpty() ? " lacks nothing" : " lacks:"));
        lacks.forEach(lack ->
                report.add(
                        "  "
                                + where(lack, needs, isStandby)
                                + lack.line()
                                + "   # "
                                + lack.reason()));
        report.addAll(adopted.report());
        if (copied) {
            report.add(
                    (wasLost ? "  The server" : "  The server holds no data, and")
                            + " will be replaced by a base backup of "
                            + request.primary().orElseThrow()
                            + ". Its old files will be kept.");
        }
        boolean isPrimary = !isStandby && !copied && !awaitsCopy(needs);
        if (!isPrimary) {
            compare(login, backend, server, lacks, copied, adopted);
        } else if (!lacks.isEmpty()) {
            report.addAll(new PrimaryRestart(lacks).report());
            if (request.primary().isPresent() && !needs.hasRole() && !needs.isUnused()) {
                startsLast = true;
                report.warn(
                        "start pgwatchdog on the other hosts before you start it here. Without a majority of"
                                + " the nodes, pgwatchdog suspends the primary after one minute; see docs/start/existing-server.md");
            }
        }
        clients.sharing(server).forEach(action -> actions.add(action.incidental()));
        if (!request.editsPostgres()) {
            lacking |=
                    copied
                            || !clients.files().isEmpty()
                            || lacks.stream()
                                    .anyMatch(lack ->
                                            lack.place() != Prerequisites.Place.ELSEWHERE
                                                    && (lack.place() != Prerequisites.Place.ROLE
                                                            || !isStandby));
            return;
        }
        appendSettings(needs.configuration(), lacks, adopted);
        files.add(clients.withRules(needs.accessRules(), adopted.hba(), lacks, server));
        adopted.identFile().ifPresent(files::add);
        SetupPlan.Action reload =
                () -> {
                    needs.reload();
                    ConfigurationCopy.store(server);
                    return "";
                };
        actions.add(reload.incidental());
        if (!isStandby && has(lacks, Prerequisites.Place.ROLE)) {
            summary.add("pgwatchdog's roles in PostgreSQL");
            actions.add(() -> {
                passwords.grant(needs, lacks);
                return "done: the SQL statements above were executed";
            });
        }
        if (copied) {
            orderCopy(server);
        }
        if (copied || has(lacks, Prerequisites.Place.SETTING_AT_START)) {
            planRestart(server, isPrimary);
        }
    }

    private static SetupRefusal inUse(String name, String primary) {
        return new SetupRefusal(
                name
                        + " contains databases or tables, so it will not be replaced by a base backup of "
                        + primary
                        + ". Name this host with --primary, or stop the server and empty its data directory");
    }

    /// Refuses a joining host whose server has data. Does not contact the cluster.
    static void requireReplaceable(WatchdogSettings settings, Admission expected)
            throws SetupRefusal, IOException {
        ReplicationPlan plan = ReplicationWiring.planOf(settings, UserFiles.keyFile());
        for (Map.Entry<Integer, LocalServer> one :
                ReplicationWiring.serversOf(settings).entrySet()) {
            LocalServer server = one.getValue();
            boolean isInUse =
                    Delegates.as(
                            Delegates.ofThisHost().forServer(server.data().path()),
                            () ->
                                    !server.data().isEmpty()
                                            && hasOwnData(
                                                    new Prerequisites(plan, one.getKey(), server),
                                                    expected.isOtherDatabase(systemIdOf(server))));
            if (isInUse) {
                throw inUse("PostgreSQL in " + server.data().path(), expected.otherHost());
            }
        }
    }

    private static boolean hasOwnData(Prerequisites needs, boolean isOtherDatabase)
            throws IOException {
        return (isOtherDatabase || (!needs.isStandby() && !needs.hasRole())) && !needs.isUnused();
    }

    private static String systemIdOf(LocalServer server) throws IOException {
        return server.data().control().systemId();
    }

    private void noteKeptRole(int backend, boolean isStandby) throws SetupRefusal {
        if (request.primary().isPresent() && isToBeCopied(backend) != isStandby) {
            report.note(
                    "--primary changes no server that is already set up, so this one remains "
                            + (isStandby ? "a standby" : "a primary")
                            + ". To move the primary, use pgwatchdog database switchover");
        }
    }

    /// Whether it is a new, empty server that `--primary` does not name, as on a standby's host after a major upgrade.
    private boolean awaitsCopy(Prerequisites needs) throws IOException {
        return request.primary().isEmpty() && !needs.hasRole() && needs.isUnused();
    }

    private void planRestart(LocalServer server, boolean isPrimary) {
        Optional<String> unit =
                PostgresUnit.of(Path.of("/"), server.data().path())
                        .map(name -> name.replace(".service", ""));
        unit.ifPresentOrElse(
                restarts::add,
                () ->
                        report.add(
                                "  no systemd unit was found for this server: restart it yourself before you start pgwatchdog"));
        if (isPrimary) {
            unit.ifPresent(
                    name -> actions.add(SetupPlan.Action.warning(PrimaryRestart.reminder(name))));
        }
    }

    /// Recommended settings are included only if they will be written, so that their absence never blocks `setup`.
    private List<Prerequisites.Lack> lacks(Prerequisites needs, boolean copied)
            throws IOException, SetupRefusal {
        List<Prerequisites.Lack> lacks =
                new ArrayList<>(passwords.lacks(needs, request.primary().isPresent()));
        lacks.removeIf(lack -> copied && lack.place() == Prerequisites.Place.ROLE);
        if (request.editsPostgres() && !copied && !needs.isStandby()) {
            for (Prerequisites.Lack grant : passwords.ownPrivileges(needs)) {
                if (lacks.stream().noneMatch(lack -> lack.line().equals(grant.line()))) {
                    lacks.add(grant);
                }
            }
        }
        if (request.clients().isPresent()) {
            needs.lackOfConnections(request.clients().get().connections(0)).ifPresent(lacks::add);
        }
        if (request.editsPostgres() && !request.updatesRoles()) {
            lacks.addAll(needs.recommendations());
            if (!copied && !needs.isStandby()) {
                lacks.addAll(needs.ofComparison());
            }
        }
        return lacks;
    }

    private void orderCopy(LocalServer server) {
        summary.add(
                server.data().path() + " (to be REPLACED by a base backup when pgwatchdog starts)");
        actions.add(() -> {
            server.orderCopy();
            return "scheduled: a base backup of the primary into "
                    + server.data().path()
                    + ", which starts when pgwatchdog is running on both hosts";
        });
    }

    private static boolean has(List<Prerequisites.Lack> lacks, Prerequisites.Place place) {
        return lacks.stream().anyMatch(lack -> lack.place() == place);
    }

    private static String where(Prerequisites.Lack lack, Prerequisites needs, boolean isStandby) {
        return switch (lack.place()) {
            case SETTING, SETTING_AT_START -> needs.configuration().getFileName() + ": ";
            case ACCESS -> needs.accessRules().getFileName() + ": ";
            case ROLE -> isStandby ? "on the primary: " : "";
            case ELSEWHERE -> "by hand: ";
        };
    }

    private void appendSettings(
            Path file, List<Prerequisites.Lack> lacks, CopiedConfiguration adopted)
            throws IOException {
        List<String> lines = new ArrayList<>(adopted.lines());
        lacks.stream()
                .filter(lack -> SETTINGS.contains(lack.place()))
                .forEach(lack -> lines.add(lack.line() + "   # pgwatchdog: " + lack.reason()));
        files.add(appended(file, lines));
    }

    /// A file with these lines at its end, unless it has them.
    private static FileChange appended(Path file, List<String> lines) throws IOException {
        String text = FileChange.read(file);
        String added =
                lines.stream()
                        .map(line ->
                                new String(
                                                line.getBytes(StandardCharsets.UTF_8),
                                                StandardCharsets.ISO_8859_1)
                                        + "\n")
                        .filter(line -> !("\n" + text).contains("\n" + line))
                        .collect(Collectors.joining());
        String whole =
                text
                        + (added.isEmpty() || text.isEmpty() || text.endsWith("\n") ? "" : "\n")
                        + added;
        return FileChange.edited(file, whole, file);
    }
}
