package org.pgwatchdog.tools.setup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.pgwatchdog.bridge.conf.BridgeSettings;
import org.pgwatchdog.bridge.conf.NeededFiles;
import org.pgwatchdog.bridge.conf.SettingsResult;
import org.pgwatchdog.bridge.conf.StandardFiles;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.command.Account;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.daemon.failover.DerivedLogins;
import org.pgwatchdog.daemon.members.MembersFile;
import org.pgwatchdog.daemon.service.BootUnits;
import org.pgwatchdog.daemon.service.ServiceUser;
import org.pgwatchdog.daemon.wiring.OwnAddress;
import org.pgwatchdog.daemon.wiring.PoolProgram;
import org.pgwatchdog.daemon.wiring.ServedAddresses;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.membership.Members;
import org.pgwatchdog.session.SessionException;
import org.pgwatchdog.tools.client.LocalDaemon;
import org.pgwatchdog.tools.setup.FileChange.Access;
import org.pgwatchdog.tools.setup.Host.Pool;

/// Determines what the service needs to run beside the pgpool of this host, and plans the missing files.
public final class Setup {
    private static final String RESTART_DAEMON =
            "systemctl restart pgwatchdog   # on one host at a time";

    private final SetupRequest request;
    private final Host host;
    private final Path directory;
    private final Configuration conf;
    private final Optional<Pool> pool;
    private final SetupKey key;
    private final RoleLines roles;
    private final AwsChanges aws;
    private final SetupReport report = new SetupReport();
    private final List<String> notes = new ArrayList<>();
    private final List<FileChange> files = new ArrayList<>();
    private final Optional<Account> reader;
    private Optional<ShutdownUnit> shutdownUnit = Optional.empty();
    private List<Path> obsolete = List.of();
    private Optional<NodeListChange> listChange = Optional.empty();
    private Optional<Admission> admission = Optional.empty();
    private String newRole = "";
    private boolean changesUnits;
    private Optional<PoolStart> poolStart = Optional.empty();
    private Optional<SharedAccess> sharedAccess = Optional.empty();
    private boolean poolIsReady;
    private boolean poolListensEverywhere;

    /// A plan whose ports and addresses have yet to be checked.
    private record Draft(SetupPlan plan, Optional<ConflictCheck> check) {
        SetupPlan checked() throws SetupRefusal, IOException {
            return check.isPresent() ? check.get().applyTo(plan) : plan;
        }
    }

    /// @param result the configuration that the planned files have
    /// @param verdict the last line of the report
    private record PlannedFiles(SettingsResult.Loaded result, PoolAccess rules, String verdict) {}

    /// @param reader the user as whom the plan is made; empty if the process has not switched
    private Setup(
            SetupRequest request,
            Host host,
            Path poolFile,
            Optional<Account> reader,
            InheritedParameters inherited)
            throws SetupRefusal, IOException {
        this.reader = reader;
        this.request = request;
        this.host = host;
        this.directory = request.root().resolve("etc/pgwatchdog");
        this.pool = PoolFile.runningWith(poolFile, request, host);
        Configuration written =
                Configuration.read(
                        poolFile,
                        directory.resolve("pgwatchdog.conf"),
                        pool.flatMap(Pool::program).or(() -> PoolProgram.installed(request.root())),
                        inherited);
        this.conf =
                request.replication().primary().isPresent() && OldSample.isIn(written)
                        ? OldSample.forNewCluster(written)
                        : written;
        this.key = new SetupKey(conf, request);
        this.roles = new RoleLines(conf, request, key);
        this.aws = new AwsChanges(conf, request, host);
    }

    /// Examines the host and creates the plan.
    ///
    /// @throws SetupRefusal if the operator must provide missing information, or if the resulting configuration would
    /// be invalid
    public static SetupPlan plan(SetupRequest request, boolean isDryRun)
            throws SetupRefusal, IOException {
        Host host = new HostScan(request).look();
        Optional<PoolSamples> samples = PoolSamples.ifUnconfigured(request, host);
        return samples.isPresent()
                ? samples.get().plan(isDryRun, file -> plan(request, host, file, isDryRun))
                : plan(request, host, PoolFile.find(request, host), isDryRun);
    }

    private static SetupPlan plan(SetupRequest request, Host host, Path poolFile, boolean isDryRun)
            throws SetupRefusal, IOException {
        if (!host.startsServices()) {
            // In a container the daemon runs as this command does.
            return planAs(Optional.empty(), request, host, poolFile, isDryRun);
        }
        ServiceUser service = serviceUser(PoolFile.runningWith(poolFile, request, host));
        Delegates delegates = Delegates.of(service);
        Path ownFile = request.root().resolve(StandardFiles.OWN_FILE);
        Optional<Account> reader =
                delegates.canInfluence(
                                List.of(poolFile, Configuration.presentOwn(poolFile, ownFile)))
                        ? service.account().filter(account -> !account.isRoot())
                        : Optional.empty();
        return planAs(reader, request, host, poolFile, isDryRun).delegatedTo(delegates);
    }

