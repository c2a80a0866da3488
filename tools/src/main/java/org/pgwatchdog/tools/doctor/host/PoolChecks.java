package org.pgwatchdog.tools.doctor.host;

import static org.pgwatchdog.tools.doctor.check.CheckFinding.fail;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.ok;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.skipped;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.warn;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pgwatchdog.bridge.conf.BridgeSettings;
import org.pgwatchdog.bridge.conf.ConfEntry;
import org.pgwatchdog.bridge.conf.PgpoolConf;
import org.pgwatchdog.bridge.conf.StandardFiles;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.bridge.pcp.PcpClient;
import org.pgwatchdog.bridge.pcp.PcpOutcome;
import org.pgwatchdog.bridge.pcp.PcpPassfile;
import org.pgwatchdog.bridge.pcp.PcpTarget;
import org.pgwatchdog.daemon.control.HookEvent;
import org.pgwatchdog.daemon.pool.PoolDefects;
import org.pgwatchdog.daemon.reach.TcpProbe;
import org.pgwatchdog.daemon.readiness.ServiceFindings;
import org.pgwatchdog.daemon.wiring.LifecheckWiring;
import org.pgwatchdog.lifecheck.detect.ProcessSight;
import org.pgwatchdog.lifecheck.probe.GreetingProbe;
import org.pgwatchdog.lifecheck.probe.LocalPgpoolProbe;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.tools.doctor.check.CheckLimits;
import org.pgwatchdog.tools.doctor.check.Fact;
import org.pgwatchdog.wire.pcp.PcpNode;

/// `local-pgpool`, `use-watchdog`, `pcp`, `hooks`: the local pgpool runs, its own watchdog is off, it accepts commands
/// over PCP, and its hooks call pgwatchdog.
final class PoolChecks {
    private static final String POOL_FILE = "pgpool.conf";
    private static final Set<String> EVERY_ADDRESS = Set.of("*", "0.0.0.0", "::");
    private static final Set<String> ON = Set.of("on", "true", "yes", "1");
    private static final String REMEDY_IF_FULL =
            "check which clients are connected (pcp_proc_info); increase"
                    + " num_init_children, or disconnect idle clients with client_idle_limit";
    private static final String FOLLOW_PRIMARY = "follow_primary_command";
    private static final String ON_SHUTDOWN = "failover_on_backend_shutdown";
    private static final List<String> HOOKS =
            List.of("failover_command", "failback_command", FOLLOW_PRIMARY);
    private static final Pattern SECONDS = Pattern.compile("([0-9]{1,6})\\s*s?");

    /// A generous time for a pgpool to find a primary that the cluster has just promoted.
    private static final int SEARCH_SECONDS = 10;

    private final NodeSubject subject;
    private final WatchdogSettings settings;
    private final Fact<Boolean> answers;
    private final Fact<Boolean> otherProgram = new Fact<>(this::isOtherProgram);

    PoolChecks(NodeSubject subject) {
        this.subject = subject;
        this.settings = subject.settings();
        this.answers = new Fact<>(this::isAnswering);
    }

    CheckFinding running() {
        String where = "Pgpool-II on port " + settings.local().port();
        if (!answers.get()) {
            return isAlive()
                    ? warn(
                            where
                                    + " runs, but accepts no client: all of its processes are busy, and"
                                    + " more clients wait than its queue holds",
                            REMEDY_IF_FULL)
                    : warn(
                            where + " does not answer",
                            "start Pgpool-II: a leader without it cannot serve clients");
        }
        if (otherProgram.get()) {
            return fail(
                    "Pgpool-II is not running, and another program listens on its port "
                            + settings.local().port(),
                    "find that program (ss -ltnp), move it to another port, and start Pgpool-II; if it is Pgpool-II, correct pid_file_name and pcp_port");
        }
        if (isFull()) {
            Optional<String> defect = new PoolDefects(settings, subject.files()).find();
            if (defect.isPresent()) {
                return fail(where + " " + defect.get(), "restart Pgpool-II");
            }
            return warn(
                    where + " cannot accept more clients: all of its processes are in use",
                    REMEDY_IF_FULL);
        }
        return new ServiceFindings(settings)
                .ofPoolAddresses()
                .map(CheckFinding::from)
                .orElseGet(() -> ok(where + " answers"));
    }

