package org.pgwatchdog.replication;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.scheduling.Scheduler;
import org.pgwatchdog.replication.observation.Vacancy;
import org.pgwatchdog.replication.report.Outage;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.SynchronousMode;
import org.pgwatchdog.replication.step.Polling;

/// The leader's watch for a cluster without a primary, which is the second way to a promotion besides a vote. It gathers the facts, and
/// [Vacancy] decides. Only one thread may call [#check].
final class VacancyWatch {
    /// How often the leader looks whether there is a primary.
    static final Duration PERIOD = Duration.ofSeconds(2);

    /// The same while this node knows of no running primary.
    private static final Duration CLOSELY = Duration.ofMillis(250);

    /// How long the watch waits for a server whose node is missing.
    private static final Duration MISSING_HOST_GRACE = Duration.ofMillis(100);

    private final ClusterServers databases;
    private final Cluster cluster;
    private final RecordedPrimary authority;
    private final Failovers failovers;
    private final BooleanSupplier switching;
    private final BooleanSupplier membersAreChanging;
    private volatile List<Report.State> states = List.of();
    private long statesSince;

    /// What has been tried so far to fill the present vacancy.
    private @Nullable Failover filling;

    VacancyWatch(
            ClusterServers databases,
            Cluster cluster,
            RecordedPrimary authority,
            Failovers failovers,
            BooleanSupplier switching,
            BooleanSupplier membersAreChanging) {
        this.databases = databases;
        this.cluster = cluster;
        this.authority = authority;
        this.failovers = failovers;
        this.switching = switching;
        this.membersAreChanging = membersAreChanging;
    }

    /// Whether there is a vacancy that a change of the backends may end. Returns at once.
    boolean isAlert() {
        return !failovers.obstacle().isEmpty() || !states.isEmpty();
    }

    boolean promotesByRecord() {
        return databases.limits().synchronous() != SynchronousMode.OFF;
    }

    /// Promotes a standby if that is due, and returns the pause before the next check. Blocks, with a limit.
    Duration check(ClusterView view) {
        if (isVacant(view)) {
            return hasSettled(view) && isStillOpen(view) ? fill(view) : CLOSELY;
        }
        states = List.of();
        filling = null;
        boolean isCalm =
                view.inTouch()
                        && failovers.lost() < 0
                        && cluster.view().primary() == view.primary()
                        && !membersAreChanging.getAsBoolean();
        return isCalm ? PERIOD : CLOSELY;
    }

    private boolean isVacant(ClusterView view) {
        if (!cluster.leads() || !view.inTouch()) {
            databases.forgetCutOff();
            failovers.forget();
            return false;
        }
        if (failovers.isRunning() || switching.getAsBoolean()) {
            return false;
        }
        if (authority.contradicts(view)
                && authority.contradicts(databases.records().read(), view)) {
            // The failover finds the recorded primary, or replaces it.
            return true;
        }
        long term = cluster.leaseTerm();
        Report primary =
                view.primary() < 0
                        ? Report.of(-1, Report.State.STANDBY)
                        : databases.lookUnlessSilent(view.primary());
        if (primary.is(Report.State.PRIMARY)) {
            failovers.primaryRuns(primary.backend(), term);
        }
        if (cluster.isInMaintenance()) {
            failovers.maintenanceIsOn();
        }
        boolean hasNoVoters =
                Outage.isLasting(primary)
                        && databases.records().local().isInUse()
                        && areAllStandbysDown(view);
        return Vacancy.exists(
                view, primary, hasNoVoters, promotesByRecord() || cluster.isInMaintenance());
    }

    private boolean hasSettled(ClusterView view) {
        IntPredicate doubtful = id -> view.primary() < 0 && databases.isMissing(id);
        Collection<Report> reports = databases.lookAtAll(doubtful, MISSING_HOST_GRACE).values();
        // A server that only sometimes answers within the grace must not prolong the wait.
        List<Report.State> now =
                reports.stream()
                        .filter(one -> !doubtful.test(one.backend()))
                        .map(Report::state)
                        .toList();
        if (!now.equals(states)) {
            states = now;
            statesSince = Scheduler.now();
        }
        return failovers.lost() >= 0
                || new Vacancy(
                                view,
                                List.copyOf(reports),
                                reports.stream()
                                        .map(Report::backend)
                                        .filter(databases::isMissing)
                                        .toList(),
                                databases.records().known().base().primary(),
                                authority.contradicts(view),
                                promotesByRecord(),
                                databases.lastPrimary().backend() >= 0)
                        .hasSettled(Polling.since(statesSince));
    }

    private Duration fill(ClusterView view) {
        int lost = failovers.lost();
        if (lost >= 0 && (lost == view.primary() || (filling == null && view.isAttached(lost)))) {
            failovers.lostServerIsBack();
            filling = null;
        }
        if (filling != null) {
            authority.detachIfLost(view);
        }
        String before = failovers.obstacle();
        Failover failover = filling == null ? failovers.forVacancy(formerPrimary(view)) : filling;
        boolean hurries =
                filling == null
                        && failovers.lost() < 0
                        && databases.plan().backends().stream()
                                .allMatch(id ->
                                        view.isAttached(id)
                                                || databases.isMissing(id)
                                                || databases.isRemote(id));
        Reply reply =
                failovers.run(hurries ? failover.inAHurry() : failover, failovers.lost(), PERIOD);
        if (failover.isOvertaken()) {
            filling = null;
            return PERIOD;
        }
        filling = reply.succeeded() ? null : failover;
        String obstacle = failovers.obstacle();
        if (reply.succeeded() || !obstacle.equals(before)) {
            cluster.tell(
                    true,
                    "the cluster had no primary: " + (reply.succeeded() ? reply.text() : obstacle));
        }
        return failover.onlyNeedsTime() ? CLOSELY : PERIOD;
    }

    private boolean areAllStandbysDown(ClusterView view) {
        return view.attached().stream()
                .filter(id -> id != view.primary())
                .allMatch(id -> isStillOpen(view) && staysDown(databases.look(id)));
    }

    private static boolean staysDown(Report server) {
        return Outage.isLasting(server) || Outage.staysStarting(server);
    }

    /// Asking the servers takes time. If the cluster's own failover has begun, it would terminate a primary that was promoted again.
    private boolean isStillOpen(ClusterView vacant) {
        return cluster.view().primary() == vacant.primary() && !cluster.isReplacingPrimary();
    }

    /// The server that keeps its role if it can; negative if there is none.
    private int formerPrimary(ClusterView view) {
        int named = authority.contradicts(view) ? -1 : view.primary();
        return named >= 0 || failovers.lost() >= 0
                ? named
                : databases.records().known().base().primary();
    }
}