    /// Planning a join makes this host a member, so a dry run comes first.
    private static SetupPlan planAs(
            Optional<Account> reader,
            SetupRequest request,
            Host host,
            Path poolFile,
            boolean isDryRun)
            throws SetupRefusal, IOException {
        if (request.joins() && !isDryRun) {
            Optional<Draft> rehearsal =
                    Delegates.as(
                            reader,
                            () ->
                                    new Setup(
                                                    request,
                                                    host,
                                                    poolFile,
                                                    reader,
                                                    InheritedParameters.NONE)
                                            .rehearseAdmission());
            if (rehearsal.isPresent()) {
                SetupPlan _ = rehearsal.get().checked();
            }
        }
        return Delegates.as(
                        reader,
                        () ->
                                new Setup(request, host, poolFile, reader, InheritedParameters.NONE)
                                        .draft(isDryRun))
                .checked();
    }

    private static ServiceUser serviceUser(Optional<Pool> pool) {
        return pool.map(running -> new ServiceUser(running.user()))
                .or(ServiceUser::ofThisHost)
                .orElse(ServiceUser.PACKAGED);
    }

    private Draft draft(boolean isDryRun) throws SetupRefusal, IOException {
        return request.joins() ? join(isDryRun) : plan();
    }

    private Draft plan() throws SetupRefusal, IOException {
        return finish(planFiles(true));
    }

    /// Plans all that does not depend on the local PostgreSQL.
    ///
    /// @param mayLogIn false if the primary does not admit this host yet. The access rules are then left out
    private PlannedFiles planFiles(boolean mayLogIn) throws SetupRefusal, IOException {
        new ServerControl(request, host, conf).check().forEach(report::warn);
        OwnFile own = new OwnFile(conf);
        OwnLines lines = new OwnLines(conf, own);
        List<String> nodes =
                admission.isPresent() ? admission.get().addTo(own) : lines.nodes(request.nodes());
        OwnNode node = ownNode(nodes);
        introduce(nodes, node);
        conf.inherited().addTo(own, conf);
        new VipLines(conf, host, notes).addTo(own, request, nodes.get(node.id()));
        key(own);
        lines.release(request).ifPresent(notes::add);
        conf.converted().ifPresent(this::convert);
        lines.commands();
        new WitnessLines(conf, request, notes).addTo(own);
        ReplicationLines replication =
                new ReplicationLines(conf, host, request, roles, backendPorts(), admission);
        replication.addTo(own, nodes, notes);
        if (replication.isNew()) {
            requireTls(own);
            newRole = roleOf(nodes.get(node.id()));
        }
        Map<String, String> forPool = poolLines(replication);
        PoolAccess rules =
                new PoolAccess(
                        conf,
                        request,
                        roles,
                        forPool,
                        Configuration.withoutGaps(nodes),
                        backendPorts());
        if (mayLogIn) {
            rules.choose(replication.isNew(), isPrimary(nodes.get(node.id())));
        }
        roles.passwordFile(secret()).ifPresent(files::add);
        PrimaryFencing fencing = new PrimaryFencing(conf, host, request, notes);
        fencing.addTo(own, nodes.size());
        Optional<PcpLogin> login = pcpLogin(own, lines);
        addTimeouts(lines, replication.mode());
        aws.addRouteTables(own, draft -> settingsWith(draft, node, forPool));
        ownFiles(own, node, login);
        SettingsResult.Loaded result =
                new ConfigValidation(conf, files, request).check(node.id(), forPool);
        if (NodeListChange.appliesTo(conf, request)) {
            listChange = Optional.of(NodeListChange.checked(conf, request, result.settings()));
        }
        if (request.isForThisHost()) {
            if (replication.isNew() && isPrimary(nodes.get(node.id()))) {
                survey(nodes, node).requireNoCluster();
            }
            key.refuseToSplit(result.settings());
            refuseWhatTheServiceRefuses(result.settings());
        }
        fence(fencing, result.settings());
        report.add("");
        poolFiles(result.settings(), login, forPool);
        clientFiles(replication.clients(), nodes.get(node.id()), result.settings());
        accessFile(rules);
        if (replication.isNew()) {
            prepareNewHost(result.settings(), rules);
        }
        poolUnitFiles(replication.isNew(), result.settings());
        return new PlannedFiles(
                result,
                rules,
                "the configuration of node %d of %d is usable [node %1$d = %s]"
                        .formatted(
                                node.id(),
                                Configuration.withoutGaps(nodes).size(),
                                nodes.get(node.id())));
    }

