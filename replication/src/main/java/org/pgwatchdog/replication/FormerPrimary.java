package org.pgwatchdog.replication;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.Confirmations;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.SynchronousSet.Step;

/// Keeps a new primary from committing alone while the server that it has replaced is about to follow it, as after a switchover.
/// No other server could replace a primary that commits alone. One thread uses an instance.
final class FormerPrimary {
    /// How long after the promotion commits may wait for the former primary.
    private static final Duration PATIENCE = Duration.ofSeconds(8);

    /// How long commits wait for its report. After that, an earlier report is used if it is not older than [#REPORT_AGE].
    private static final Duration ANSWER = Duration.ofMillis(500);

    private static final Duration REPORT_AGE = Duration.ofSeconds(3);

    private final ManagedServer primary;
    private final ClusterServers databases;
    private final Cluster cluster;
    private Set<Integer> replaced = Set.of();
    private long version = -1;
    private TimeLimit patience = new TimeLimit(Duration.ZERO);

    FormerPrimary(ManagedServer primary, ClusterServers databases, Cluster cluster) {
        this.primary = primary;
        this.databases = databases;
        this.cluster = cluster;
    }

    /// Whether this step must wait. Every step of the primary must be passed here. Blocks briefly.
    boolean postpones(Step step, Confirmations own) {
        if (!(step instanceof Step.Store(ClusterRecord expected, ClusterRecord next))
                || expected.primary() != next.primary()) {
            return false;
        }
        note(expected);
        boolean goesAlone =
                next.standbys().isEmpty()
                        && !expected.standbys().isEmpty()
                        && next.forked().isEmpty();
        // Otherwise the step may correct a record that is no longer true.
        boolean acknowledgesNothing =
                !own.setting().isEmpty()
                        && own.senders().stream()
                                .noneMatch(one -> one.streaming() && one.confirms());
        return goesAlone && acknowledgesNothing && !patience.spent() && isAboutToFollow();
    }

    /// Only the version that the promotion has written names the former primary.
    private void note(ClusterRecord record) {
        if (!record.replaced().isEmpty() && record.version() != version) {
            version = record.version();
            replaced = record.replaced();
            patience = new TimeLimit(PATIENCE);
        }
    }

    private boolean isAboutToFollow() {
        // Only the leader receives messages from every host often enough to detect a failure.
        List<Integer> expected =
                replaced.stream()
                        .filter(databases.names()::containsKey)
                        .filter(databases.limits()::isEligible)
                        .filter(id -> !cluster.leads() || cluster.isHostAlive(id))
                        .toList();
        var _ = databases.lookAt(expected, ANSWER);
        return expected.stream()
                .flatMap(id -> databases.recent(id, REPORT_AGE).stream())
                .anyMatch(former -> isStandby(former) && primary.report().hasAllOf(former));
    }

    /// PostgreSQL 12 and 13 are restarted when their isolation ends.
    private static boolean isStandby(Report former) {
        boolean restarts =
                former.is(Report.State.STARTING) || former.is(Report.State.CRASHED_STANDBY);
        return former.is(Report.State.STANDBY) || (restarts && !former.has(Flag.ISOLATED));
    }
}
