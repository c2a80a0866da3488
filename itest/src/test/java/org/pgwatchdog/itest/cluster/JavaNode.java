package org.pgwatchdog.itest.cluster;

import com.google.gson.JsonElement;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.daemon.control.ControlClient;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.daemon.control.ControlSocketPath;
import org.pgwatchdog.daemon.loop.FlightFile;
import org.pgwatchdog.daemon.loop.Replay;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.net.FailureLogs;
import org.pgwatchdog.itest.net.LocalHttp;
import org.pgwatchdog.itest.net.Netns;
import org.pgwatchdog.itest.net.Safety;

/// A node that is our daemon beside a Pgpool-II whose own watchdog is off.
///
/// Both read the same settings; the daemon's file carries the watchdog and our own keys in addition.
public final class JavaNode implements ClusterNode {

    private static final int HTTP_PORT = 9900;

    /// The exit status after SIGKILL.
    private static final int KILLED = 128 + 9;

    /// Nobody's credentials but the instance's own.
    private static final Map<String, String> ENVIRONMENT =
            Map.of("AWS_CONFIG_FILE", "/dev/null", "AWS_SHARED_CREDENTIALS_FILE", "/dev/null");

    /// The loader knows what `$LIB` is on this machine.
    private static final String FAKE_CLOCK = "/usr/$LIB/faketime/libfaketime.so.1";

    private static final Duration READY_PATIENCE = Duration.ofSeconds(30);
    private static final Duration STOP_PATIENCE = Duration.ofSeconds(40);

    private final int id;
    private final Netns host;
    private final Path directory;
    private final PgpoolProcess pgpool;
    private final Optional<OldTools> old;
    private final BridgeMode mode;
    private final ClusterPlan plan;
    private final Path conf;
    private final int identity;
    private final String vip;
    private final Path log;
    private @Nullable Process daemon;
    private boolean exitExpected;
    private int killsAtLaunch;
    private long logStart;
    private Duration clockAhead = Duration.ZERO;

    public JavaNode(ClusterPlan plan, int id, Netns host, Path directory) {
        this.id = id;
        this.plan = plan;
        this.host = host;
        this.directory = directory;
        this.old = OldTools.beside(plan, host);
        this.pgpool =
                old.isPresent()
                        ? new PgpoolProcess(host, directory, OldPgpool.program())
                        : new PgpoolProcess(host, directory, release());
        this.log = directory.resolve("pgwatchdog.log");
        this.mode = plan.bridgeMode();
        this.vip = plan.layout().vip();
        PgpoolConfText pool = poolConf(plan, id);
        pgpool.configure(old.isPresent() ? pool.inOldWords() : pool, id);
        PgpoolConfText common =
                PgpoolConfText.pool(plan.layout(), directory)
                        .withWatchdog(plan, id)
                        .setAll(plan.settings())
                        .setAll(plan.nodes().get(id).settings());
        pgpool.write("native.conf", common.text());
        this.conf =
                pgpool.write(
                        "pgwatchdog.conf",
                        common.set("control_socket_dir", "'" + directory + "'")
                                .set("state_dir", "'" + stateDirectory() + "'")
                                .set("http_listen", "'127.0.0.1:" + HTTP_PORT + "'")
                                .set("control_socket_group", "'postgres'")
                                .set("bridge_pcp_host", "'127.0.0.1'")
                                .set("bridge_pcp_user", "'" + PgpoolProcess.PCP_USER + "'")
                                .set("bridge_pcp_passfile", "'" + bridgePassFile() + "'")
                                .setAll(plan.javaSettings())
                                .text());
        setBridgePassword("");
        this.identity = plan.nodes().get(id).identityOr(id);
    }