    private void prepareNewHost(WatchdogSettings settings, PoolAccess rules) {
        if (request.editsPool() && request.isForThisHost()) {
            sharedAccess =
                    Optional.of(
                            new SharedAccess(
                                    conf,
                                    Account.named(user()).filter(_ -> host.startsServices()),
                                    settings));
            files.addAll(sharedAccess.get().files(request, rules));
        }
        if (host.startsServices()) {
            shutdownUnit = ShutdownUnit.ifDisabled(request);
        }
    }

    private static void addTimeouts(OwnLines lines, String mode) {
        switch (mode) {
            case "managed" -> {
                lines.healthCheck();
                lines.search();
            }
            case "relay" -> lines.search();
            default -> {}
        }
    }

    private void requireTls(OwnFile own) {
        if (key.value().isPresent() && !conf.isLegacy()) {
            own.addIfUnset(
                    "peer_tls",
                    "required",
                    "a new cluster has no built-in watchdog, so no node may connect without TLS");
        }
    }

    private WatchdogSettings settingsWith(
            FileChange ownFile, OwnNode node, Map<String, String> forPool)
            throws SetupRefusal, IOException {
        List<FileChange> planned = Stream.concat(files.stream(), Stream.of(ownFile)).toList();
        return new ConfigValidation(conf, planned, request).check(node.id(), forPool).settings();
    }

    private OwnNode ownNode(List<String> nodes) throws SetupRefusal {
        return admission.isPresent()
                ? new OwnNode(
                        admission.get().own().id(), "the cluster has given it this number", false)
                : OwnNode.find(request.nodeId(), conf, nodes, host);
    }

    private Optional<Join> findJoin() throws SetupRefusal, IOException {
        var _ = new ServerControl(request, host, conf).check();
        if (request.generatesKey() || roles.logins().isEmpty() || !request.isForThisHost()) {
            throw new SetupRefusal(
                    "--join logs in to the running cluster, so it needs the cluster's key (--authkey) and cannot be used with --root");
        }
        return Sponsor.find(request, conf, roles.authentication())
                .map(sponsor -> new Join(request, host, conf, sponsor, Rejoin.of(conf)));
    }

    private Draft join(boolean isDryRun) throws SetupRefusal, IOException {
        Join join = findJoin().orElse(null);
        if (join == null) {
            return asStandby();
        }
        Optional<Member> present = join.presentMember();
        if (present.isPresent()) {
            return present.get().is(Member.Stage.JOINING) ? asStandby() : plan();
        }
        if (isDryRun) {
            return rehearse(join);
        }
        Admission given = join.sponsor().admit(join.name(), request.site());
        admission = Optional.of(given);
        try {
            return join.former().isPresent()
                    ? new Draft(join.planRejoin(given, secret(), poolUnit()), Optional.empty())
                    : asStandby();
        } catch (SetupRefusal e) {
            throw new SetupRefusal(
                    e.lines(),
                    "the cluster lists this host as joining. Repeat this command, or run on a member: pgwatchdog node remove "
                            + join.name());
        }
    }

    /// Empty if this run would not add a member.
    private Optional<Draft> rehearseAdmission() throws SetupRefusal, IOException {
        Optional<Join> join = findJoin();
        return join.isPresent() && join.get().presentMember().isEmpty()
                ? Optional.of(rehearse(join.get()))
                : Optional.empty();
    }

    /// Makes every check that needs no login to the cluster's PostgreSQL, for the place that this host would get.
    private Draft rehearse(Join join) throws SetupRefusal, IOException {
        Admission expected = join.expect(key);
        var preview = new Draft(join.sponsor().preview(join.name()), Optional.empty());
        if (join.former().isPresent()) {
            SetupPlan _ = join.planRejoin(expected, secret(), poolUnit());
            return preview;
        }
        InheritedParameters inherited = join.sponsor().parametersFor(expected, request);
        if (inherited.values().isEmpty()) {
            return preview;
        }
        Setup standby =
                new Setup(
                        request.withPrimary(expected.otherHost(), primaryAddress(inherited)),
                        host,
                        conf.poolFile(),
                        reader,
                        inherited);
        standby.admission = Optional.of(expected);
        WatchdogSettings settings = standby.planFiles(false).result().settings();
        PostgresChanges.requireReplaceable(settings, expected);
        return new Draft(
                preview.plan(),
                Optional.of(
                        new ConflictCheck(
                                standby.request,
                                host,
                                standby.conf,
                                settings,
                                standby.poolListensEverywhere)));
    }

    private Optional<String> primaryAddress(InheritedParameters inherited) {
        return request.primaryIp()
                .or(() -> Optional.ofNullable(inherited.values().get("primary_ip")))
                .filter(text -> !text.isEmpty());
    }

