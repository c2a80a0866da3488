package org.pgwatchdog.daemon;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.pgwatchdog.bridge.conf.ConfProblem;
import org.pgwatchdog.bridge.conf.SettingsResult;
import org.pgwatchdog.bridge.conf.StandardFiles;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.command.OrphanReaper;
import org.pgwatchdog.command.ProcessPriority;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.hosts.ClusterHosts;
import org.pgwatchdog.daemon.logging.LogSetup;
import org.pgwatchdog.daemon.service.FallbackConfiguration;
import org.pgwatchdog.daemon.service.SystemdNotifier;
import org.pgwatchdog.daemon.wiring.OpenCluster;
import org.pgwatchdog.daemon.wiring.RunOptions;
import org.pgwatchdog.daemon.wiring.StartupFailure;
import org.pgwatchdog.daemon.wiring.UserFiles;
import org.pgwatchdog.session.HostNames;
import org.pgwatchdog.vip.SystemCalls;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// `pgwatchdog run`: the daemon in the foreground.
final class RunCommand {
    private static final String HELP =
            """
            Usage: pgwatchdog run [-f FILE ...] [--node-id NODE] [--dump-dir DIR]

            Runs the daemon of one node in the foreground. It prints the line "ready" on standard
            output when it is listening on its ports. The log goes to standard error.

              -f, --file FILE    configuration file in the syntax of pgpool.conf; later files override
                                 earlier ones; default: this host's pgpool.conf, then
                                 /etc/pgwatchdog/pgwatchdog.conf
              --node-id NODE     this node's host or ID; default: read from the file pgpool_node_id
                                 in the directory of the first FILE
              --dump-dir DIR     directory for flight recorder files; default: control_socket_dir
              -h, --help         show this help

            SIGTERM and SIGINT shut the daemon down cleanly. SIGHUP reloads the configuration.
            Under systemd (Type=notify), the daemon waits if an address of this host is not up yet, or
            if a Pgpool-II that is stopping still uses a port. "systemctl status" shows the reason.
            The start is complete when the node has joined its cluster, or after at most 10 seconds.
            Exit codes: 0 clean shutdown, 1 failed, 2 invalid usage or configuration.

            Examples:
              pgwatchdog run -f /etc/pgpool2/pgpool.conf
              pgwatchdog run -f pgpool.conf -f pgwatchdog.conf --node-id pg2
            """;

    private RunCommand() {}

    static int execute(List<String> arguments) {
        try {
            Optional<RunOptions> options = parse(arguments);
            if (options.isEmpty()) {
                System.out.print(HELP);
                return 0;
            }
            HostNames.forgetFailures();
            OrphanReaper.startIfFirst();
            Thread.ofPlatform().daemon().name("link-ahead").start(SystemCalls::linkAhead);
            return run(options.get());
        } catch (IllegalArgumentException usage) {
            System.err.println("pgwatchdog run: " + usage.getMessage() + "; see --help");
            return 2;
        } catch (StartupFailure failure) {
            System.err.println("pgwatchdog: " + failure.getMessage());
            return failure.exitCode();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return 1;
        }
    }

    private static int run(RunOptions options) throws StartupFailure, InterruptedException {
        var fallback = FallbackConfiguration.ofService(options.files(), options.nodeId());
        return switch (WatchdogSettings.load(options.files(), options.nodeId())) {
            case SettingsResult.Invalid(List<ConfProblem> problems) -> {
                problems.forEach(System.err::println);
                Optional<WatchdogSettings> lastGood =
                        fallback.flatMap(one -> one.load(System.err::println));
                yield lastGood.isEmpty()
                        ? 2
                        : runWith(
                                options,
                                new SettingsResult.Loaded(lastGood.get(), List.of()),
                                daemon -> daemon.reportInvalidConfiguration(problems.getFirst()));
            }
            case SettingsResult.Loaded loaded ->
                    runWith(
                            options,
                            loaded,
                            _ ->
                                    fallback.ifPresent(one ->
                                            Task.run("last-good-configuration", one::store)));
        };
    }

