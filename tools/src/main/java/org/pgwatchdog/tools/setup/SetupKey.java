package org.pgwatchdog.tools.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.bridge.conf.KeyFile;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.daemon.key.Keys;
import org.pgwatchdog.tools.client.LocalDaemon;
import org.pgwatchdog.tools.client.Status;

/// The cluster's key as this host has it, and as it will have it after `setup`. A key from the command line goes into a file
/// of its own, so that the rest of the configuration contains no secret.
final class SetupKey {
    static final String FILE = "authkey";

    private static final String FILE_PREFIX = "file:";

    private final SetupRequest request;
    private final Path file;
    private final Optional<KeyFile> present;
    private final Optional<String> given;

    SetupKey(Configuration conf, SetupRequest request) throws SetupRefusal {
        if (request.key().filter(String::isBlank).isPresent()) {
            throw new SetupRefusal("the key of --authkey is empty");
        }
        this.request = request;
        this.file = conf.ownDirectory().resolve(FILE);
        this.present = read(conf);
        this.given =
                request.generatesKey() && present.isEmpty()
                        ? Optional.of(Keys.generate())
                        : request.key();
    }

    /// A file that is unusable counts as no key. [ConfigValidation] reports it, unless `--authkey` replaces it.
    private Optional<KeyFile> read(Configuration conf) {
        Optional<String> written =
                conf.ownValue("wd_authkey").isEmpty() && Files.exists(file)
                        ? Optional.of(FILE_PREFIX + file)
                        : conf.text("wd_authkey");
        if (written.filter(text -> text.startsWith(FILE_PREFIX)).isEmpty()) {
            return written.map(KeyFile::of);
        }
        Path named = conf.readFile().resolveSibling(written.get().substring(FILE_PREFIX.length()));
        try {
            return Optional.of(KeyFile.read(request.onDisk(named.toAbsolutePath())))
                    .filter(keys -> !keys.key().isEmpty());
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /// The key after `setup`; empty if there is none.
    Optional<String> value() {
        return isReplaced() ? given : present.map(KeyFile::key).or(() -> given);
    }

    /// Whether this host has a key, and gets another one. Both keys of an unfinished change count as the present key.
    boolean isReplaced() {
        return given.isPresent()
                && present.filter(keys -> !List.of(keys.key(), keys.other()).contains(given.get()))
                        .isPresent();
    }

    /// Adds the line of the configuration.
    ///
    /// @return the change of the key file, if there is one
    Optional<FileChange> addTo(OwnFile own, FileChange.Access access) {
        if (given.isPresent() || Files.exists(file)) {
            own.put(
                    "wd_authkey",
                    FILE_PREFIX + request.inHost(file),
                    "the key of --authkey, the same on all nodes",
                    given.isPresent());
        }
        boolean isChanging =
                !isReplaced()
                        && Files.exists(file)
                        && present.flatMap(KeyFile::pendingKey).isPresent();
        return given.filter(_ -> !isChanging).map(key -> FileChange.of(file, key + "\n", access));
    }

    /// A node that gets another key is cut off from its peers at its next start.
    void refuseToSplit(WatchdogSettings settings) throws SetupRefusal {
        if (!isReplaced()) {
            return;
        }
        int self = settings.cluster().localId().value();
        boolean hasPeers =
                LocalDaemon.of(settings).status().map(Status::nodes).orElse(List.of()).stream()
                        .anyMatch(node ->
                                node.id() != self
                                        && node.reachable()
                                        && !node.role().equals("down"));
        if (hasPeers) {
            throw new SetupRefusal(
                    "this host belongs to a running cluster that has another key. To change the key of the"
                            + " whole cluster, run pgwatchdog change-key. If only this host has the wrong key,"
                            + " stop pgwatchdog here and repeat this command");
        }
    }

    /// The warning about a weak key, if the key is weak.
    Optional<String> warning() {
        return value().flatMap(Keys::weakness)
                .map(why ->
                        "the key is weak, because "
                                + why
                                + ": it can be guessed from one captured packet. A new cluster gets a strong key"
                                + " with --generate-authkey, a running cluster with pgwatchdog change-key");
    }

    /// The text that shows the key to the operator; empty unless the operator has asked for a generated key.
    String announcement() {
        return value().filter(_ -> request.generatesKey())
                .map(key ->
                        (present.isPresent() ? "This host keeps its key." : "A key was generated.")
                                + " Enter it when setup asks for the key on the other hosts:\n  "
                                + key)
                .orElse("");
    }
}
