package org.pgwatchdog.tools.setup;

import static org.pgwatchdog.daemon.failover.DerivedLogins.PRIVILEGED_ROLE;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.pgwatchdog.command.files.DurableFiles;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.daemon.failover.DerivedLogins;
import org.pgwatchdog.daemon.parameters.NodeParameters;
import org.pgwatchdog.replication.RemoteFile;
import org.pgwatchdog.session.SessionException;

/// The copies of pool_hba.conf and of `primary_ip` that `setup` keeps in the data directory. A new host reads them from the primary,
/// because it can log in to PostgreSQL before it is a member of the cluster. Each host stores its own copies, which a base
/// backup leaves in place.
final class SharedFiles {
    private static final String RULES = "pgwatchdog.pool_hba";
    private static final String PRIMARY_IP = "pgwatchdog.primary_ip";

    /// How long a new host waits for a primary that is being set up at the same time.
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private static final Duration PAUSE = Duration.ofSeconds(2);

    /// A login has a short time limit, which a busy host can miss.
    private static final int ATTEMPTS = 3;

    private SharedFiles() {}

    /// Stores the rules in this data directory. A rule with a password among its options is stored as one that rejects its clients.
    static SetupPlan.Action storeRules(Path dataDirectory, String rules) {
        String withoutSecrets =
                rules.replaceAll(
                        "(?md)^([^#\n]*?[ \t])(?:ldap|pam)[ \t].*passwd=.*$",
                        "$1reject   # copy this rule from another host; it contains a password");
        return store(dataDirectory, RULES, withoutSecrets);
    }

    /// Stores the primary address in this data directory, or removes the one that the cluster no longer has.
    static SetupPlan.Action storePrimaryIp(Path dataDirectory, Optional<String> address) {
        if (address.isPresent()) {
            return store(dataDirectory, PRIMARY_IP, address.get() + "\n");
        }
        return () -> {
            DurableFiles.delete(dataDirectory.resolve(PRIMARY_IP));
            return "";
        };
    }

    private static SetupPlan.Action store(Path dataDirectory, String name, String text) {
        FileChange copy =
                new FileChange(
                        dataDirectory.resolve(name),
                        text.getBytes(StandardCharsets.ISO_8859_1),
                        new FileChange.Access.Like(dataDirectory.resolve("PG_VERSION")),
                        false);
        return () -> {
            if (!copy.isDone()) {
                Optional<Path> _ = copy.write();
            }
            return "";
        };
    }

    /// Reads the rules on another host.
    ///
    /// @param waits whether to repeat a login that the server has refused
    /// @return empty if that host has no copy
    static Optional<String> readRules(String host, int port, DerivedLogins logins, boolean waits)
            throws SessionException {
        return read(host, port, logins, RULES, waits);
    }

    /// Reads the primary address on another host; empty if it has none.
    static Optional<String> readPrimaryIp(String host, int port, DerivedLogins logins)
            throws SessionException {
        return read(host, port, logins, PRIMARY_IP, false).map(String::strip);
    }

    /// Reads the cluster-wide parameters, which the daemon stores; empty if it is of an earlier release.
    static Optional<String> readParameters(String host, int port, DerivedLogins logins)
            throws SessionException {
        return read(host, port, logins, NodeParameters.FILE, false)
                .map(text ->
                        new String(
                                text.getBytes(StandardCharsets.ISO_8859_1),
                                StandardCharsets.UTF_8));
    }

    private static Optional<String> read(
            String host, int port, DerivedLogins logins, String name, boolean waits)
            throws SessionException {
        TimeLimit limit = new TimeLimit(PATIENCE);
        for (int attempt = 1; ; attempt++) {
            try {
                return RemoteFile.read(
                        host, port, PRIVILEGED_ROLE, DerivedLogins.clear(logins.password()), name);
            } catch (SessionException failed) {
                boolean repeats =
                        failed.kind().isAnswer()
                                ? waits && !limit.spent() && Waits.sleep(PAUSE)
                                : failed.isTimeout() && attempt < ATTEMPTS;
                if (!repeats) {
                    throw failed;
                }
            }
        }
    }
}