    /// Finds the primary, and then plans as if `--primary` had named its host.
    private Draft asStandby() throws SetupRefusal, IOException {
        List<String> nodes =
                admission.isPresent()
                        ? admission.get().nodes()
                        : new OwnLines(conf, new OwnFile(conf)).nodes(request.nodes());
        ClusterSurvey survey = survey(nodes, ownNode(nodes));
        Setup standby = standbyOf(survey.primary());
        standby.admission = admission;
        standby.report.add("the cluster's primary is on " + survey.primary());
        standby.notes.addAll(survey.notes());
        if (standby.conf.inherited().values().isEmpty()) {
            standby.notes.add(
                    "the cluster's parameters were not copied, because pgwatchdog on "
                            + survey.primary()
                            + " is of an earlier release or has not run yet. Compare "
                            + conf.ownFile()
                            + " with that host's file, especially vip_method, before you start pgwatchdog here");
        }
        return standby.plan();
    }

    /// An earlier release has stored only the primary address.
    private Setup standbyOf(String primary) throws SetupRefusal, IOException {
        int port = PostgresScan.onlyRunning(request.root(), backendPorts()).port();
        DerivedLogins logins = roles.logins().orElseThrow();
        try {
            Optional<String> stored = SharedFiles.readParameters(primary, port, logins);
            InheritedParameters inherited =
                    stored.isPresent()
                            ? InheritedParameters.parse(
                                    stored.get(),
                                    request,
                                    admission
                                            .filter(given -> given.own().is(Member.Stage.REMOTE))
                                            .isPresent())
                            : InheritedParameters.NONE;
            Optional<String> address = primaryAddress(inherited);
            if (address.isEmpty() && stored.isEmpty()) {
                address = SharedFiles.readPrimaryIp(primary, port, logins);
            }
            return new Setup(
                    request.withPrimary(primary, address),
                    host,
                    conf.poolFile(),
                    reader,
                    admission.map(given -> given.correct(inherited)).orElse(inherited));
        } catch (SessionException failed) {
            throw new SetupRefusal(
                    "PostgreSQL on "
                            + primary
                            + " could not be asked for the cluster's parameters: "
                            + failed.getMessage());
        }
    }

    /// All hosts of a cluster that `setup` has created use the same port for PostgreSQL.
    private ClusterSurvey survey(List<String> nodes, OwnNode node)
            throws SetupRefusal, IOException {
        int port = PostgresScan.onlyRunning(request.root(), backendPorts()).port();
        List<String> others = new ArrayList<>(nodes);
        others.remove(node.id());
        others.removeIf(String::isEmpty);
        return roles.logins()
                .map(logins ->
                        admission.isPresent()
                                ? ClusterSurvey.onceAdmitted(others, port, logins)
                                : ClusterSurvey.of(others, port, logins))
                .orElse(new ClusterSurvey(List.of()));
    }

    private Map<String, String> poolLines(ReplicationLines replication) throws SetupRefusal {
        Map<String, String> forPool = new LinkedHashMap<>(replication.forPool());
        admission.ifPresent(given -> given.addBackends(forPool));
        if (NodeListChange.appliesTo(conf, request)) {
            forPool.putAll(NodeListChange.backendLines(conf, request));
        }
        return forPool;
    }

    /// Empty for a new cluster, whose pgpool.conf may have the ports of a sample.
    private Set<Integer> backendPorts() {
        if (admission.isPresent()) {
            return Set.of(admission.get().own().port());
        }
        return conf.managesReplication() ? conf.backendPorts() : Set.of();
    }

    private boolean isPrimary(String name) {
        return request.replication().primary().filter(name::equalsIgnoreCase).isPresent();
    }

    private String roleOf(String name) {
        return isPrimary(name)
                ? "with the primary of a new cluster"
                : "with a standby of " + request.replication().primary().orElseThrow();
    }

    private void introduce(List<String> nodes, OwnNode node) {
        report.add("pgpool: " + conf.poolFile() + pool.map(Setup::shown).orElse(", not running"));
        report.add(
                "this node: "
                        + node.id()
                        + " of "
                        + Configuration.withoutGaps(nodes).size()
                        + ", "
                        + nodes.get(node.id())
                        + " ("
                        + node.reason()
                        + ")");
    }

