package org.pgwatchdog.tools.setup;

import static org.pgwatchdog.daemon.failover.DerivedLogins.PRIVILEGED_ROLE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.pgwatchdog.bridge.conf.ReplicationSettings;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.daemon.failover.DerivedLogins;
import org.pgwatchdog.daemon.wiring.UserFiles;
import org.pgwatchdog.replication.ReplicationPlan;
import org.pgwatchdog.replication.RoleLookup;
import org.pgwatchdog.session.Credential;
import org.pgwatchdog.session.FailureKind;
import org.pgwatchdog.session.PoolPassword;
import org.pgwatchdog.session.SessionException;
import org.pgwatchdog.wire.auth.AuthMethod;
import org.pgwatchdog.wire.auth.PeerAuthentication;
import org.pgwatchdog.wire.auth.WatchdogKey;

/// The lines of the configuration that say which PostgreSQL roles are used with `manage_replication`, and where the password of
/// the privileged role is.
///
/// In a new cluster the checks have a role of their own, and the privileged role's password is in a file that Pgpool-II does
/// not read. A cluster whose checks log in as the privileged role stays as it is until `--update-roles`.
final class RoleLines {
    private static final String PASSWORD = "replication_password";
    private static final List<String> CHECK_USERS = List.of("sr_check_user", "health_check_user");

    /// A login has a short time limit, which a busy host can miss. After this many, the cluster is assumed to be new.
    private static final int LOGIN_ATTEMPTS = 4;

    private final Configuration conf;
    private final SetupRequest request;
    private final SetupKey key;
    private final Path file;
    private Optional<String> filePassword = Optional.empty();
    private Optional<String> doubt = Optional.empty();
    private boolean sharesRole;

    RoleLines(Configuration conf, SetupRequest request, SetupKey key) {
        this.conf = conf;
        this.request = request;
        this.key = key;
        this.file = conf.ownDirectory().resolve(ReplicationSettings.PASSWORD_FILE);
    }

