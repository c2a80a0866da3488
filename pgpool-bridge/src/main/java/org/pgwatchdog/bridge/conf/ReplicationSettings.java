package org.pgwatchdog.bridge.conf;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/// How pgwatchdog manages the replication between the backends.
///
/// @param managed `manage_replication`
/// @param user `replication_user`
/// @param password `replication_password` as written: clear, `TEXT…` or `AES…`; empty = look it up in `pool_passwd`;
///     `file:PATH` if it is in the [#passwordFile]
/// @param options `replication_options`
/// @param slotLimit `replication_slot_limit` in bytes; the default if it is a percentage
/// @param autoCopy `replication_auto_copy`
public record ReplicationSettings(
        boolean managed,
        String user,
        Secret password,
        String options,
        long slotLimit,
        boolean autoCopy) {
    /// The name of the file in which `setup` stores the password of `replication_user`.
    public static final String PASSWORD_FILE = "role_password";

    static final String MANAGE = "manage_replication";

    /// Words that pgwatchdog writes into `primary_conninfo` itself, or that must not stand there.
    private static final Pattern RESERVED =
            Pattern.compile(
                    "(^|\\s)(host|hostaddr|port|user|password|passfile|dbname|application_name|replication)\\s*=");

    private static final Pattern OPTIONS = Pattern.compile("( *[a-z_]+ *= *[^\\s'\\\\]+)* *");
    private static final int OPTIONS_LENGTH_MAX = 500;

    static final List<OwnParameter> OWN =
            List.of(
                    Parameter.flag(MANAGE, false).clusterWide(),
                    Parameter.text("replication_user", "pgwatchdog").clusterWide(),
                    Parameter.text("replication_password", "").hidden().perHost(),
                    Parameter.shaped(
                                    "replication_options",
                                    words ->
                                            words.length() <= OPTIONS_LENGTH_MAX
                                                    && OPTIONS.matcher(words).matches()
                                                    && !RESERVED.matcher(words).find(),
                                    "libpq connection parameters, such as 'sslmode=verify-full';"
                                            + " no address, user or password")
                            .clusterWide(),
                    Parameter.flag("replication_auto_copy", false).clusterWide());

    static ReplicationSettings of(ConfigValues values) {
        return new ReplicationSettings(
                values.flag(MANAGE),
                values.text("replication_user"),
                Secret.of(values.text("replication_password")),
                values.text("replication_options").strip(),
                SlotSettings.limitBytes(values),
                values.flag("replication_auto_copy"));
    }

    /// The file that `setup` has written for the password; empty if the password is anywhere else.
    public Optional<Path> passwordFile() {
        return SecretFile.namedBy(password.reveal())
                .filter(name -> name.endsWith(PASSWORD_FILE))
                .map(Path::of);
    }

    /// The `application_name` that a backend has as a standby.
    public static String nameOf(BridgeSettings.Backend backend) {
        return backend.applicationName().isEmpty()
                ? "backend" + backend.id()
                : backend.applicationName();
    }

    /// Checks whether the other settings let it work.
    static void judge(ConfigValues values, BridgeSettings bridge) {
        if (!values.flag(MANAGE)) {
            return;
        }
        obstacle(values, bridge).ifPresent(why -> values.problem(MANAGE, why, "off"));
        if (values.isMissing("wd_authkey")) {
            values.problem(
                    "wd_authkey",
                    "is not set, and manage_replication is on: any host could request the"
                            + " promotion of a standby",
                    "a key, the same on all nodes");
        }
        if (values.text("replication_user").isEmpty()) {
            values.problem(
                    "replication_user",
                    "is empty, and manage_replication is on",
                    "a PostgreSQL user, such as 'pgwatchdog'");
        }
        for (String key : List.of("failover_command", "follow_primary_command")) {
            if (!values.text(key).isEmpty()) {
                values.warning(key, "is not run, because manage_replication is on", "''");
            }
        }
        Set<String> names = new HashSet<>();
        for (BridgeSettings.Backend backend : bridge.backends()) {
            if (backend.isUsed() && !names.add(nameOf(backend).toLowerCase(Locale.ROOT))) {
                values.problem(
                        "backend_application_name" + backend.id(),
                        "is also the name of another backend",
                        "a unique name");
            }
        }
    }

    private static Optional<String> obstacle(ConfigValues values, BridgeSettings bridge) {
        if (values.isLegacy()) {
            return Optional.of("does not work with watchdog_protocol = '3'");
        }
        if (bridge.mode() == BridgeSettings.Mode.OFF) {
            return Optional.of(
                    "does not work with bridge_mode = 'off': no failure would be detected");
        }
        if (bridge.clusteringMode() != BridgeSettings.ClusteringMode.STREAMING_REPLICATION) {
            return Optional.of("needs backend_clustering_mode = 'streaming_replication'");
        }
        return bridge.backends().stream()
                .filter(backend -> backend.flag().alwaysPrimary())
                .findFirst()
                .map(backend -> "does not work with ALWAYS_PRIMARY in backend_flag" + backend.id());
    }
}
