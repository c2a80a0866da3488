package org.pgwatchdog.daemon.service;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.bridge.conf.ConfEntry;
import org.pgwatchdog.bridge.conf.PgpoolConf;
import org.pgwatchdog.command.Account;

/// Finds out whether a user can influence what root reads as the configuration of a node. A configuration names commands and
/// further files, so root must not act on it with its own privileges in that case.
public final class ConfigurationTrust {
    private static final String SECRET_FILE = "file:";

    private ConfigurationTrust() {}

    /// Whether the user can change one of the configuration files or their includes, or can redirect the path of a file with
    /// secrets. Owning such a file is harmless, because its content is only a value. Only root may ask this.
    ///
    /// @param files at least one, in the order of `-f`
    public static boolean isOpenTo(Account user, List<Path> files) throws IOException {
        PgpoolConf conf = PgpoolConf.read(files);
        for (Path file : conf.files()) {
            if (user.canChange(file)) {
                return true;
            }
        }
        for (ConfEntry entry : conf.entries()) {
            Optional<String> name = secretFile(entry);
            if (name.isPresent() && user.canRedirect(conf.directory().resolve(name.get()))) {
                return true;
            }
        }
        return false;
    }

    private static Optional<String> secretFile(ConfEntry entry) {
        return entry.value().startsWith(SECRET_FILE)
                ? Optional.of(entry.value().substring(SECRET_FILE.length()))
                : Optional.of(entry.value()).filter(_ -> entry.key().equals("pool_passwd"));
    }
}
