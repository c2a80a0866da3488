package org.pgwatchdog.replication;

import java.util.List;
import org.pgwatchdog.replication.sql.Sql;
import org.pgwatchdog.session.LoginTarget;
import org.pgwatchdog.session.PoolPassword;
import org.pgwatchdog.session.SessionException;

/// The result of one login at a server over the network, which looks for a role there.
///
/// @param isStandby whether the server is in recovery
/// @param exists whether the server has the role
public record RoleLookup(boolean isStandby, boolean exists) {
    /// Logs in as `user` and looks for `role`. Blocks for a few seconds at most.
    ///
    /// @throws SessionException if the server cannot be reached or refuses the login
    public static RoleLookup at(
            String host, int port, String user, PoolPassword password, String role)
            throws SessionException {
        LoginTarget login =
                new LoginTarget(
                        host, port, ReplicationPlan.DATABASE, user, password, "pgwatchdog_roles");
        try (Sql sql = new Sql(() -> List.of(login), false)) {
            List<String> row =
                    sql.ask("SELECT pg_is_in_recovery()::int, " + exists(role) + "::int")
                            .getFirst();
            return new RoleLookup(row.getFirst().equals("1"), row.getLast().equals("1"));
        }
    }

    /// The SQL expression for whether a role exists.
    static String exists(String role) {
        return "EXISTS (SELECT FROM pg_roles WHERE rolname = " + Sql.literal(role) + ")";
    }
}