    /// @param started gets the daemon when its start is complete
    private static int runWith(
            RunOptions options, SettingsResult.Loaded loaded, Consumer<Daemon> started)
            throws StartupFailure, InterruptedException {
        WatchdogSettings settings = loaded.settings();
        LogSetup.start(
                settings.log().format() == WatchdogSettings.LogFormat.JSON,
                settings.log().level().name());
        LogSetup.nameHosts(ClusterHosts.of(settings));
        Logger log = LoggerFactory.getLogger(RunCommand.class);
        loaded.warnings().forEach(one -> log.warn("{}", one));
        OpenCluster.warning(settings).ifPresent(one -> log.warn("{}", one));
        try {
            return serve(options, settings, started);
        } finally {
            LogSetup.flush();
        }
    }

    private static int serve(
            RunOptions options, WatchdogSettings settings, Consumer<Daemon> started)
            throws StartupFailure, InterruptedException {
        boolean managed = settings.replication().managed();
        if (managed) {
            ProcessPriority.raise();
        }
        try (SystemdNotifier systemd =
                new SystemdNotifier(System.getenv(), ProcessHandle.current().pid())) {
            StartupRetry start = new StartupRetry(options, settings, systemd);
            ProcessSignals.on("TERM", () -> start.stop("SIGTERM"));
            ProcessSignals.on("INT", () -> start.stop("SIGINT"));
            ProcessSignals.on("HUP", start::reload);
            Runtime.getRuntime()
                    .addShutdownHook(
                            Thread.ofPlatform().name("release").unstarted(start::releaseNow));
            Optional<Daemon> running = start.start();
            if (running.isEmpty()) {
                return 0;
            }
            Daemon daemon = running.get();
            System.out.println("ready");
            System.out.flush();
            daemon.onStop(systemd::stopping);
            if (systemd.isPresent()) {
                daemon.awaitJoin();
            }
            daemon.startCompleted();
            started.accept(daemon);
            systemd.ready(daemon::pulse);
            systemd.extendWatchdogTime(settings.timeoutFactor());
            if (managed) {
                ProcessPriority.lockCode();
            }
            return daemon.await();
        }
    }

    /// @return the options, or empty if help is requested
    /// @throws IllegalArgumentException with a message about the wrong usage
    static Optional<RunOptions> parse(List<String> arguments) {
        List<Path> files = new ArrayList<>();
        Optional<String> node = Optional.empty();
        Optional<Path> dumpDirectory = Optional.empty();
        Iterator<String> words = arguments.iterator();
        while (words.hasNext()) {
            String word = words.next();
            int equals = word.startsWith("--") ? word.indexOf('=') : -1;
            String name = equals < 0 ? word : word.substring(0, equals);
            if (name.equals("-h") || name.equals("--help")) {
                return Optional.empty();
            }
            if (!List.of("-f", "--file", "--node-id", "--dump-dir").contains(name)) {
                throw new IllegalArgumentException("unknown option '" + word + "'");
            }
            String value = equals < 0 ? next(name, words) : word.substring(equals + 1);
            switch (name) {
                case "--node-id" -> node = Optional.of(value);
                case "--dump-dir" -> dumpDirectory = Optional.of(Path.of(value));
                default -> files.add(Path.of(value));
            }
        }
        if (files.isEmpty()) {
            files.addAll(StandardFiles.find());
        }
        if (files.isEmpty()) {
            throw new IllegalArgumentException(
                    "-f FILE is missing, and this host has no pgpool.conf in the usual places");
        }
        return Optional.of(
                new RunOptions(
                        files,
                        node.stream().mapToInt(text -> nodeId(text, files)).findFirst(),
                        UserFiles.keyFile(),
                        UserFiles.pcpPassfile(),
                        dumpDirectory));
    }

    private static String next(String option, Iterator<String> words) {
        if (!words.hasNext()) {
            throw new IllegalArgumentException(option + " needs a value");
        }
        return words.next();
    }

    private static int nodeId(String text, List<Path> files) {
        int id = ClusterHosts.nodeId(text, files);
        try {
            return NodeId.of(id).value();
        } catch (IllegalArgumentException _) {
            throw new IllegalArgumentException(
                    "--node-id '" + text + "' is not a number within 0.." + NodeId.MAX);
        }
    }
}
