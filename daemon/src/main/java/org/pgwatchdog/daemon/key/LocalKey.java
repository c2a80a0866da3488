package org.pgwatchdog.daemon.key;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.pgwatchdog.bridge.conf.KeyFile;
import org.pgwatchdog.bridge.conf.PgpoolConf;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.command.time.PeriodicWatch;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.failover.RolePassword;
import org.pgwatchdog.daemon.status.NoticeLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries out the steps of a key change on this node. All state is in the [KeyFile], which takes effect by an ordinary
/// reload, so a restart at any moment continues in the same stage. Thread-safe.
///
/// While the node has two keys, it checks every second whether the primary still accepts its database password. It
/// therefore gets the new password even if the node that directs the change fails right after the password was set.
public final class LocalKey implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LocalKey.class);
    private static final String CODE = "KEY_CHANGE";

    /// How long a step waits for another one. After that it fails.
    private static final Duration TURN = Duration.ofSeconds(10);

    /// How long the standbys may take to replay the new password. After that the step fails.
    private static final Duration REPLAY = Duration.ofSeconds(15);

    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final Node node;
    private final ReentrantLock lock = new ReentrantLock();
    private final PeriodicWatch watch =
            new PeriodicWatch("role-password", this::followPrimary, PAUSE);

    /// What it needs of its node.
    ///
    /// @param files the configuration files
    /// @param settings the settings in force
    /// @param password empty without `manage_replication`
    public record Node(
            List<Path> files,
            Supplier<WatchdogSettings> settings,
            Supplier<ControlAnswer> reload,
            Optional<RolePassword> password,
            NoticeLog notices) {}

    public LocalKey(Node node) {
        this.node = node;
    }

    /// Resumes following the primary's password if a change was in progress when the last process ended.
    public void start() {
        watch.runIf(!auth().accepted().isEmpty() && node.password().isPresent());
    }

    /// Blocks, with a limit.
    ///
    /// @param key the new key; ignored by [KeyStep#INSPECT]
    /// @throws IOException with the obstacle and its remedy
    KeyState take(KeyStep step, String key) throws IOException {
        if (!Waits.until(TURN, Duration.ofMillis(20), lock::tryLock)) {
            throw new IOException("another step of a key change has not finished");
        }
        try {
            Path file = file();
            KeyFile now = KeyFile.read(file);
            KeyFile next = after(step, now, key);
            if (!next.equals(now)) {
                next.write(file);
            }
            if (step == KeyStep.INSPECT || !isInForce(next)) {
                load(next, file);
            }
            if (!next.equals(now)) {
                tell(next.stage());
            }
            Optional<RolePassword> password = node.password();
            if (password.isPresent()) {
                passwordStep(step, password.get(), key);
            }
            return stateOf(next, password);
        } finally {
            start();
            lock.unlock();
        }
    }

    /// The content of the key file after a step.
    static KeyFile after(KeyStep step, KeyFile now, String key) throws IOException {
        if (step == KeyStep.INSPECT) {
            return now;
        }
        if (now.pendingKey().filter(pending -> !pending.equals(key)).isPresent()) {
            throw new IOException("a change to another key is in progress");
        }
        if (now.key().equals(key)) {
            return step == KeyStep.FINISH ? KeyFile.of(key) : now;
        }
        if (step == KeyStep.ACCEPT) {
            Optional<String> objection = Keys.objection(key);
            if (objection.isPresent()) {
                throw new IOException("the new key is refused: " + objection.get());
            }
            return new KeyFile(now.key(), KeyFile.Stage.ACCEPTS_NEW, key);
        }
        if (step == KeyStep.SWITCH && now.stage() == KeyFile.Stage.ACCEPTS_NEW) {
            return new KeyFile(key, KeyFile.Stage.ACCEPTS_OLD, now.key());
        }
        throw new IOException("an earlier step of the change is missing");
    }

    private Path file() throws IOException {
        Path file =
                KeyFile.pathIn(PgpoolConf.read(node.files()))
                        .orElseThrow(() ->
                                new IOException(
                                        "wd_authkey is not in a file of its own; run pgwatchdog setup --authkey"
                                                + " there, and enter the current key"));
        if (!Files.isWritable(file)) {
            throw new IOException("the service user cannot write " + file);
        }
        return file;
    }

    private void load(KeyFile keys, Path file) throws IOException {
        ControlAnswer answer = node.reload().get();
        if (!answer.done()) {
            throw new IOException(answer.text());
        }
        if (!isInForce(keys)) {
            throw new IOException(
                    auth().key().isEqualTo(keys.key())
                            ? "wd_authkey_accepted is set; complete that change of the key first"
                            : file + " does not contain the key that the daemon uses");
        }
    }

    private boolean isInForce(KeyFile keys) {
        return auth().key().isEqualTo(keys.key()) && auth().accepted().isEqualTo(keys.other());
    }

    private static void passwordStep(KeyStep step, RolePassword password, String key)
            throws IOException {
        switch (step) {
            case INSPECT -> password.requireChangeable();
            case SET_PASSWORD -> password.setOnPrimary(key);
            case CONFIRM_PASSWORD -> confirm(password, key);
            case ACCEPT, SWITCH, FINISH -> {}
        }
    }

    private static void confirm(RolePassword password, String key) throws IOException {
        if (!Waits.until(REPLAY, PAUSE, () -> unconfirmed(password, key).isEmpty())) {
            Optional<String> missing = unconfirmed(password, key);
            if (missing.isPresent()) {
                throw new IOException(missing.get());
            }
        }
    }

    /// A server that does not answer in time is asked again, like one that has not replayed the change.
    private static Optional<String> unconfirmed(RolePassword password, String key) {
        try {
            password.adopt(key);
            return password.unconfirmed(key);
        } catch (IOException failed) {
            return Optional.of(String.valueOf(failed.getMessage()));
        }
    }

    private static KeyState stateOf(KeyFile keys, Optional<RolePassword> password)
            throws IOException {
        String pending = keys.pendingKey().orElse("");
        if (password.isEmpty() || !password.get().exists()) {
            return new KeyState(pending, KeyState.Password.UNUSED, false);
        }
        return new KeyState(
                pending,
                password.get().isDerived() ? KeyState.Password.DERIVED : KeyState.Password.CHOSEN,
                password.get().usesCheckRole());
    }

    private void followPrimary() {
        if (!lock.tryLock()) {
            return;
        }
        try {
            WatchdogSettings.Auth keys = auth();
            RolePassword password = node.password().orElseThrow();
            if (!keys.accepted().isEmpty() && password.isOutdated()) {
                password.follow(List.of(keys.key().reveal(), keys.accepted().reveal()));
            }
        } catch (IOException failed) {
            LOG.debug("the database password will be checked again: {}", failed.getMessage());
        } finally {
            lock.unlock();
        }
    }

    private void tell(KeyFile.Stage stage) {
        node.notices()
                .tell(
                        CODE,
                        NoticeLevel.INFO,
                        switch (stage) {
                            case ACCEPTS_NEW ->
                                    "this node accepts a new key beside the current one";
                            case ACCEPTS_OLD -> "this node uses the new key";
                            case SINGLE -> "this node no longer accepts the old key";
                        });
    }

    private WatchdogSettings.Auth auth() {
        return node.settings().get().auth();
    }

    @Override
    public void close() {
        watch.close();
    }
}
