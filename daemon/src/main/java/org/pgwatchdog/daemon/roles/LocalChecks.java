package org.pgwatchdog.daemon.roles;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.daemon.loop.CoreAnswers;
import org.pgwatchdog.daemon.readiness.PrimaryLogin;
import org.pgwatchdog.daemon.status.KnownProblem;
import org.pgwatchdog.daemon.status.MonitorReport;
import org.pgwatchdog.replication.fitness.FindingKind;
import org.pgwatchdog.replication.fitness.Role;
import org.pgwatchdog.replication.rules.HostFinding;
import org.pgwatchdog.vip.aws.AwsProblem;
import org.pgwatchdog.vip.drift.MonitorKind;
import org.pgwatchdog.vip.drift.MonitorState;

/// Produces the findings that make the holder of a role hand it over. Thread-safe; only [#repeat] blocks.
final class LocalChecks {
    /// How often the login to the primary is tried.
    private static final Duration LOGIN = Duration.ofSeconds(15);

    /// The same on a leader that is refused, so that a handover never rests on one attempt.
    private static final Duration LOGIN_AGAIN = Duration.ofSeconds(4);

    /// The same on the other nodes of an idle cluster. A reload of the primary ends that state, and a planned move repeats the login.
    private static final Duration LOGIN_IDLE = Duration.ofMinutes(2);

    private static final String DOCTOR = "run pgwatchdog doctor on its host";

    private final RoleNode node;
    private volatile int primary = -1;
    private volatile Optional<HostFinding> refusal = Optional.empty();
    private volatile long loginAt = System.nanoTime();

    LocalChecks(RoleNode node) {
        this.node = node;
    }

    /// Starts the login to the primary if it is due.
    void update(int currentPrimary, boolean leads) {
        primary = currentPrimary;
        Duration interval = leads && refusal.isPresent() ? LOGIN_AGAIN : LOGIN;
        if (!leads && node.notices().activity().isIdle()) {
            interval = LOGIN_IDLE;
        }
        if (node.replication().isPresent() && System.nanoTime() - loginAt > interval.toNanos()) {
            loginAt = System.nanoTime();
            boolean _ = Task.tryRun("primary-login", 1, this::logIn);
        }
    }

    private void logIn() {
        WatchdogSettings settings = node.settings().get();
        if (node.replication().isPresent() && settings.local().present()) {
            refusal = PrimaryLogin.check(settings, node.options(), primary);
            refusal.ifPresent(_ -> node.notices().activity().noteChange());
        }
    }

    /// The contribution of this class to the findings of the host.
    List<HostFinding> findings() {
        String name = "node " + node.id();
        return Stream.of(
                        refusal.filter(one -> one.backend() == primary),
                        blocked(Role.LEADER, FindingKind.VIP_BLOCKED, "the virtual IP"),
                        blocked(
                                Role.PRIMARY,
                                FindingKind.PRIMARY_ADDRESS_BLOCKED,
                                "the primary address"),
                        address(Role.PRIMARY)
                                .flatMap(one -> one.failure().get())
                                .map(why ->
                                        FindingKind.PRIMARY_ADDRESS_FAILED.onHost(
                                                name + " lacks the primary address, because " + why,
                                                DOCTOR)),
                        node.termination()
                                .get()
                                .map(why ->
                                        FindingKind.HOST_ENDING.onHost(
                                                "the host of " + name + " is about to stop: " + why,
                                                "")))
                .flatMap(Optional::stream)
                .toList();
    }

    private Optional<HostFinding> blocked(Role role, FindingKind kind, String subject) {
        String cause = "clients cannot reach " + subject + " on node " + node.id() + ": ";
        return address(role)
                .flatMap(LocalChecks::blockage)
                .map(why -> kind.onHost(cause + why, DOCTOR));
    }

    /// All findings of this host. A stopped Pgpool-II is among them even if the node may lead without one.
    List<HostFinding> all() {
        List<HostFinding> found = new ArrayList<>(node.readiness().localFindings());
        // Only the comparison with the leader has these.
        node.readiness().last().hosts().stream()
                .filter(host -> host.node() == node.id().value())
                .flatMap(host -> host.findings().stream())
                .filter(one -> one.kind() == FindingKind.POOL_REFUSES_CLIENTS)
                .forEach(found::add);
        if (node.poolDown().getAsBoolean()) {
            found.add(
                    FindingKind.POOL_STOPPED.onHost(
                            "Pgpool-II does not run on node " + node.id(), "start it"));
        }
        return found;
    }

    /// Why the address of this role serves no client on this host.
    Optional<String> outage(Role role) {
        return role.outage(all())
                .map(one -> one.trouble().cause())
                .or(() -> address(role).flatMap(LocalChecks::diversion));
    }

    /// Repeats the checks for a role. A change that affects all hosts may not have been noticed here yet.
    ///
    /// @return whether they have finished in time, and the address of the role could be assigned
    boolean repeat(Role role) {
        var time = new TimeLimit(RoleRequests.RECHECK_MAX);
        List<CompletableFuture<Boolean>> checks = new ArrayList<>();
        address(role).ifPresent(one -> checks.addAll(one.monitors().recheck()));
        if (role == Role.LEADER) {
            checks.add(Task.start("role-recheck", this::repeatPoolChecks).result());
        }
        return checks.stream()
                .allMatch(one -> CoreAnswers.await(one, time.remaining()).orElse(false));
    }

    private boolean repeatPoolChecks() {
        logIn();
        List<HostFinding> found = all();
        if (Role.LEADER.outage(found).isEmpty() && Role.LEADER.assess(found, primary).isUnfit()) {
            var _ = node.readiness().fresh();
        }
        return true;
    }

    private Optional<RoleNode.Address> address(Role role) {
        return Optional.ofNullable(node.addresses().get(role));
    }

    /// A diverted address counts only if this host could not assign it. A rival would also take it from the next holder.
    private static Optional<String> blockage(RoleNode.Address address) {
        List<KnownProblem> problems = address.monitors().lastingProblems();
        return problems.stream()
                .filter(one -> one.code() == AwsProblem.Code.SOURCE_DEST_CHECK.number())
                .findFirst()
                .map(KnownProblem::text)
                .or(() -> problems.isEmpty() ? Optional.empty() : diversion(address))
                .or(() ->
                        Optional.of("AWS directs it elsewhere, and this node cannot change that")
                                .filter(_ -> address.monitors().isAssumptionWrong()));
    }

    private static Optional<String> diversion(RoleNode.Address address) {
        return diversion(address.monitors().monitors()).filter(_ -> address.held().getAsBoolean());
    }

    /// Present if everything at AWS that should lead to the holder leads elsewhere, and is not being repaired.
    static Optional<String> diversion(List<MonitorReport> monitors) {
        List<MonitorReport> paths =
                monitors.stream()
                        .filter(one -> !one.kind().equals(MonitorKind.ADDRESS.label()))
                        .filter(one -> !one.kind().equals(MonitorKind.RESOLUTION.label()))
                        .toList();
        Set<String> lost =
                Set.of(MonitorState.Status.DRIFT.label(), MonitorState.Status.CONTESTED.label());
        return paths.stream().allMatch(one -> lost.contains(one.state()))
                ? paths.stream().findFirst().map(one -> one.name() + " does not lead to the holder")
                : Optional.empty();
    }
}
