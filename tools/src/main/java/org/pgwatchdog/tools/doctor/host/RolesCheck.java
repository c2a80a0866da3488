package org.pgwatchdog.tools.doctor.host;

import static org.pgwatchdog.tools.doctor.check.CheckFinding.okIfNone;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.warn;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.daemon.failover.DerivedLogins;
import org.pgwatchdog.daemon.failover.ReplicationWiring;
import org.pgwatchdog.daemon.wiring.UserFiles;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.session.Credential;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.tools.doctor.check.CheckRun;
import org.pgwatchdog.vip.TimeBudget;

/// `roles`: clients of Pgpool-II cannot log in as `replication_user`, and no role for checks is left from an earlier key.
record RolesCheck(WatchdogSettings settings, LocalPrerequisites local) {
    private static final String UPDATE =
            "pgwatchdog setup --update-roles on each host, beginning with the primary's";

    List<CheckFinding> look(TimeBudget time) {
        String user = settings.replication().user();
        List<CheckFinding> findings = new ArrayList<>();
        String remedy =
                user.equals(DerivedLogins.PRIVILEGED_ROLE)
                        ? UPDATE
                        : "give the checks another role, set replication_password, and write "
                                + user
                                + ":"
                                + DerivedLogins.BLOCKED
                                + " into pool_passwd";
        exposure(user)
                .map(how ->
                        warn(
                                "the role "
                                        + user
                                        + " can read all files of the database, and "
                                        + how,
                                remedy))
                .ifPresent(findings::add);
        String current =
                new DerivedLogins(settings.auth().key().reveal(), settings.auth().method())
                        .checkRole();
        List<String> used = DerivedLogins.checkUsers(settings.bridge());
        used.stream()
                .filter(role -> DerivedLogins.isCheckRole(role) && !role.equals(current))
                .map(role ->
                        warn(
                                "the checks log in as "
                                        + role
                                        + ", whose password is derived from an earlier key",
                                UPDATE))
                .forEach(findings::add);
        findings.addAll(CheckRun.querying("roles", time, () -> obsoleteRoles(used, current)));
        return okIfNone(findings, "clients of Pgpool-II cannot log in as " + user);
    }

    private List<CheckFinding> obsoleteRoles(List<String> used, String current) {
        return checkRoles().stream()
                .filter(role -> !used.contains(role) && !role.equals(current))
                .map(role ->
                        warn(
                                "the role "
                                        + role
                                        + " has a password that is derived from an earlier key",
                                "when no host uses it any more, in the database postgres on the primary: DROP OWNED BY "
                                        + role
                                        + "; DROP ROLE "
                                        + role))
                .toList();
    }

    /// How clients of Pgpool-II can log in as this user; empty if they cannot.
    private Optional<String> exposure(String user) {
        Credential entry;
        try {
            entry =
                    DerivedLogins.entryOf(
                            user, settings.bridge().passwordFile(), UserFiles.keyFile());
        } catch (IOException unreadable) {
            return Optional.of("may be reachable through Pgpool-II: " + unreadable.getMessage());
        }
        if (DerivedLogins.isBlocked(entry)) {
            return Optional.empty();
        }
        return Optional.of(
                entry instanceof Credential.None
                        ? "is not blocked in pool_passwd: Pgpool-II can pass a client's password on to PostgreSQL"
                        : "is reachable through Pgpool-II, because its password is in pool_passwd");
    }

    /// The roles for checks that the PostgreSQL of this host has. The check `replication` reports a server that does not answer.
    private List<String> checkRoles() {
        List<String> roles = new ArrayList<>();
        for (Map.Entry<Integer, LocalServer> server :
                ReplicationWiring.serversOf(settings).entrySet()) {
            try {
                roles.addAll(
                        local.of(server.getKey(), server.getValue())
                                .rolesBeginningWith(DerivedLogins.CHECK_PREFIX));
            } catch (IOException _) {
                return List.of();
            }
        }
        return roles.stream().filter(DerivedLogins::isCheckRole).distinct().toList();
    }
}
