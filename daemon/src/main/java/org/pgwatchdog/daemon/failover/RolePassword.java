package org.pgwatchdog.daemon.failover;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.pgwatchdog.bridge.conf.KeyFile;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.replication.Cluster;
import org.pgwatchdog.replication.Prerequisites;
import org.pgwatchdog.replication.ReplicationPlan;
import org.pgwatchdog.replication.RoleLookup;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.session.Credential;
import org.pgwatchdog.session.FailureKind;
import org.pgwatchdog.session.PoolPassword;
import org.pgwatchdog.session.SessionException;

/// This node's part in changing the password of `replication_user`.
///
/// A role has only one password, so the primary decides which one is valid: [#setOnPrimary] changes it there, and each node
/// then stores the password that the primary accepts ([#follow]). Established connections are not affected. All methods
/// block, with a limit. One thread at a time.
public final class RolePassword {
    private static final String UPDATE_ROLES =
            "; run pgwatchdog setup --update-roles on each host first, beginning with the primary's";

    private final WatchdogSettings settings;
    private final ReplicationPlan plan;
    private final Supplier<List<ReplicationPlan.Member>> members;
    private final Map<Integer, LocalServer> servers;
    private final Cluster cluster;

    RolePassword(
            WatchdogSettings settings,
            Supplier<ReplicationPlan> current,
            Map<Integer, LocalServer> servers,
            Cluster cluster) {
        this.settings = settings;
        this.plan = current.get();
        this.members = () -> current.get().members();
        this.servers = servers;
        this.cluster = cluster;
    }

    /// Whether the password was derived from a key. Any other password was chosen by the operator.
    public boolean isDerived() throws IOException {
        return plan.user().equals(DerivedLogins.PRIVILEGED_ROLE)
                && (settings.replication().passwordFile().isPresent()
                        || plan.password().configured().isEmpty())
                && DerivedLogins.isDerived(plan.password().resolve(plan.user()));
    }

    /// Whether this node has a password at all. A node without a backend does not need one.
    public boolean exists() throws IOException {
        return !(plan.password().resolve(plan.user()) instanceof Credential.None);
    }

    /// Checks that this node can take part in a change.
    ///
    /// @throws IOException with the obstacle and its remedy
    public void requireChangeable() throws IOException {
        if (isDerived()) {
            if (DerivedLogins.checkUsers(settings.bridge()).contains(plan.user())) {
                throw new IOException("the health checks log in as " + plan.user() + UPDATE_ROLES);
            }
            if (!Files.isWritable(file())) {
                throw new IOException("the service user cannot write " + file());
            }
            for (ReplicationPlan.Member member : members.get()) {
                if (!cluster.hasDaemon(member.backend())) {
                    throw new IOException(
                            "no pgwatchdog runs on the host of backend "
                                    + member.backend()
                                    + ", so the password cannot be changed there");
                }
            }
        } else if (!usesCheckRole()) {
            return;
        }
        if (cluster.view().primary() < 0) {
            throw new IOException("the cluster has no primary; see pgwatchdog status");
        }
    }

    /// Whether the health checks log in as a role that belongs to a key.
    public boolean usesCheckRole() {
        return DerivedLogins.checkUsers(settings.bridge()).stream()
                .anyMatch(DerivedLogins::isCheckRole);
    }

    /// If the primary is on this host, sets the password and creates the role for health checks that belong to this key.
    public void setOnPrimary(String key) throws IOException {
        int primary = cluster.view().primary();
        LocalServer server = servers.get(primary);
        if (server == null || !(isDerived() || usesCheckRole())) {
            return;
        }
        DerivedLogins logins = loginsOf(key);
        Prerequisites needs = new Prerequisites(plan, primary, server);
        Map<String, String> passwords = new HashMap<>();
        if (isDerived()) {
            passwords.put(plan.user(), logins.password());
        }
        if (usesCheckRole()) {
            passwords.put(logins.checkRole(), logins.checkPassword());
        }
        needs.grant(usesCheckRole() ? needs.ofCheckRole(logins.checkRole()) : List.of(), passwords);
    }

