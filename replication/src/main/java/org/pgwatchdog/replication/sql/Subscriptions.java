package org.pgwatchdog.replication.sql;

import java.util.List;
import java.util.function.Predicate;
import org.pgwatchdog.command.CommandOutcome;
import org.pgwatchdog.replication.rules.Details;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.session.SessionException;

/// Warns of the subscriptions of a primary that confirm changes to their publisher before a standby has them. The publisher does not
/// send such changes again, so they are missing after a failover. Each subscription has its own `synchronous_commit`, which is
/// `off` by default. Thread-safe.
///
/// The warning does not come with [Details.Flag#COMMITS_LOCALLY]. That flag applies `replication_max_loss` to a failover, which could
/// then be refused although the standbys have every commit that a client was told of.
final class Subscriptions {
    /// An expression that shows whether a subscription is running. It locks no table. Before PostgreSQL 14, only a superuser may read
    /// the setting.
    static final String ANY_RUNS =
            """
            has_column_privilege('pg_subscription', 'subsynccommit', 'SELECT') AND EXISTS (SELECT FROM pg_stat_get_subscription(NULL))\
            """;

    /// `DROP SUBSCRIPTION` can lock the catalog for as long as it waits for the publisher. That must not delay a report.
    private static final String UNSAFE =
            """
            SET LOCAL lock_timeout = '100ms';
            SELECT quote_ident(subname), quote_ident(datname), lower(subsynccommit)
            FROM pg_subscription JOIN pg_database d ON d.oid = subdbid
            WHERE subenabled AND lower(subsynccommit) IN ('local', 'off', 'false', 'no', '0', 'remote_write') ORDER BY 2, 1 LIMIT 1000\
            """;

    private final Sql sql;
    private volatile List<Subscription> unsafe = List.of();

    private record Subscription(String name, String database, String level) {
        static Subscription of(List<String> row) {
            return new Subscription(
                    CommandOutcome.printable(row.get(0)),
                    CommandOutcome.printable(row.get(1)),
                    row.get(2));
        }

        boolean isLocal() {
            return !level.equals("remote_write");
        }
    }

    Subscriptions(Sql sql) {
        this.sql = sql;
    }

    /// Brings the findings up to date. A finding remains while its subscription is reconnecting, and while the catalog is locked.
    ///
    /// @param relevant whether the server is a primary whose commits can wait for a standby
    /// @param anyRuns the current value of [#ANY_RUNS]
    void update(boolean relevant, boolean anyRuns) throws SessionException {
        if (!relevant) {
            unsafe = List.of();
        } else if (anyRuns || !unsafe.isEmpty()) {
            sql.tryAsk(UNSAFE)
                    .ifPresent(rows -> unsafe = rows.stream().map(Subscription::of).toList());
        }
    }

    /// Adds the findings to the details of a report.
    Details addTo(Details details) {
        return details.with(
                        warning(
                                Trouble.Code.COMMITS_LOCALLY,
                                Subscription::isLocal,
                                "a failover can skip changes of the publisher without an error"))
                .with(
                        warning(
                                Trouble.Code.NOT_DURABLE,
                                one -> !one.isLocal(),
                                "changes of the publisher can be skipped if the standby loses power together with the primary"));
    }

    private Trouble warning(Trouble.Code code, Predicate<Subscription> concerns, String effect) {
        List<Subscription> found = unsafe.stream().filter(concerns).toList();
        if (found.isEmpty()) {
            return Trouble.NONE;
        }
        Subscription first = found.getFirst();
        String more =
                found.size() > 1
                        ? " (and " + (found.size() - 1) + " more; see pg_subscription)"
                        : "";
        return new Trouble(
                code,
                "synchronous_commit = %s is set for subscription %s in database %s%s, so %s"
                        .formatted(first.level(), first.name(), first.database(), more, effect),
                "unless this is intended, run ALTER SUBSCRIPTION %s SET (synchronous_commit = on) in that database"
                        .formatted(first.name()));
    }
}