    CheckFinding ownWatchdog() {
        return poolEntry("use_watchdog")
                .filter(entry -> ON.contains(entry.value()))
                .map(entry ->
                        fail(
                                entry.source()
                                        + ": use_watchdog = on: the local Pgpool-II would run its built-in watchdog on this node's wd_port",
                                "set use_watchdog = off in Pgpool-II's configuration file, then restart Pgpool-II"))
                .or(this::judgesAlone)
                .orElseGet(() -> ok("use_watchdog is off for the local Pgpool-II"));
    }

    private Optional<CheckFinding> judgesAlone() {
        return poolEntry("detach_false_primary")
                .filter(entry ->
                        !PgpoolConf.isOff(entry.value())
                                && settings.bridge().mode() != BridgeSettings.Mode.OFF)
                .map(entry ->
                        warn(
                                entry.source()
                                        + ": detach_false_primary = on: without its built-in watchdog, Pgpool-II can detach the new primary during a switchover",
                                "set detach_false_primary = off in Pgpool-II's configuration file, and reload Pgpool-II; the leader detaches a second primary anyway"));
    }

    CheckFinding pcp() {
        if (!answers.get() || otherProgram.get()) {
            return skipped("needs a running Pgpool-II, see local-pgpool");
        }
        BridgeSettings bridge = settings.bridge();
        return switch (client().nodeCount()) {
            case PcpOutcome.Done<Integer>(var count) ->
                    ok(bridge.pcp() + " answers " + bridge.pcpUser() + ": " + count + " backends");
            case PcpOutcome<Integer> failed ->
                    CheckFinding.from(new ServiceFindings(settings).ofPcpFailure(failed));
        };
    }

    private PcpClient client() {
        BridgeSettings bridge = settings.bridge();
        return new PcpClient(
                new PcpTarget(bridge.pcp().host(), bridge.pcp().port(), bridge.pcpUser()),
                new PcpPassfile(bridge.pcpPassfile().orElse(subject.pcpPassfile())),
                CheckLimits.CONNECT_MAX);
    }

    CheckFinding hooks() {
        var missing = new ArrayList<String>();
        for (String hook : HOOKS) {
            Optional<String> command = poolCommand(hook);
            boolean calls = command.filter(BridgeSettings.Commands::isHook).isPresent();
            if (!calls && (command.isPresent() || isNeeded(hook))) {
                missing.add(hook);
            }
        }
        if (!missing.isEmpty()) {
            return warn(
                    "Pgpool-II does not report its failovers to pgwatchdog: pgwatchdog notify is missing from its "
                            + String.join(", ", missing),
                    "add the lines shown by pgwatchdog notify --help to Pgpool-II's configuration file");
        }
        if (mayCrash()) {
            return warn(
                    "Pgpool-II's commands contain %N or %S, which crash this release if no primary is known",
                    "run pgwatchdog setup --edit-pgpool, then restart Pgpool-II");
        }
        if (poolEntry(ON_SHUTDOWN).filter(entry -> ON.contains(entry.value())).isPresent()) {
            return warn(
                    "Pgpool-II detaches a backend as soon as the backend is restarted: if it is"
                            + " the primary, clients cannot write for search_primary_node_timeout",
                    "set " + ON_SHUTDOWN + " = off in Pgpool-II's configuration file");
        }
        if (settings.bridge().failover().onBackendError()
                && settings.bridge().checksStreamingBackends()) {
            return warn(
                    "with failover_on_backend_error, one reset connection to the primary causes a failover without a vote",
                    "run pgwatchdog setup --edit-pgpool, then restart Pgpool-II and pgwatchdog");
        }
        return searchesBriefly()
                ? ok("Pgpool-II's commands call pgwatchdog notify")
                : warn(
                        "if only this Pgpool-II loses its connection to the primary, it serves no"
                                + " clients for search_primary_node_timeout, even if the connection is restored",
                        "set search_primary_node_timeout = "
                                + SEARCH_SECONDS
                                + " in Pgpool-II's configuration file, and 300 in the daemon's; then reload Pgpool-II");
    }

