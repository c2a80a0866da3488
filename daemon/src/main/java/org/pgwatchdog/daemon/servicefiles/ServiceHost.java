package org.pgwatchdog.daemon.servicefiles;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pgwatchdog.bridge.access.PoolTraces;
import org.pgwatchdog.bridge.conf.ConfProblem;
import org.pgwatchdog.bridge.conf.PgpoolConf;
import org.pgwatchdog.bridge.conf.SettingsDiff;
import org.pgwatchdog.bridge.conf.SettingsResult;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.daemon.wiring.LifecheckWiring;
import org.pgwatchdog.daemon.wiring.PoolProgram;
import org.pgwatchdog.daemon.wiring.RunOptions;
import org.pgwatchdog.lifecheck.detect.ProcessSight;
import org.pgwatchdog.lifecheck.probe.LocalPgpoolProbe;
import org.pgwatchdog.replication.parameters.Confidential;

/// What the classes of this package need of their node.
///
/// @param settings returns the settings in force
/// @param reloader is not called before the daemon has started
public record ServiceHost(
        RunOptions options,
        Supplier<WatchdogSettings> settings,
        Supplier<Reloader> reloader,
        RootRequests root) {
    /// The option with which Pgpool-II reads another file than pool_hba.conf.
    static final String RULES_OPTION = "-a|--hba-file";

    /// The same for `.pgpoolkey`.
    static final String KEY_OPTION = "-k|--key-file";

    /// The reload of the daemon.
    public interface Reloader {
        /// What a reload with these settings would apply.
        ///
        /// @throws IOException if it would refuse them
        SettingsDiff compare(WatchdogSettings next) throws IOException;

        /// Reads the files, and applies what needs no restart.
        void reload() throws IOException;
    }

    Reloader daemon() {
        return reloader.get();
    }

    /// The settings that the daemon would read.
    ///
    /// @throws IOException with the first error
    SettingsResult.Loaded load(PgpoolConf conf) throws IOException {
        return switch (WatchdogSettings.load(conf, options.nodeId())) {
            case SettingsResult.Loaded loaded -> loaded;
            case SettingsResult.Invalid(List<ConfProblem> problems) ->
                    throw new IOException(describe(problems.getFirst()));
        };
    }

    /// A value that is only being tried has no line, and a command can contain a password.
    static String describe(ConfProblem problem) {
        return new ConfProblem(
                        problem.source().filter(source -> source.line() > 0),
                        problem.key(),
                        problem.value().map(value -> Confidential.shown(problem.key(), value)),
                        problem.wrong(),
                        problem.valid())
                .toString();
    }

    boolean isForPool(String parameter) {
        return SettableParameters.isForPool(parameter, settings.get().bridge().mode());
    }

    PoolTraces traces() {
        return PoolTraces.of(settings.get().local());
    }

    LocalPgpoolProbe probe() {
        return new LocalPgpoolProbe(LifecheckWiring.localOf(settings.get()));
    }

    /// When the running Pgpool-II read its files; empty if it does not run.
    Optional<Instant> poolStart() {
        return traces().incarnation().map(_ -> modified(traces().pidFile()));
    }

    public boolean poolHasClients() {
        return traces().occupancy().contains(true);
    }

    /// Whether Pgpool-II can decrypt passwords without a restart. It reads its key only when it starts.
    boolean poolHasKey() {
        Optional<Path> key = options.keyFile().filter(Files::exists);
        return poolStart()
                .map(start -> key.isPresent() && !modified(key.get()).isAfter(start))
                .orElse(true);
    }

    /// The beginning of the epoch if the file does not exist.
    static Instant modified(Path file) {
        try {
            return Files.getLastModifiedTime(file).toInstant();
        } catch (IOException _) {
            return Instant.EPOCH;
        }
    }

    /// The program of the running Pgpool-II, or else the installed one.
    Path poolProgram() throws IOException {
        return poolProcess()
                .flatMap(ProcessHandle.Info::command)
                .map(Path::of)
                .filter(Files::isExecutable)
                .or(() -> PoolProgram.installedFile(Path.of("/")))
                .orElseThrow(() ->
                        new IOException(
                                "could not find the program pgpool, which validates its parameters"));
    }

    private Optional<ProcessHandle.Info> poolProcess() {
        return probe().process() instanceof ProcessSight.Running(long pid)
                ? ProcessHandle.of(pid).map(ProcessHandle::info)
                : Optional.empty();
    }

    /// Requires that the command line of the running Pgpool-II names no other file in place of this one.
    ///
    /// @param option a regular expression for the spellings of the option
    void requirePoolReads(String option, Path file) throws IOException {
        Optional<String> named = namedFile(poolProcess(), option);
        if (named.isPresent() && !file.toString().equals(named.get())) {
            throw new IOException(
                    "Pgpool-II reads " + named.get() + ", but pgwatchdog would use " + file);
        }
    }

    /// The argument of that option in the command line of a process.
    static Optional<String> namedFile(Optional<ProcessHandle.Info> process, String option) {
        String arguments =
                " "
                        + process.flatMap(ProcessHandle.Info::arguments)
                                .map(words -> String.join(" ", words))
                                .orElse("");
        Matcher named = Pattern.compile(" (?:" + option + ")[ =]?(\\S+)").matcher(arguments);
        return named.find() ? Optional.of(named.group(1)) : Optional.empty();
    }
}
