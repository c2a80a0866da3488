package org.pgwatchdog.replication;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.database.ConfigurationFiles;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.database.messages.ProgramFailure;
import org.pgwatchdog.replication.ConfigurationChange.Effect;
import org.pgwatchdog.replication.ConfigurationChange.Outcome;
import org.pgwatchdog.replication.configuration.ConfiguredServer;
import org.pgwatchdog.replication.configuration.ServerResult;
import org.pgwatchdog.replication.configuration.StoredChange;
import org.pgwatchdog.replication.parameters.ServerProfile.Source;
import org.pgwatchdog.replication.sql.Sql;
import org.pgwatchdog.replication.step.Polling;
import org.pgwatchdog.replication.step.StepFailure;
import org.pgwatchdog.session.SessionException;

/// Checks and applies a [ConfigurationChange] on one server of this host. Blocks, with a limit. Thread-safe.
@SuppressWarnings("exports") // The interface is only for the modules of pgwatchdog.
public final class ServerConfigurator implements ConfiguredServer {
    /// How long the server may take to process a reload, and how long a write waits for another step.
    private static final Duration RELOAD = Duration.ofSeconds(5);

    private static final String LOAD_TIME = "SELECT 'loaded', pg_conf_load_time()";

    private final int backend;
    private final LocalServer server;
    private final ConfigurationFiles files;
    private final Supplier<ClusterLogins> logins;
    private final Source owner;
    private final Exclusion exclusion;

    /// Keeps a write apart from starts, rewinds and base backups, which also change the files.
    interface Exclusion {
        void run(ManagedServer.Change write) throws StepFailure, IOException, SessionException;
    }

    /// Nothing was written, because another step is changing the server.
    private static final class BusyException extends IOException {
        private static final long serialVersionUID = 1;

        BusyException() {
            super("the server is being started, rewound or rebuilt");
        }
    }

    /// A change of the files that has been checked, but not made yet.
    interface Edit {
        /// One line for each difference; empty if the files need no change.
        List<String> differences();

        boolean needsRestart();

        default ServerResult.Parameter parameter() {
            return ServerResult.Parameter.NONE;
        }

        /// Changes the files.
        void write() throws IOException;

        /// Has the running server validate the changed files before it loads them.
        void verify() throws IOException;

        /// Restores the files.
        void undo() throws IOException;
    }

    public ServerConfigurator(int backend, LocalServer server, ClusterLogins logins) {
        this(backend, server, () -> logins, ManagedServer.Change::make);
    }

    ServerConfigurator(
            int backend, LocalServer server, Supplier<ClusterLogins> logins, Exclusion exclusion) {
        this.exclusion = exclusion;
        this.backend = backend;
        this.server = server;
        this.files = new ConfigurationFiles(server);
        this.logins = logins;
        this.owner = query -> Sql.askAsOwner(server, query);
    }

    /// The change that gives all servers the access rules of this one.
    ///
    /// @throws IOException if PostgreSQL finds an error in them
    public ConfigurationChange ownRules() throws IOException {
        return RulesEdit.ofOwnFiles(owner, logins.get());
    }

    /// Finds out what the change means for this server.
    ///
    /// @param apply whether to make it. If the server then refuses its owner's login, the change is undone
    public Outcome run(ConfigurationChange change, boolean apply) {
        return change(change, apply).outcome();
    }

    @Override
    public synchronized ServerResult change(ConfigurationChange change, boolean apply) {
        if (!hasFiles()) {
            return skipped("its data directory is empty or is being replaced");
        }
        List<List<String>> loaded = List.of();
        String offline = "PostgreSQL is not running";
        try {
            loaded = server.runs() ? owner.rows(2, LOAD_TIME) : loaded;
        } catch (IOException e) {
            offline = "PostgreSQL does not accept its owner's login: " + reason(e);
        }
        boolean rules = change.kind() == ConfigurationChange.Kind.RULES;
        if (rules && loaded.isEmpty()) {
            return skipped(offline);
        }
        try {
            String systemId = server.data().control().systemId();
            Optional<Source> online = loaded.isEmpty() ? Optional.empty() : Optional.of(owner);
            Edit edit =
                    rules
                            ? new RulesEdit(change, server, owner, logins.get())
                            : new ParameterEdit(
                                    change, files, online, logins.get().plan().members().size());
            if (apply) {
                activate(edit, loaded);
            }
            Effect effect = edit.differences().isEmpty() ? Effect.UNCHANGED : Effect.CHANGED;
            return new ServerResult(
                    new Outcome(backend, effect, edit.differences(), edit.needsRestart()),
                    systemId,
                    online.isEmpty(),
                    edit.parameter());
        } catch (BusyException e) {
            return skipped(reason(e));
        } catch (IOException e) {
            return ServerResult.of(Outcome.refused(backend, reason(e)));
        }
    }

    private ServerResult skipped(String reason) {
        return ServerResult.of(Outcome.skipped(backend, reason));
    }

    /// The server is reloaded even if its files need no change, because it may not have loaded them yet.
    ///
    /// @param loaded empty if the server accepts no login
    private void activate(Edit edit, List<List<String>> loaded) throws IOException {
        try {
            exclusively(edit::write);
            edit.verify();
            files.reload();
            boolean _ =
                    loaded.isEmpty()
                            || Polling.until(
                                    RELOAD, () -> !owner.rows(2, LOAD_TIME).equals(loaded));
        } catch (BusyException e) {
            throw e;
        } catch (IOException e) {
            edit.undo();
            files.reload();
            throw new IOException(
                    reason(e)
                            + (edit.differences().isEmpty()
                                    ? ""
                                    : "; the previous configuration was restored"),
                    e);
        }
    }

    private void exclusively(ManagedServer.Change write) throws IOException {
        var begun = new AtomicBoolean();
        var time = new TimeLimit(RELOAD);
        while (!begun.get()) {
            if (time.spent() || !hasFiles() || Thread.currentThread().isInterrupted()) {
                throw new BusyException();
            }
            try {
                exclusion.run(() -> {
                    if (hasFiles()) {
                        begun.set(true);
                        write.make();
                    }
                });
            } catch (StepFailure | SessionException e) {
                if (begun.get()) {
                    throw new IOException(e.getMessage(), e);
                }
            }
        }
    }

    @Override
    public int backend() {
        return backend;
    }

    @Override
    public LocalServer server() {
        return server;
    }

    @Override
    public boolean hasFiles() {
        return Files.isReadable(server.data().path().resolve("global/pg_control"))
                && !server.hasPendingRewind()
                && !server.isHalfRewound()
                && !server.hasPendingCopy()
                && !server.isHalfReplaced();
    }

    /// Passwords are left out, because `replication_user` can read the digest.
    @Override
    public String digestOfRules(String hba, String ident) {
        return StoredChange.digest(
                RuleText.operatorsRules(RuleText.withoutSecrets(hba))
                        + "\n"
                        + RuleText.rules(ident));
    }

    @Override
    public List<String> intendedDifferences() {
        try {
            return ConfigurationCopy.namesIn(server.configuredValue(ConfigurationCopy.INTENDED));
        } catch (IOException _) {
            return List.of(); // PostgreSQL reports an error if the parameter is not set.
        }
    }

    @Override
    public void storeApplied(String text) throws IOException {
        exclusively(() -> files.storeApplied(text));
    }

    private static String reason(IOException e) {
        return e instanceof FileSystemException ? e.toString() : ProgramFailure.reasonOf(e);
    }
}
