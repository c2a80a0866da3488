package org.pgwatchdog.tools.doctor.host;

import static org.pgwatchdog.tools.doctor.check.CheckFinding.fail;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.okIfNone;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.warn;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import org.pgwatchdog.bridge.conf.BridgeSettings;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.daemon.failover.ReplicationWiring;
import org.pgwatchdog.daemon.placement.BackendHosts;
import org.pgwatchdog.daemon.wiring.UserFiles;
import org.pgwatchdog.database.DataDirectory;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.replication.Prerequisites;
import org.pgwatchdog.replication.ReplicationPlan;
import org.pgwatchdog.replication.inspection.PrerequisiteFindings;
import org.pgwatchdog.replication.login.LoginProblem;
import org.pgwatchdog.replication.rules.HostFinding;
import org.pgwatchdog.session.LoginTarget;
import org.pgwatchdog.session.PoolPassword;
import org.pgwatchdog.tools.client.Status;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.tools.doctor.check.CheckRun;
import org.pgwatchdog.vip.TimeBudget;

/// `replication`: the PostgreSQL of this host can follow each of the others and be rewound, and no backend needs an operator.
record ManagedReplicationCheck(
        WatchdogSettings settings, DaemonView daemon, LocalPrerequisites local) {

    List<CheckFinding> look(TimeBudget time) {
        ReplicationPlan plan = ReplicationWiring.planOf(settings, UserFiles.keyFile());
        List<CheckFinding> findings = new ArrayList<>();
        Map<Integer, LocalServer> servers = ReplicationWiring.serversOf(settings);
        for (BridgeSettings.Backend backend : settings.bridge().backends()) {
            if (backend.isUsed()
                    && backend.dataDirectory().isEmpty()
                    && BackendHosts.nodesBeside(backend, settings)
                            .equals(Set.of(settings.cluster().localId()))) {
                findings.add(
                        fail(
                                "backend "
                                        + backend.id()
                                        + " is on this host, but backend_data_directory"
                                        + backend.id()
                                        + " is not set",
                                "pgwatchdog setup"));
            }
        }
        servers.forEach((backend, server) ->
                findings.addAll(
                        CheckRun.querying("replication", time, () -> look(plan, backend, server))));
        findings.addAll(
                0, daemon.status().map(ManagedReplicationCheck::troubles).orElse(List.of()));
        return okIfNone(
                findings,
                servers.isEmpty()
                        ? "no backend is on this host"
                        : "the local server can replicate from each other backend, and can be rewound");
    }

    /// What the running daemon knows of all backends.
    static List<CheckFinding> troubles(Status status) {
        List<CheckFinding> findings = new ArrayList<>();
        for (Status.Backend backend : status.backends()) {
            backend.trouble()
                    .map(trouble ->
                            warn(
                                    "backend " + backend.id() + ": " + trouble.cause(),
                                    trouble.remedy()))
                    .ifPresent(findings::add);
        }
        return findings;
    }

    private List<CheckFinding> look(ReplicationPlan plan, int backend, LocalServer server) {
        String name = "backend " + backend;
        List<CheckFinding> findings = new ArrayList<>();
        try {
            Prerequisites needs = local.of(backend, server);
            boolean awaitsCopy =
                    server.condition().filter(LocalServer.Condition::copyOrdered).isPresent();
            new PrerequisiteFindings(backend, needs)
                    .find(awaitsCopy)
                    .forEach(one -> findings.add(CheckFinding.from(one)));
            List<Integer> others =
                    plan.members().stream()
                            .map(ReplicationPlan.Member::backend)
                            .filter(other -> other != backend)
                            .toList();
            // At the same time, because a host that is off takes seconds.
            Task.each(
                            "doctor-login",
                            others,
                            others.size(),
                            other ->
                                    needs.tryLogin(other)
                                            .map(why ->
                                                    login(
                                                            why.finding(
                                                                    backend, other, plan.user()),
                                                            why.problem())))
                    .forEach(problem -> problem.ifPresent(findings::add));
            OptionalInt bare = withoutDaemon(daemon.status());
            if (bare.isPresent() && !needs.isSuperuser()) {
                findings.add(
                        fail(
                                "pgwatchdog does not run on the host of backend "
                                        + bare.getAsInt()
                                        + ", and "
                                        + plan.user()
                                        + " lacks the privileges to promote or reconfigure that server over SQL",
                                "on the primary: ALTER ROLE " + plan.user() + " SUPERUSER"));
            }
        } catch (IOException e) {
            LoginProblem problem = localProblem(server.data(), e);
            findings.add(
                    fail(
                                    name
                                            + " cannot be queried over its Unix-domain socket: "
                                            + e.getMessage(),
                                    LoginRemedy.of(
                                            problem,
                                            "allow the owner of its data directory to connect: 'local all postgres peer' in pg_hba.conf"))
                            .undecidedIf(problem == LoginProblem.TIMEOUT));
        }
        return findings;
    }

    private static LoginProblem localProblem(DataDirectory data, IOException failure) {
        try {
            OptionalInt port = data.port();
            return port.isEmpty()
                    ? LoginProblem.UNREACHED
                    : LoginProblem.ofPsql(
                            failure,
                            new LoginTarget(
                                    data.socketDirectory().orElse("localhost"),
                                    port.getAsInt(),
                                    "postgres",
                                    Files.getOwner(data.path()).getName(),
                                    PoolPassword.NONE,
                                    "pgwatchdog_doctor"));
        } catch (IOException _) {
            return LoginProblem.LOCAL_FILE;
        }
    }

    /// Only a warning, because the other backend may be detached or await its base backup. The check `failover` fails if the
    /// same finding prevents a failover.
    private static CheckFinding login(HostFinding finding, LoginProblem problem) {
        String remedy = finding.trouble().remedy();
        return warn(
                        finding.trouble().cause(),
                        problem == LoginProblem.NOT_REPRODUCED
                                ? remedy
                                : LoginRemedy.of(problem, remedy))
                .undecidedIf(problem == LoginProblem.TIMEOUT);
    }

    /// A backend on whose host there is no node, or only a native one.
    private OptionalInt withoutDaemon(Optional<Status> status) {
        Set<Integer> natives =
                status.map(Status::nodes).orElse(List.of()).stream()
                        .filter(Status.Node::isNative)
                        .map(Status.Node::id)
                        .collect(Collectors.toSet());
        return settings.bridge().backends().stream()
                .filter(BridgeSettings.Backend::isUsed)
                .filter(backend ->
                        BackendHosts.nodesBeside(backend, settings).stream()
                                .allMatch(node -> natives.contains(node.value())))
                .mapToInt(BridgeSettings.Backend::id)
                .findFirst();
    }
}
