package org.pgwatchdog.replication;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.time.Duration;
import java.util.List;
import org.pgwatchdog.database.ConfigurationFiles;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.database.messages.ProgramFailure;
import org.pgwatchdog.replication.ConfigurationChange.Effect;
import org.pgwatchdog.replication.ConfigurationChange.Outcome;
import org.pgwatchdog.replication.ServerProfile.Source;

/// Checks and applies a [ConfigurationChange] on one server of this host. Blocks, with a limit. Thread-safe.
public final class ServerConfigurator {
    /// How long the server may take to process a reload.
    private static final Duration RELOAD = Duration.ofSeconds(5);

    private static final String LOAD_TIME = "SELECT 'loaded', pg_conf_load_time()";

    private final int backend;
    private final LocalServer server;
    private final ConfigurationFiles files;
    private final ClusterLogins logins;
    private final Source owner;

    /// A change of the files that has been checked, but not made yet.
    interface Edit {
        /// One line for each difference; empty if the files need no change.
        List<String> differences();

        boolean needsRestart();

        /// Changes the files, and has PostgreSQL validate them before it loads them.
        void write() throws IOException;

        /// Restores the files.
        void undo() throws IOException;
    }

    public ServerConfigurator(int backend, LocalServer server, ClusterLogins logins) {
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
        return RulesEdit.ofOwnFiles(owner, logins);
    }

    /// Finds out what the change means for this server.
    ///
    /// @param apply whether to make it. If the server then refuses its owner's login, the change is undone
    public Outcome run(ConfigurationChange change, boolean apply) {
        if (!server.runs() || files.hasStartOverrides()) {
            return Outcome.skipped(
                    backend, "PostgreSQL is not running, or has not rejoined the cluster yet");
        }
        synchronized (this) {
            List<List<String>> loaded;
            try {
                loaded = owner.rows(2, LOAD_TIME);
            } catch (IOException e) {
                return Outcome.skipped(
                        backend, "PostgreSQL does not accept its owner's login: " + reason(e));
            }
            try {
                Edit edit =
                        change.kind() == ConfigurationChange.Kind.RULES
                                ? new RulesEdit(change, server, owner, logins)
                                : new ParameterEdit(
                                        change, files, owner, logins.plan().members().size());
                if (apply) {
                    activate(edit, loaded);
                }
                Effect effect = edit.differences().isEmpty() ? Effect.UNCHANGED : Effect.CHANGED;
                return new Outcome(backend, effect, edit.differences(), edit.needsRestart());
            } catch (IOException e) {
                return Outcome.refused(backend, reason(e));
            }
        }
    }

    /// The server is reloaded even if its files need no change, because it may not have loaded them yet.
    private void activate(Edit edit, List<List<String>> loaded) throws IOException {
        try {
            edit.write();
            files.reload();
            boolean _ = Polling.until(RELOAD, () -> !owner.rows(2, LOAD_TIME).equals(loaded));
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

    private static String reason(IOException e) {
        return e instanceof FileSystemException ? e.toString() : ProgramFailure.reasonOf(e);
    }
}