    /// The login for the local Pgpool-II's PCP; empty if the operator has configured another one.
    private Optional<PcpLogin> pcpLogin(OwnFile own, OwnLines lines)
            throws SetupRefusal, IOException {
        boolean isLoginOurs =
                conf.text("bridge_pcp_user").orElse(PcpLogin.USER).equals(PcpLogin.USER);
        Optional<PcpLogin> login =
                Optional.of(PcpLogin.in(directory.resolve("pcppass"))).filter(_ -> isLoginOurs);
        if (login.isPresent()) {
            own.add(
                    "bridge_pcp_user",
                    PcpLogin.USER,
                    "the login with which pgwatchdog applies the cluster's decisions to the local Pgpool-II");
            own.add("bridge_pcp_passfile", request.inHost(login.get().passfile()), "");
            lines.pcpHost();
        }
        return login;
    }

    private Draft finish(PlannedFiles planned) throws SetupRefusal, IOException {
        SettingsResult.Loaded result = planned.result();
        PostgresChanges postgres =
                new PostgresChanges(
                        result.settings(), request, conf, roles, planned.rules(), admission);
        shutdownUnit.ifPresent(unit -> report.add(unit.report()));
        report.addAll(postgres.report());
        aws.plan(result.settings());
        report.addAll(aws.report());
        postgres.files().forEach(change -> files.add(namedByConfiguration(change)));
        files.addAll(postgres.ownFiles());
        admission.ifPresent(given -> files.addAll(0, given.files(result.settings(), secret())));
        if (!result.settings().replication().managed()
                && needsPromotion(result.settings().bridge())) {
            notes.add(
                    "there is no failover_command: when the primary fails, pgwatchdog promotes no standby. This is correct only if another tool promotes one. With --manage-replication, pgwatchdog performs the failover");
        }
        for (String unit : disabledUnits(result.settings())) {
            notes.add(unit + " does not start at boot until you run: systemctl enable " + unit);
        }
        notes.addAll(host.ignoredPools());
        listChange.flatMap(NodeListChange::leftovers).ifPresent(notes::add);
        notes.forEach(report::note);
        result.warnings().forEach(warning -> report.warn(warning.toString()));
        key.warning().ifPresent(report::warn);
        admission.flatMap(given -> given.lackOfAddress(result.settings())).ifPresent(report::warn);
        report.add(planned.verdict());
        List<FileChange> due = new ArrayList<>();
        for (FileChange change : files) {
            if (!change.isDone()) {
                due.add(change);
            }
        }
        List<SetupPlan.Action> actions = new ArrayList<>(postgres.actions());
        actions.replaceAll(action -> action.by(reader));
        shutdownUnit.ifPresent(actions::add);
        poolStart.ifPresent(actions::add);
        sharedAccess.flatMap(SharedAccess::keyCreation).ifPresent(actions::add);
        obsolete.forEach(
                file -> actions.add(() -> DurableFiles.delete(file) ? "removed: " + file : ""));
        var plan =
                new SetupPlan(
                        report,
                        due,
                        actions,
                        next(postgres, result.settings(), due),
                        preparations(result.settings()),
                        aws.lastWarning(),
                        summary(result.settings(), postgres));
        return new Draft(
                nextInService(plan)
                        .filter(_ -> isInService(postgres, result.settings()))
                        .map(plan::withNext)
                        .orElse(plan),
                Optional.of(
                        new ConflictCheck(
                                request, host, conf, result.settings(), poolListensEverywhere)));
    }

    private List<SetupPlan.Action> preparations(WatchdogSettings settings) throws IOException {
        List<SetupPlan.Action> all =
                new ArrayList<>(aws.actions().stream().map(action -> action.by(reader)).toList());
        if (admission.isPresent()) {
            all.addAll(new FormerState(settings).removal());
        }
        return all;
    }

    private SetupSummary summary(WatchdogSettings settings, PostgresChanges postgres) {
        List<String> changes = new ArrayList<>(postgres.summary());
        shutdownUnit.ifPresent(_ -> changes.add("the unit pgwatchdog-shutdown (enabled)"));
        obsolete.forEach(file -> changes.add(file + " (removed)"));
        if (!aws.actions().isEmpty()) {
            changes.add("the AWS resources that are listed above");
        }
        Members members =
                admission
                        .map(Admission::members)
                        .orElseGet(() ->
                                new MembersFile(request.onDisk(MembersFile.of(settings).path()))
                                        .read());
        return new SetupSummary(
                SetupSummary.describe(settings, newRole, members), changes, key.announcement());
    }

    /// The next step on a host that is in service, if that host needs less than a start of all services.
    private Optional<String> nextInService(SetupPlan plan) {
        if (!plan.changesHost()) {
            return Optional.of(
                    "nothing, because nothing was changed. If an earlier run printed a command, make sure that you have run it");
        }
        if (plan.files().isEmpty() && !plan.preparations().isEmpty()) {
            return Optional.of("pgwatchdog doctor");
        }
        boolean changesOnlyMethod =
                !request.method().changes(conf).isEmpty()
                        && plan.files().stream()
                                .map(FileChange::file)
                                .allMatch(conf.ownFile()::equals);
        return changesOnlyMethod ? Optional.of(RESTART_DAEMON) : Optional.empty();
    }