    /// Stores the password of the first of these keys that the primary accepts. That is the old key until the password is
    /// changed, and again if a failover has lost the change.
    public void follow(List<String> keys) throws IOException {
        int backend = cluster.view().primary();
        Optional<ReplicationPlan.Member> primary =
                members.get().stream().filter(member -> member.backend() == backend).findFirst();
        if (!isDerived() || primary.isEmpty()) {
            return;
        }
        for (String key : keys) {
            String password = loginsOf(key).password();
            if (accepts(primary.get(), plan.user(), DerivedLogins.clear(password))) {
                store(password);
                return;
            }
        }
    }

    /// Stores the password of this key after [#setOnPrimary]. A host without a backend does so without a login, because
    /// pg_hba.conf need not admit it.
    public void adopt(String key) throws IOException {
        if (!servers.isEmpty()) {
            follow(List.of(key));
        } else if (isDerived()) {
            store(loginsOf(key).password());
        }
    }

    /// Whether this host has a backend, and the primary refuses the stored password.
    public boolean isOutdated() throws IOException {
        int backend = servers.isEmpty() ? -1 : cluster.view().primary();
        for (ReplicationPlan.Member member : members.get()) {
            if (member.backend() == backend && isDerived()) {
                return !accepts(member, plan.user(), plan.password());
            }
        }
        return false;
    }

    /// The node's own file comes last, so that both are written again if the process ends in between.
    private void store(String password) throws IOException {
        if (!isStored(password)) {
            for (LocalServer server : servers.values()) {
                server.usePassword(password);
            }
            KeyFile.overwrite(file(), password);
        }
    }

    /// What is missing until the logins of this key work from this host, and would still work after a failover.
    ///
    /// @return empty if nothing is missing
    public Optional<String> unconfirmed(String key) throws IOException {
        if (servers.isEmpty() || !(isDerived() || usesCheckRole())) {
            return Optional.empty();
        }
        ClusterView view = cluster.view();
        DerivedLogins logins = loginsOf(key);
        if (view.primary() < 0) {
            return Optional.of("the cluster has no primary");
        }
        if (isDerived() && !isStored(logins.password())) {
            return Optional.of("the primary does not accept the new password");
        }
        for (ReplicationPlan.Member member : members.get()) {
            if (view.isAttached(member.backend())
                    && !(isDerived()
                            ? accepts(member, plan.user(), plan.password())
                            : accepts(
                                    member,
                                    logins.checkRole(),
                                    DerivedLogins.clear(logins.checkPassword())))) {
                return Optional.of(
                        "backend "
                                + member.backend()
                                + " does not accept the new password; if it is a standby, it may not have replayed the change yet");
            }
        }
        return Optional.empty();
    }

    private boolean isStored(String password) throws IOException {
        return plan.password().resolve(plan.user()) instanceof Credential.Clear(String stored)
                && stored.equals(password);
    }

    private static boolean accepts(
            ReplicationPlan.Member server, String user, PoolPassword password) throws IOException {
        try {
            return RoleLookup.at(server.host(), server.port(), user, password, user).exists();
        } catch (SessionException failed) {
            if (failed.kind() == FailureKind.REFUSES) {
                return false;
            }
            throw new IOException(
                    "backend " + server.backend() + " cannot be reached: " + failed.getMessage(),
                    failed);
        }
    }

    private DerivedLogins loginsOf(String key) {
        return new DerivedLogins(key, settings.auth().method());
    }

    private Path file() throws IOException {
        return settings.replication()
                .passwordFile()
                .orElseThrow(() ->
                        new IOException(
                                "the password of "
                                        + plan.user()
                                        + " is in pool_passwd"
                                        + UPDATE_ROLES));
    }
}