    /// Empty if there is no usable key, which [ConfigValidation] reports.
    Optional<DerivedLogins> logins() {

        try {
            return key.value().map(text -> new DerivedLogins(text, method()));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private AuthMethod method() {
        return conf.text("wd_auth_method").filter("md5"::equalsIgnoreCase).isPresent()
                ? AuthMethod.MD5
                : AuthMethod.HMAC_SHA256;
    }

    /// The key for requests to the other nodes. There must be [#logins].
    PeerAuthentication authentication() {
        return new PeerAuthentication(WatchdogKey.of(key.value().orElseThrow()), method());
    }

    /// The password in pgwatchdog's own file, after [#addTo]; empty if that file is not used.
    Optional<String> filePassword() {
        return filePassword;
    }

    /// The password of `replication_user` in clear text; empty if it is not known.
    String password(ReplicationPlan plan) throws IOException {
        PoolPassword source =
                filePassword
                        .map(text ->
                                new PoolPassword(
                                        PASSWORD, text, Optional.empty(), UserFiles.keyFile()))
                        .orElse(plan.password());
        return source.resolve(plan.user()) instanceof Credential.Clear(String text) ? text : "";
    }

    /// Whether this host had a wrong key, so that what was derived from it is replaced as well.
    boolean followsNewKey() {
        return key.isReplaced() && request.replication().editsPostgres();
    }

    /// Asks a server of the cluster that this new host joins. If it has the privileged role but no role for the checks, this
    /// host must use the privileged role for them, as the other hosts do.
    void join(String host, int port) {
        Optional<DerivedLogins> logins = logins();
        if (logins.isEmpty() || request.replication().updatesRoles()) {
            return;
        }
        PoolPassword password = DerivedLogins.clear(logins.get().password());
        String checkRole = logins.get().checkRole();
        for (int attempt = 0; attempt < LOGIN_ATTEMPTS; attempt++) {
            try {
                sharesRole =
                        !RoleLookup.at(host, port, PRIVILEGED_ROLE, password, checkRole).exists();
                return;
            } catch (SessionException failed) {
                if (failed.kind() == FailureKind.REFUSES) {
                    return; // The cluster is new, and that host has not been set up yet.
                }
                if (attempt == LOGIN_ATTEMPTS - 1 && failed.kind() == FailureKind.UNSEEN) {
                    doubt =
                            Optional.of(
                                    "the roles on "
                                            + host
                                            + " could not be checked ("
                                            + failed.getMessage()
                                            + "). If the cluster exists already, run pgwatchdog setup --update-roles"
                                            + " on the primary's host before you start this one");
                }
            }
        }
    }

    /// A note for the operator if [#join] got no answer.
    Optional<String> doubt() {
        return doubt;
    }

    /// @param forPool gets the lines for pgpool.conf
    /// @param isNew whether `setup` writes the backends of this host
    void addTo(OwnFile own, Map<String, String> forPool, boolean isNew) throws IOException {
        Optional<DerivedLogins> logins = logins();
        if (logins.isEmpty()) {
            return;
        }
        String checkRole = sharesRole ? PRIVILEGED_ROLE : logins.get().checkRole();
        for (String name : CHECK_USERS) {
            Optional<String> user = conf.text(name).filter(text -> !text.equals("nobody"));
            if (user.isEmpty() ? isNew : !user.get().equals(checkRole) && isReplaced(user.get())) {
                forPool.put(name, checkRole);
                if (conf.ownValue(name).isPresent()) {
                    own.require(name, checkRole, "the role for checks");
                }
            }
        }
        boolean checksNeedEntry =
                CHECK_USERS.stream()
                        .map(name -> forPool.getOrDefault(name, conf.text(name).orElse("")))
                        .anyMatch(PRIVILEGED_ROLE::equals);
        if (conf.text("replication_user").orElse(PRIVILEGED_ROLE).equals(PRIVILEGED_ROLE)) {
            filePassword = choosePassword(logins.get(), checksNeedEntry);
        }
        if (filePassword.isPresent()) {
            own.require(
                    PASSWORD,
                    "file:" + request.inHost(file),
                    "outside pool_passwd, so that clients of Pgpool-II cannot log in as this role");
        }
    }

    private boolean isReplaced(String checkUser) throws IOException {
        boolean isAsked = request.replication().updatesRoles();
        return DerivedLogins.isCheckRole(checkUser)
                ? isAsked || followsNewKey() || entryOf(checkUser) instanceof Credential.None
                : isAsked && checkUser.equals(PRIVILEGED_ROLE);
    }

    private Optional<String> choosePassword(DerivedLogins logins, boolean checksNeedEntry)
            throws IOException {
        Optional<String> configured = conf.text(PASSWORD);
        if (configured.isPresent()) {
            if (!configured.get().equals("file:" + request.inHost(file))) {
                return Optional.empty();
            }
            return Optional.of(storedPassword().orElse(logins.password()));
        }
        Credential entry = entryOf(PRIVILEGED_ROLE);
        if (entry instanceof Credential.None || DerivedLogins.isBlocked(entry)) {
            return checksNeedEntry
                    ? Optional.empty()
                    : Optional.of(storedPassword().orElse(logins.password()));
        }
        return request.replication().updatesRoles()
                        && entry instanceof Credential.Clear(String text)
                ? Optional.of(DerivedLogins.isDerived(entry) ? text : "TEXT" + text)
                : Optional.empty();
    }

    /// The text of pgwatchdog's own password file; empty if it is missing, or was derived from a key that is being replaced.
    private Optional<String> storedPassword() throws IOException {
        return Optional.of(Files.exists(file) ? Files.readString(file) : "")
                .map(text -> text.replaceFirst("[\\r\\n]+$", ""))
                .filter(text -> !text.isEmpty())
                .filter(text ->
                        !(followsNewKey() && DerivedLogins.isDerived(new Credential.Clear(text))));
    }

    /// The change of pgwatchdog's own password file, after [#addTo].
    Optional<FileChange> passwordFile(FileChange.Access access) {
        return filePassword.map(password -> FileChange.of(file, password + "\n", access));
    }

    /// Whether the configuration, as it was before this run, reads the privileged role's password from `pool_passwd`. The
    /// running programs then need that entry until they are restarted.
    boolean neededPoolEntry() {
        return conf.text(PASSWORD).isEmpty() || namesPrivilegedRole(CHECK_USERS.stream());
    }

    /// Whether a login that `setup` does not change uses the privileged role.
    boolean hasOtherUse() {
        return namesPrivilegedRole(
                Stream.concat(
                        Stream.of("wd_lifecheck_user", "recovery_user"),
                        IntStream.range(0, BackendStatuses.BACKENDS_MAX)
                                .mapToObj(id -> "health_check_user" + id)));
    }

    private boolean namesPrivilegedRole(Stream<String> parameters) {
        return parameters
                .flatMap(name -> Stream.of(conf.value(name), conf.poolValue(name)))
                .anyMatch(Optional.of(PRIVILEGED_ROLE)::equals);
    }

    /// Pgpool-II's password file; empty if it uses none.
    Optional<Path> poolPasswd() {
        return Optional.of(conf.value("pool_passwd").orElse("pool_passwd"))
                .filter(name -> !name.isEmpty())
                .map(name -> request.onDisk(conf.poolFile().toAbsolutePath().resolveSibling(name)));
    }

    Credential entryOf(String user) throws IOException {
        return DerivedLogins.entryOf(user, poolPasswd(), UserFiles.keyFile());
    }
}