    /// Whether the services run and start at boot, and none of them is known to need a restart.
    private boolean isInService(PostgresChanges postgres, WatchdogSettings settings) {
        return request.isForThisHost()
                && poolIsReady
                && (pool.isPresent() || !settings.local().present())
                && !postgres.isLacking()
                && postgres.restarts().isEmpty()
                && disabledUnits(settings).isEmpty()
                && listChange.filter(change -> !change.isInEffect()).isEmpty()
                && new BootUnits(request.root()).remedy("pgwatchdog.service").isEmpty()
                && LocalDaemon.of(settings).status().isPresent();
    }

    /// If the configuration is not root's alone, root writes no file that it names, except pgpool's files at their usual place.
    private FileChange namedByConfiguration(FileChange change) {
        boolean isUsual =
                Stream.of("pool_passwd", "pool_hba.conf")
                        .map(conf.poolFile()::resolveSibling)
                        .anyMatch(change.file()::equals);
        return isUsual ? change : change.by(reader);
    }

    private void clientFiles(ClientDefaults clients, String name, WatchdogSettings settings)
            throws IOException {
        List<String> names =
                Stream.of(
                                Optional.of(name),
                                settings.vip().delegateIp(),
                                settings.primaryIp(),
                                MethodOption.DNS_NAME.normalize(settings.aws().route53().record()))
                        .flatMap(Optional::stream)
                        .toList();
        clients.reviewCertificate(names).ifPresent(notes::add);
        report.addAll(clients.report());
        if (request.editsPool()) {
            files.addAll(clients.files(names, secret()));
        }
    }

    private void accessFile(PoolAccess rules) {
        report.addAll(rules.report());
        if (request.editsPool()) {
            rules.change().ifPresent(files::add);
        } else if (rules.change().isPresent()) {
            poolIsReady = false;
        }
    }

    private void fence(PrimaryFencing fencing, WatchdogSettings settings) throws IOException {
        List<FileChange> units = fencing.files(settings);
        for (FileChange unit : units) {
            if (!unit.isDone()) {
                changesUnits = true;
                report.add("for PostgreSQL's unit, in " + unit.file() + ":");
                new String(unit.content(), StandardCharsets.UTF_8)
                        .lines()
                        .filter(line -> !line.startsWith("#"))
                        .forEach(line -> report.add("  " + line));
            }
            files.add(unit);
        }
        obsolete = changesUnits ? fencing.replacedBy(units) : List.of();
        obsolete.forEach(
                file -> report.add(file + ": to be removed, because that unit starts no backend"));
    }

    /// Files that were copied from another host may have its node id, and be closed to all but root.
    private void refuseWhatTheServiceRefuses(WatchdogSettings settings) throws SetupRefusal {
        Optional<String> wrongNode = OwnAddress.wrongNode(settings);
        if (wrongNode.isPresent()) {
            throw new SetupRefusal(wrongNode.get());
        }
        // In a container the daemon runs as this command does.
        if (!ServiceUser.isRoot() || !host.startsServices()) {
            return;
        }
        List<Path> needed =
                new ArrayList<>(NeededFiles.of(List.of(conf.readFile(), conf.ownFile())));
        settings.bridge().pcpPassfile().filter(Files::exists).ifPresent(needed::add);
        List<ServiceUser.Unreadable> closed = serviceUser(pool).unreadable(needed);
        if (!closed.isEmpty()) {
            throw new SetupRefusal(closed);
        }
    }

    /// Whether a primary may fail here, and pgwatchdog would promote nobody in its place.
    private static boolean needsPromotion(BridgeSettings bridge) {
        return bridge.mode() != BridgeSettings.Mode.OFF
                && bridge.clusteringMode() == BridgeSettings.ClusteringMode.STREAMING_REPLICATION
                && !bridge.commands().promotes()
                && bridge.backends().stream().noneMatch(backend -> backend.flag().alwaysPrimary())
                && bridge.backends().stream()
                                .filter(backend ->
                                        backend.isUsed() && backend.flag().failoverAllowed())
                                .count()
                        > 1;
    }

    /// Plans a file with current parameter names for the daemon; pgpool keeps its own file.
    private void convert(String content) {
        report.add(
                conf.readFile()
                        + ": pgpool.conf with the current parameter names, for pgwatchdog; run setup again after"
                        + " each change of pgpool.conf");
        addConverted(content);
    }

    private void addConverted(String content) {
        byte[] bytes = content.getBytes(StandardCharsets.ISO_8859_1);
        files.add(new FileChange(conf.readFile(), bytes, new Access.Like(conf.poolFile()), false));
    }