    /// A directory of its own, so that its disk can be full while the others' is not.
    private Path stateDirectory() {
        try {
            return Files.createDirectories(directory.resolve("state"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Puts a disk without any room in the place of the running daemon's `state_dir`.
    public void fillStateDirectory() {
        inDaemonsFiles(
                "mount -t tmpfs -o size=4k full \"$0\"; dd if=/dev/zero of=\"$0\"/full bs=4k count=1");
    }

    /// Ends what `fillStateDirectory` began.
    public void emptyStateDirectory() {
        inDaemonsFiles("umount \"$0\"");
    }

    /// Runs a script where the mounts are the daemon's.
    private void inDaemonsFiles(String script) {
        Command.mustRun(
                "nsenter",
                "--mount",
                "--target",
                String.valueOf(pid()),
                "sh",
                "-ec",
                script,
                stateDirectory().toString());
    }

    /// Sets how far the daemon's wall clock is ahead from its next start on.
    public void setClock(Duration ahead) {
        clockAhead = ahead;
    }

    private Map<String, String> environment() {
        if (clockAhead.isZero()) {
            return ENVIRONMENT;
        }
        Map<String, String> all = new HashMap<>(ENVIRONMENT);
        all.put("LD_PRELOAD", FAKE_CLOCK);
        all.put("FAKETIME", "%+d".formatted(clockAhead.toSeconds()));
        // Else waiting ends at once.
        all.put("FAKETIME_DONT_FAKE_MONOTONIC", "1");
        all.put("FAKETIME_FORCE_MONOTONIC_FIX", "0");
        return all;
    }

    private PgpoolConfText poolConf(ClusterPlan plan, int id) {
        PgpoolConfText text =
                PgpoolConfText.pool(plan.layout(), directory).set("use_watchdog", "off");
        if (mode == BridgeMode.NONE) {
            return text;
        }
        Path launcher = DaemonLauncher.program(DaemonLauncher.CHECKOUT);
        return text.setAll(plan.settings())
                .setAll(plan.nodes().get(id).settings())
                .setAll(mode.poolSettings(launcher, directory.resolve("pgwatchdog.conf")));
    }

    @Override
    public int id() {
        return id;
    }

    @Override
    public NodeKind kind() {
        return NodeKind.JAVA;
    }

    @Override
    public NativeRelease release() {
        return plan.nodes().get(id).release();
    }

    @Override
    public Netns host() {
        return host;
    }

    @Override
    public String vip() {
        return vip;
    }

    @Override
    public Path directory() {
        return directory;
    }

    /// Starts pgpool and the daemon and waits for the daemon's `ready`.
    @Override
    public void start() {
        launch();
        Await.until(
                this + " ready",
                READY_PATIENCE,
                () -> {
                    if (!isRunning()) {
                        throw new AssertionError(this + " ended at its start:\n" + log());
                    }
                    return log().lines().anyMatch("ready"::equals)
                            ? Optional.empty()
                            : Optional.of(log());
                });
    }

    @Override
    public void launch() {
        checkExit();
        exitExpected = false;
        killsAtLaunch = host.kills();
        if (!pgpool.isRunning()) {
            pgpool.start();
        }
        logStart = sizeOf(log);
        List<String> arguments = new ArrayList<>(List.of("run"));
        if (mode != BridgeMode.NONE) {
            arguments.addAll(List.of("-f", directory.resolve("pgpool.conf").toString()));
        }
        arguments.addAll(List.of("-f", conf.toString()));
        if (!plan.isLegacy()) {
            arguments.addAll(List.of("--node-id", String.valueOf(identity)));
        }
        daemon = host.start(log, environment(), DaemonLauncher.command(id, arguments));
    }

    @Override
    public boolean isRunning() {
        return daemon != null && daemon.isAlive();
    }

    @Override
    public void expectExit() {
        exitExpected = true;
    }

    @Override
    public void checkExit() {
        if (daemon == null || daemon.isAlive() || exitExpected) {
            return;
        }
        exitExpected = true;
        if (daemon.exitValue() != KILLED || host.kills() == killsAtLaunch) {
            Path kept = FailureLogs.keep(host.name() + "_" + daemon.pid() + ".log", log());
            host.reportIncident(
                    "%s, but %s has exited with %d; see %s"
                            .formatted(Safety.DAEMON_RUNS, this, daemon.exitValue(), kept));
        }
    }

    @Override
    public void stopGracefully() {
        stopDaemon();
        pgpool.stop();
        host.killAll();
    }

    /// Starts pgpool alone, without the daemon.
    public void startPool() {
        pgpool.start();
    }

    /// Stops pgpool in order and leaves the daemon running.
    public void stopPool() {
        pgpool.stop();
    }

    /// Stops the daemon in order and leaves pgpool running.
    public void stopDaemon() {
        if (daemon != null && daemon.isAlive()) {
            expectExit();
            Process stopping = daemon;
            stopping.destroy();
            Await.untilTrue("stop of " + this, STOP_PATIENCE, () -> !stopping.isAlive());
        }
    }

    /// Kills the daemon alone: what it started to guard the address, and pgpool, live on.
    public void killDaemon() {
        checkExit();
        expectExit();
        if (daemon != null) {
            daemon.destroyForcibly();
            Process dying = daemon;
            Await.untilTrue("end of " + this, Command.PATIENCE, () -> !dying.isAlive());
        }
    }

    /// Kills the local pgpool with its children; the daemon lives on.
    @Override
    public void killPgpool() {
        pgpool.killTree();
    }

    /// Lets the daemon have this password of its pool's pcp user; an empty one: the right one.
    public void setBridgePassword(String password) {
        PgpoolProcess.writePassFile(bridgePassFile(), password);
    }

    /// Stops the daemon in order and starts it again beside the same pgpool.
    public void restartDaemon() {
        stopDaemon();
        start();
    }

    /// Makes every connection to the pool's pcp port fail from now on.
    public void refusePcp() {
        nft(
                "table ip pcp { chain in { type filter hook input priority 0; tcp dport %d reject with tcp reset; }; }"
                        .formatted(ClusterNode.PCP_PORT));
    }

    /// Ends what `refusePcp` began.
    public void admitPcp() {
        nft("table ip pcp; delete table ip pcp");
    }

    private void nft(String rules) {
        host.run(Command.PATIENCE, "nft", rules).orThrow();
    }

    private Path bridgePassFile() {
        return directory.resolve("bridge-pcppass");
    }

    @Override
    public void reviveIfDead() {
        if (!isRunning()) {
            killMinus9();
            start();
        } else if (!pgpool.isRunning()) {
            pgpool.killTree();
            pgpool.start();
        }
    }

    @Override
    public Optional<NodeView> view() {
        return http("/status").map(this::parse);
    }

    /// What the program's `status --json` says, as a person or a script would ask.
    public NodeView viewByCommand() {
        return parse(command("status", "--json").orThrow().output());
    }

    /// Each legacy node counts itself as 0: its view is told in the plan's numbers.
    private NodeView parse(String status) {
        return plan.isLegacy() ? StatusJson.parse(status, plan::nodeAt) : StatusJson.parse(status);
    }

    /// What happened on this node since its daemon started, oldest first; asked for as `events` does, but
    /// without a process for it.
    public List<NodeEvent> events() {
        Path socket = ControlSocketPath.of(directory, WATCHDOG_PORT);
        try {
            JsonElement all =
                    ControlClient.exchange(socket, new ControlRequest.Events(false)).data();
            List<NodeEvent> kept =
                    all.getAsJsonArray().asList().stream()
                            .map(event -> NodeEvent.of(event.getAsJsonObject()))
                            .toList();
            return kept.subList(lastStart(kept), kept.size());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Whether it runs what was just built, not an earlier release.
    public boolean isOfToday() {
        return DaemonLauncher.isOfToday(id);
    }

    /// Has the daemon write down its flight recorder, and lets a core live through that again.
    public Replay.Outcome replayed() {
        Path socket = ControlSocketPath.of(directory, WATCHDOG_PORT);
        try {
            String answer = ControlClient.exchange(socket, new ControlRequest.Dump()).text();
            Path file = Path.of(answer.substring(answer.lastIndexOf(' ') + 1));
            return FlightFile.read(file).replay();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static int lastStart(List<NodeEvent> events) {
        for (int index = events.size() - 1; index > 0; index--) {
            if (events.get(index).code().equals("STARTED")) {
                return index;
            }
        }
        return 0;
    }

    /// Runs one of our program's commands on this node's host, with `-f` naming its configuration.
    public Command command(String... words) {
        List<String> arguments = new ArrayList<>(List.of(words));
        arguments.addAll(List.of("-f", conf.toString()));
        return commandAlone(arguments.toArray(String[]::new));
    }

    /// Runs one of our program's commands on this node's host, which knows nothing but these words.
    public Command commandAlone(String... words) {
        List<String> all = DaemonLauncher.command(List.of(words));
        return host.run(Command.PATIENCE, all.toArray(String[]::new));
    }

    /// The body our daemon answers with on its HTTP port; empty unless it answers 200.
    public Optional<String> http(String path) {
        if (!isRunning()) {
            return Optional.empty();
        }
        return LocalHttp.get(host, HTTP_PORT, path, Duration.ofSeconds(2));
    }

    @Override
    public Command wdCli(String... words) {
        return pgpool.wdCli("native.conf", words);
    }

    @Override
    public Command pcp(Duration limit, String program, String... options) {
        boolean daemonDecides = mode == BridgeMode.MANAGED && program.equals("pcp_promote_node");
        // Without hooks the pool cannot say which database is to take the primary's place.
        return daemonDecides
                ? watchdogPcp(limit, program, options)
                : pcpAt(PCP_PORT, limit, program, options);
    }

    @Override
    public Command watchdogPcp(Duration limit, String program, String... options) {
        return pcpAt(BridgeMode.PCP_PORT, limit, program, options);
    }

    private Command pcpAt(int port, Duration limit, String program, String... options) {
        return old.isPresent()
                ? old.get().pcp(port, limit, program, options)
                : pgpool.pcpAt(port, limit, program, options);
    }

    @Override
    public Optional<PoolView> pool() {
        return old.isPresent() ? old.get().pool() : PoolView.of(this);
    }

    @Override
    public boolean lifecheckActive() {
        return true;
    }

    @Override
    public List<Path> logs() {
        return List.of(log, pgpool.logFile());
    }

    @Override
    public String log() {
        return PgpoolProcess.textFrom(log, logStart);
    }

    /// The daemon's process id, for looks into /proc.
    public long pid() {
        return daemon == null ? -1 : daemon.pid();
    }

    @Override
    public String toString() {
        return "Java node " + id;
    }

    private static long sizeOf(Path file) {
        try {
            return Files.exists(file) ? Files.size(file) : 0;
        } catch (IOException e) {
            return 0;
        }
    }
}
