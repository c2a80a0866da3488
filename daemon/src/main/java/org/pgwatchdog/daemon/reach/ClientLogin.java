package org.pgwatchdog.daemon.reach;

import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.time.Duration;
import java.util.List;
import org.pgwatchdog.daemon.status.ClientService;
import org.pgwatchdog.replication.rules.SynchronousStandbys;
import org.pgwatchdog.session.FailureKind;
import org.pgwatchdog.session.LoginLine;
import org.pgwatchdog.session.LoginTarget;
import org.pgwatchdog.session.PgSession;
import org.pgwatchdog.session.SessionException;

/// Logs in like a client, and asks whether the server that answers could commit a write.
///
/// It writes nothing. A test commit would produce WAL on an idle cluster, and would leave a waiting session behind each time
/// that commits hang.
final class ClientLogin {
    /// The time limit for the login, and again for the query.
    private static final Duration LIMIT = Duration.ofSeconds(3);

    /// The comment makes Pgpool-II send the query where it sends writes. A read-only default of the probe's own role or
    /// database says nothing about applications. Without `pg_monitor`, `sync_state` is null.
    private static final String QUERY =
            """
            /*NO LOAD BALANCE*/ SELECT pg_catalog.pg_is_in_recovery(),
              (SELECT setting = 'on' AND source IN ('configuration file', 'command line', 'global')
                 FROM pg_catalog.pg_settings WHERE name = 'default_transaction_read_only'),
              CASE WHEN pg_catalog.current_setting('synchronous_commit') NOT IN ('local', 'off')
                   THEN pg_catalog.current_setting('synchronous_standby_names') END,
              (SELECT count(*) FROM pg_catalog.pg_stat_replication WHERE sync_state IN ('sync', 'quorum')),
              EXISTS (SELECT FROM pg_catalog.pg_stat_replication WHERE sync_state IS NULL),
              EXISTS (SELECT FROM pg_catalog.pg_stat_activity
                       WHERE wait_event = 'SyncRep' AND state_change < now() - interval '2 s')
            """;

    /// Pgpool-II's errors that affect every role. They have no SQLSTATE of their own, and are not translated.
    private static final List<String> POOL_OUTAGES =
            List.of(
                    "not accepting any new connections",
                    "all backend nodes are down",
                    "failed to create a backend");

    private static final String TOO_MANY_CONNECTIONS = "53300";

    /// The functions of PostgreSQL that enforce the `CONNECTION LIMIT` of one role and of one database.
    private static final List<String> OWN_LIMITS =
            List.of("InitializeSessionUserId", "CheckMyDatabase");

    private ClientLogin() {}

    /// Makes one attempt. Blocks, with a limit.
    static ClientService attempt(LoginTarget target) {
        String place = target.host() + " port " + target.port();
        try (var line = new LoginLine("client-probe", target, LoginTarget.Limits.of(LIMIT));
                PgSession session = line.open()) {
            return judge(session.ask(QUERY, LIMIT), place);
        } catch (SessionException e) {
            return affectsEveryRole(e)
                    ? ClientService.notServed(place + ": " + e.getMessage())
                    : ClientService.unknown(
                            "the check as "
                                    + target.user()
                                    + " failed at "
                                    + place
                                    + ": "
                                    + e.getMessage());
        }
    }

    private static ClientService judge(List<List<String>> rows, String place) {
        if (rows.size() != 1
                || rows.getFirst().size() != 6
                || !rows.getFirst().get(3).matches("[0-9]{1,9}")) {
            return ClientService.unknown("the answer from " + place + " is not understood");
        }
        List<String> row = rows.getFirst();
        boolean standby = row.get(0).equals("t");
        boolean readOnly = row.get(1).equals("t");
        int required = SynchronousStandbys.of(row.get(2)).count();
        int confirming = Integer.parseInt(row.get(3));
        boolean standbysHidden = row.get(4).equals("t");
        boolean commitsWait = row.get(5).equals("t");
        if (standby) {
            return ClientService.notServed("writes to " + place + " reach a standby");
        }
        if (readOnly) {
            return ClientService.notServed("default_transaction_read_only is on in the primary");
        }
        if (required > 0 && standbysHidden) {
            return ClientService.unknown(
                    "a primary answers, but sr_check_user needs pg_monitor to see whether commits complete");
        }
        return commitsWait || confirming < required
                ? ClientService.notServed("commits wait for a synchronous standby")
                : ClientService.served("a writable primary answers at " + place);
    }

    private static boolean isUnreachable(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof ConnectException
                || failure instanceof NoRouteToHostException
                || (cause != null && isUnreachable(cause));
    }

    /// Any other error may be due to the probe's own role. If the backends reject it, Pgpool-II reports an internal error or
    /// just closes the connection.
    private static boolean affectsEveryRole(SessionException e) {
        String state = e.sqlState().orElse("");
        String message = String.valueOf(e.getMessage());
        boolean noAnswer = e.kind() == FailureKind.DOWN && (e.isTimeout() || isUnreachable(e));
        return noAnswer
                || e.kind() == FailureKind.PASSING
                || (state.equals(TOO_MANY_CONNECTIONS) && !OWN_LIMITS.contains(e.routine()))
                || POOL_OUTAGES.stream().anyMatch(message::contains);
    }
}