    private void key(OwnFile own) {
        key.addTo(own, secret()).ifPresent(files::add);
        if (key.isReplaced() && conf.managesReplication() && !roles.followsNewKey()) {
            notes.add(
                    "the roles and passwords that were derived from the previous key are kept. setup replaces them only if the key is changed together with --edit-pgpool --edit-postgresql");
        }
        if (key.value().isEmpty()) {
            notes.add(
                    "there is no wd_authkey: any host that can reach the watchdog port can join the cluster. To set a key, stop all nodes, including built-in watchdogs, and run setup with the same --authkey KEY on each");
        }
    }

    private void ownFiles(OwnFile own, OwnNode node, Optional<PcpLogin> login) throws IOException {
        Path written = conf.presentOwn();
        boolean isMoved = !written.equals(conf.ownFile());
        if (own.isChanged() || isMoved) {
            files.add(
                    new FileChange(
                            conf.ownFile(),
                            own.content(),
                            new Access.Like(conf.poolFile()),
                            false));
        }
        report.add("");
        if (isMoved) {
            report.add(
                    written + ": its lines go to " + conf.ownFile() + ", and it is no longer read");
        }
        report.add(
                own.added().isEmpty()
                        ? conf.ownFile() + ": nothing is missing"
                        : "for " + conf.ownFile() + ":");
        own.added()
                .lines()
                .filter(line -> !line.isEmpty())
                .forEach(line -> report.add("  " + line));
        report.addAll(own.told());
        if (login.filter(PcpLogin::isNew).isPresent()) {
            files.add(FileChange.of(login.get().passfile(), login.get().passfileText(), secret()));
        }
        if (!node.isWritten()) {
            Path file = conf.readFile().resolveSibling(StandardFiles.NODE_ID_FILE);
            files.add(FileChange.open(file, node.id() + "\n"));
        }
        files.addAll(new ServiceFiles(request, conf.readFile(), conf.poolFile(), user()).changes());
    }

    private void poolFiles(
            WatchdogSettings settings, Optional<PcpLogin> login, Map<String, String> more)
            throws SetupRefusal, IOException {
        if (request.replication().primary().isPresent() && OldSample.isIn(conf)) {
            more.putAll(OldSample.STREAMING);
        }
        PoolChanges changes = new PoolChanges(conf, settings, host.program(), more);
        WatchdogSettings.Vip vip = settings.vip();
        boolean usesAws = request.method().usesAws(conf);
        boolean isTranslated = usesAws ? ServedAddresses.isTranslated(vip) : host.isOnEc2();
        if ((usesAws || vip.delegateIp().isPresent())
                && changes.openTo(vip.delegateIp().orElse("0.0.0.0"), isTranslated)) {
            poolListensEverywhere = true;
            notes.add(
                    "with the previous listen_addresses, Pgpool-II refuses the clients of the virtual IP. With '*', it listens on all networks of this host, so restrict access with pool_hba.conf and a firewall");
        }
        Set<String> planned = new HashSet<>(settings.writtenParameters());
        planned.addAll(changes.names());
        conf.inherited().note(planned).ifPresent(notes::add);
        notes.addAll(changes.notes());
        Path pcpConf = conf.poolFile().resolveSibling("pcp.conf");
        Optional<String> pcpLine =
                login.isPresent() ? PoolChanges.pcpLine(pcpConf, login.get()) : Optional.empty();
        if (!changes.lines().isEmpty()) {
            report.add("for pgpool's own " + conf.poolFile() + ":");
            changes.lines().forEach(line -> report.add("  " + line));
        }
        pcpLine.ifPresent(line -> report.add("for pgpool's own " + pcpConf + ":\n  " + line));
        poolIsReady = changes.lines().isEmpty() && pcpLine.isEmpty();
        if (request.editsPool() && !changes.lines().isEmpty()) {
            files.add(changes.file());
            if (conf.converted().isPresent()) {
                files.removeIf(change -> change.file().equals(conf.readFile()));
                addConverted(conf.convert(changes.file().content()));
            }
        }
        if (request.editsPool() && pcpLine.isPresent()) {
            files.add(PoolChanges.withLine(pcpConf, pcpLine.get(), conf.poolFile()));
        }
    }

