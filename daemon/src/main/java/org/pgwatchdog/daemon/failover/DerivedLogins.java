package org.pgwatchdog.daemon.failover;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.pgwatchdog.bridge.conf.BridgeSettings;
import org.pgwatchdog.session.Credential;
import org.pgwatchdog.session.PoolPassword;
import org.pgwatchdog.wire.auth.AuthMethod;
import org.pgwatchdog.wire.auth.PeerAuthentication;
import org.pgwatchdog.wire.auth.WatchdogKey;

/// The PostgreSQL logins that every host derives from the cluster's key, so that only the key has to be copied between hosts.
///
/// The role for health checks has a different name for each key. A running Pgpool-II keeps the password that it has once read
/// from `pool_passwd`, so the password of that role can never change. A new key gets a new role instead.
public final class DerivedLogins {
    /// The default of `replication_user`. A password is derived only for this role.
    public static final String PRIVILEGED_ROLE = "pgwatchdog";

    /// How the names of the roles for health checks begin.
    public static final String CHECK_PREFIX = "pgwatchdog_check_";

    /// An entry for `pool_passwd` that no password matches. Pgpool-II prefers the entry to a password that the client has
    /// sent, so it cannot log in at a backend as that user.
    public static final String BLOCKED = "md5" + "0".repeat(32);

    private static final int SUFFIX_LENGTH = 6;

    private final PeerAuthentication digests;

    /// @param key not empty
    public DerivedLogins(String key, AuthMethod method) {
        this.digests = new PeerAuthentication(WatchdogKey.of(key), method);
    }

    /// The password of [#PRIVILEGED_ROLE].
    public String password() {
        return digests.digest("password of " + PRIVILEGED_ROLE);
    }

    public String checkRole() {
        return CHECK_PREFIX + digests.digest("name of the check role").substring(0, SUFFIX_LENGTH);
    }

    public String checkPassword() {
        return digests.digest("password of the check role");
    }

    /// Whether this is the role for health checks of some key.
    public static boolean isCheckRole(String name) {
        return name.matches(CHECK_PREFIX + "[0-9a-f]{" + SUFFIX_LENGTH + "}");
    }

    /// Whether a password has the form of one that was derived from some key.
    public static boolean isDerived(Credential password) {
        return password instanceof Credential.Clear(String text)
                && text.matches("([0-9a-f]{32}){1,2}");
    }

    /// Whether an entry of `pool_passwd` is [#BLOCKED].
    public static boolean isBlocked(Credential entry) {
        return entry instanceof Credential.Md5Hash(String hash) && BLOCKED.equals("md5" + hash);
    }

    /// The entry of a user in `pool_passwd`.
    public static Credential entryOf(String user, Optional<Path> poolPasswd, Optional<Path> keyFile)
            throws IOException {
        return new PoolPassword("pool_passwd", "", poolPasswd, keyFile).resolve(user);
    }

    /// A password in clear text, for a login.
    public static PoolPassword clear(String password) {
        return new PoolPassword(
                "replication_password", "TEXT" + password, Optional.empty(), Optional.empty());
    }

    /// The users of the replication check and of all health checks.
    public static List<String> checkUsers(BridgeSettings bridge) {
        return checkLogins(bridge).map(BridgeSettings.Login::user).distinct().toList();
    }

    /// The logins of the streaming replication check and of the health checks.
    public static Stream<BridgeSettings.Login> checkLogins(BridgeSettings bridge) {
        return Stream.concat(
                Stream.of(bridge.replication().login()),
                bridge.backends().stream()
                        .filter(BridgeSettings.Backend::isUsed)
                        .map(backend -> backend.healthCheck().login()));
    }
}
