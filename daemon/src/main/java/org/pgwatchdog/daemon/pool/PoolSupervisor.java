package org.pgwatchdog.daemon.pool;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.command.CommandOutcome;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.daemon.status.NoticeLog;
import org.pgwatchdog.daemon.wiring.LifecheckWiring;
import org.pgwatchdog.database.service.UnitRequests;
import org.pgwatchdog.lifecheck.detect.PortSight;
import org.pgwatchdog.lifecheck.detect.ProcessSight;
import org.pgwatchdog.lifecheck.probe.LocalPgpoolProbe;
import org.pgwatchdog.replication.fitness.FindingKind;
import org.pgwatchdog.replication.rules.HostFinding;

/// Keeps the local Pgpool-II open for new clients: it has [DeadClients] disconnected, and reports and restarts a Pgpool-II that has one
/// of the [PoolDefects]. Thread-safe; no method blocks.
public final class PoolSupervisor {
    private static final String CODE = "PGPOOL_BROKEN";

    /// The shortest time between two checks.
    private static final Duration INTERVAL = Duration.ofSeconds(4);

    /// A defect counts if it is seen this many times, one second apart, because sessions begin and end while they are counted.
    private static final int CONFIRMATIONS = 3;

    /// The shortest time between two restarts, and the time limit of one.
    private static final Duration RESTART = Duration.ofSeconds(20);

    private final Supplier<WatchdogSettings> settings;
    private final List<Path> files;
    private final NoticeLog notices;
    private volatile TimeLimit nextCheck = new TimeLimit(Duration.ZERO);
    private volatile Optional<HostFinding> defect = Optional.empty();
    private volatile boolean keepsDeadClients;

    // Only the running check uses these.
    private TimeLimit nextRestart = new TimeLimit(Duration.ZERO);
    private @Nullable Run run;

    private record Run(long pid, PoolDefects defects, DeadClients deadClients) {}

    /// @param files the configuration files
    public PoolSupervisor(
            Supplier<WatchdogSettings> settings, List<Path> files, NoticeLog notices) {
        this.settings = settings;
        this.files = files;
        this.notices = notices;
    }

    /// Starts a check if one is due.
    ///
    /// @param mayRestart false in maintenance mode and during a pause
    public void update(boolean mayRestart) {
        if (settings.get().local().present() && nextCheck.spent()) {
            nextCheck = new TimeLimit(INTERVAL);
            boolean _ = Task.tryRun("pool-supervisor", 1, () -> check(mayRestart));
        }
    }

    /// The results of the last check.
    public List<HostFinding> findings() {
        List<HostFinding> found = new ArrayList<>(defect.stream().toList());
        if (keepsDeadClients) {
            found.add(
                    FindingKind.SETTING_RECOMMENDED.onHost(
                            "bridge_dead_client_timeout has no effect on "
                                    + name()
                                    + ", because the kernel gives no access to its sockets",
                            "lower net.ipv4.tcp_keepalive_time and tcp_keepalive_intvl on its host instead, and set the parameter to 0"));
        }
        return found;
    }

    private synchronized void check(boolean mayRestart) {
        Optional<Run> current = currentRun();
        keepsDeadClients = current.filter(one -> !one.deadClients().check()).isPresent();
        Optional<String> cause =
                current.flatMap(one -> confirmed(one.defects())).map(text -> name() + " " + text);
        boolean isNew = defect.isEmpty();
        defect = cause.map(text -> FindingKind.POOL_BROKEN.onHost(text, "restart Pgpool-II"));
        cause.filter(_ -> isNew).ifPresent(text -> notices.tell(CODE, NoticeLevel.ERROR, text));
        if (cause.isPresent() && mayRestart && nextRestart.spent()) {
            nextRestart = new TimeLimit(RESTART);
            if (restartPool()) {
                defect = Optional.empty();
                notices.tell(CODE, NoticeLevel.INFO, name() + " has been restarted");
            }
        }
    }

    /// Empty until Pgpool-II is listening. It writes its PID file before that.
    private Optional<Run> currentRun() {
        WatchdogSettings now = settings.get();
        var probe = new LocalPgpoolProbe(LifecheckWiring.localOf(now));
        if (!(probe.process() instanceof ProcessSight.Running(long pid))) {
            run = null;
        } else if (run == null || run.pid() != pid) {
            var keepalive = new ClientKeepalive(now.local().port(), now.deadClientTimeout());
            run =
                    probe.port() == PortSight.ACCEPTED
                            ? new Run(
                                    pid,
                                    new PoolDefects(now, files),
                                    new DeadClients(keepalive, pid))
                            : null;
        }
        return Optional.ofNullable(run);
    }

    private static Optional<String> confirmed(PoolDefects defects) {
        Optional<String> found = defects.find();
        for (int seen = 1; seen < CONFIRMATIONS && found.isPresent(); seen++) {
            found = Waits.sleep(Duration.ofSeconds(1)) ? defects.find() : Optional.empty();
        }
        return found;
    }

    private String name() {
        return "Pgpool-II on node " + settings.get().cluster().localId();
    }

    /// Has systemd restart Pgpool-II, and returns whether that has succeeded. Blocks, with a limit.
    static boolean restartPool() {
        return UnitRequests.send("pgpool restart", RESTART)
                .filter(CommandOutcome::succeeded)
                .isPresent();
    }
}