    /// The next command. pgpool comes first, because its own watchdog must release the port.
    private String next(PostgresChanges postgres, WatchdogSettings settings, List<FileChange> due) {
        if (postgres.isLacking()) {
            return "the same with --edit-pgpool --edit-postgresql   # or make the changes above by hand";
        }
        if (!poolIsReady && !request.editsPool()) {
            return "pgwatchdog setup --edit-pgpool"
                    + request.poolConf().map(file -> " -f " + file).orElse("")
                    + "   # or change pgpool's files by hand as shown, and restart it";
        }
        if (!host.startsServices()) {
            return "restart pgpool, then start pgwatchdog's container";
        }
        String service = poolUnit();
        if (request.replication().updatesRoles() && postgres.restarts().isEmpty()) {
            // After a reload, pgpool's checks may miss a new entry of pool_passwd once. That is
            // harmless only if they cannot cause a failover.
            String pgpool =
                    settings.bridge().mode() == BridgeSettings.Mode.MANAGED
                            ? "systemctl reload " + service
                            : "systemctl restart " + service;
            return pgpool
                    + " && systemctl restart pgwatchdog"
                    + (postgres.needsSecondRun()
                            ? " && pgwatchdog setup --update-roles && systemctl reload " + service
                            : "");
        }
        if (request.access().updates() && postgres.restarts().isEmpty()) {
            return "systemctl reload " + service;
        }
        if (addsPrimaryAddress() && postgres.restarts().isEmpty()) {
            return RESTART_DAEMON;
        }
        if (listChange.isPresent() && postgres.restarts().isEmpty()) {
            Optional<String> command = listChange.get().next(service);
            if (command.isPresent()) {
                return command.get();
            }
            if (listChange.get().isInEffect()
                    && !due.isEmpty()
                    && due.stream().allMatch(change -> change.file().endsWith("pg_hba.conf"))) {
                return "nothing on this host, because PostgreSQL has reloaded pg_hba.conf";
            }
        }
        return startCommand(postgres, settings, service);
    }

    private void poolUnitFiles(boolean isNew, WatchdogSettings settings) throws IOException {
        if (!host.startsServices() || !host.services().contains(poolUnit())) {
            return;
        }
        PoolRestart restart = new PoolRestart(request.root(), poolUnit());
        if (isNew || (settings.clearsQueryCache() && !restart.exists())) {
            report.add(restart.report(settings.clearsQueryCache()));
            if (request.editsPool()) {
                files.add(restart.file());
            }
        }
        awaitStatusAtPoolStart(settings);
    }

    private void awaitStatusAtPoolStart(WatchdogSettings settings) throws IOException {
        PoolStart start = new PoolStart(request.root(), poolUnit());
        if (!settings.bridge().primaryFencing()
                && settings.bridge().mode() != BridgeSettings.Mode.OFF) {
            report.add(start.report());
            if (request.editsPool() && !start.file().isDone()) {
                files.add(start.file());
                poolStart = Optional.of(start);
            }
        } else if (Files.exists(start.path())) {
            report.add(start.path() + ": to be removed, because Pgpool-II need not wait any more");
            obsolete = Stream.concat(obsolete.stream(), Stream.of(start.path())).toList();
        }
    }

    /// Whether a host of an existing cluster gets a primary address, and Pgpool-II needs no change.
    private boolean addsPrimaryAddress() {
        boolean isNew =
                (request.primaryIp().isPresent()
                                && !request.primaryIp().equals(conf.text("primary_ip")))
                        || request.method().changes(conf).keySet().stream()
                                .anyMatch(MethodOption::isPrimaryAddress);
        return isNew && conf.managesReplication() && poolIsReady;
    }

    private String poolUnit() {
        return pool.flatMap(Pool::service)
                .or(() -> host.services().stream().findFirst())
                .orElse("pgpool");
    }

    private List<String> disabledUnits(WatchdogSettings settings) {
        Optional<String> installed = Optional.of(poolUnit()).filter(host.services()::contains);
        return host.startsServices()
                ? DisabledUnits.of(request.root(), settings, installed)
                : List.of();
    }

    /// @param service the unit of Pgpool-II
    private String startCommand(
            PostgresChanges postgres, WatchdogSettings settings, String service) {
        List<String> enabled = new ArrayList<>(disabledUnits(settings));
        enabled.add("pgwatchdog");
        return "systemctl enable "
                + String.join(" ", enabled)
                + " && systemctl restart "
                + String.join(
                        " ",
                        Stream.concat(
                                        postgres.restarts().stream(),
                                        Stream.of(service, "pgwatchdog"))
                                .toList())
                + (postgres.startsLast()
                        ? "   # not yet: first start pgwatchdog on the other hosts"
                        : "");
    }

    /// In a container, whose numbers of users are not the host's, the daemon runs as this command does.
    private Access secret() {
        return host.startsServices() ? new Access.Secret(user()) : new Access.Private();
    }

    /// A process that has switched to the service's user no longer asks systemd for it.
    private String user() {
        return reader.map(Account::name).orElseGet(() -> serviceUser(pool).name());
    }

    private static String shown(Pool pool) {
        return ", runs as "
                + pool.user()
                + pool.service().map(unit -> " by " + unit + ".service").orElse("");
    }
}