    /// Whether pgpool has a command on which its release may crash. Those that do are among the ones that do not report
    /// the quarantine.
    private boolean mayCrash() {
        boolean risky =
                HOOKS.stream()
                        .flatMap(hook -> poolCommand(hook).stream())
                        .anyMatch(HookEvent::mayCrashPgpool);
        return risky
                && answers.get()
                && client().layout() instanceof PcpOutcome.Done<PcpNode.Layout>(var layout)
                && Set.of(PcpNode.Layout.V4_1_0, PcpNode.Layout.V4_2_0).contains(layout);
    }

    /// Whether pgpool must have this command even if the operator has none. With a follow_primary_command, pgpool
    /// detaches all other standbys when there is a new primary, so it must not have one without need.
    private boolean isNeeded(String hook) {
        return !hook.equals(FOLLOW_PRIMARY)
                || !settings.bridge().commands().followPrimary().isBlank();
    }

    /// A command as pgpool has it, under its old name too; empty if it has none.
    private Optional<String> poolCommand(String key) {
        return poolEntry(key)
                .or(() ->
                        key.equals(FOLLOW_PRIMARY)
                                ? poolEntry("follow_master_command")
                                : Optional.empty())
                .map(ConfEntry::value)
                .filter(command -> !command.isBlank());
    }

    /// Whether pgpool's search for a primary is short. Its default is five minutes, and 0 means no limit.
    private boolean searchesBriefly() {
        return poolEntry("search_primary_node_timeout")
                .map(entry -> SECONDS.matcher(entry.value().strip()))
                .filter(Matcher::matches)
                .map(text -> Integer.parseInt(text.group(1)))
                .filter(seconds -> seconds > 0 && seconds <= 3 * SEARCH_SECONDS)
                .isPresent();
    }

    /// A parameter as pgpool itself reads it: from the file named pgpool.conf, or else from the first configuration
    /// file.
    private Optional<ConfEntry> poolEntry(String key) {
        PgpoolConf conf = PgpoolConf.read(subject.files());
        Path named =
                conf.files().stream()
                        .filter(file -> file.endsWith(POOL_FILE))
                        .findFirst()
                        .orElse(conf.files().getFirst());
        Path own =
                Optional.of(named)
                        .filter(StandardFiles::isTranslation)
                        .flatMap(_ -> StandardFiles.poolsOwn())
                        .filter(Files::isReadable)
                        .orElse(named);
        if (!own.equals(named)) {
            conf = PgpoolConf.read(List.of(own));
        }
        return conf.entries().stream()
                .filter(entry -> entry.key().equals(key) && entry.source().file().equals(own))
                .reduce((_, later) -> later);
    }

    /// Whether pgpool's process lives, as far as its pid file tells.
    private boolean isAlive() {
        return new LocalPgpoolProbe(LifecheckWiring.localOf(settings)).process()
                instanceof ProcessSight.Running;
    }

    private boolean isOtherProgram() {
        return !settings.local().listenAddresses().isEmpty()
                && new LocalPgpoolProbe(LifecheckWiring.identifiedLocalOf(settings))
                        .isOtherProgram();
    }

    private boolean isAnswering() {
        WatchdogSettings.Local local = settings.local();
        boolean socket =
                local.socketDirectories().stream()
                        .anyMatch(directory ->
                                Files.exists(Path.of(directory, ".s.PGSQL." + local.port())));
        if (local.listenAddresses().isEmpty()) {
            return socket;
        }
        return TcpProbe.of(localHost(), local.port(), CheckLimits.CONNECT_MAX)
                instanceof TcpProbe.Answered;
    }

    private boolean isFull() {
        return !settings.local().listenAddresses().isEmpty()
                && new GreetingProbe(CheckLimits.CONNECT_MAX)
                        .isFull(localHost(), settings.local().port());
    }

    private String localHost() {
        return settings.local().listenAddresses().stream()
                .filter(address -> !EVERY_ADDRESS.contains(address))
                .findFirst()
                .orElse("127.0.0.1");
    }
}
