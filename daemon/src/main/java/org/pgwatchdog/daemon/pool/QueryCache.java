package org.pgwatchdog.daemon.pool;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.bridge.health.Login;
import org.pgwatchdog.bridge.pcp.PcpAccepted;
import org.pgwatchdog.bridge.pcp.PcpOutcome;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.WatchdogState;
import org.pgwatchdog.daemon.bridge.BackendTargets;
import org.pgwatchdog.daemon.bridge.DatabaseDriver;
import org.pgwatchdog.daemon.files.OwnFiles;
import org.pgwatchdog.daemon.status.NoticeLog;
import org.pgwatchdog.daemon.wiring.LifecheckWiring;
import org.pgwatchdog.daemon.wiring.RunOptions;
import org.pgwatchdog.lifecheck.detect.ProcessSight;
import org.pgwatchdog.lifecheck.probe.LocalPgpoolProbe;
import org.pgwatchdog.replication.fitness.FindingKind;
import org.pgwatchdog.replication.rules.HostFinding;
import org.pgwatchdog.session.LoginLine;
import org.pgwatchdog.session.LoginTarget;
import org.pgwatchdog.session.PgSession;
import org.pgwatchdog.session.SessionException;

/// Carries out `clear_memqcache_on_escalation`. A Pgpool-II does not see the writes that pass through another one, so its query cache
/// becomes stale when its node ceases to be the leader. The cache is emptied at that time, when it delays no client. A file in
/// `state_dir` names the process that has served the leader's clients, so that a restart of the daemon does not lose that fact. Thread-safe.
public final class QueryCache {
    private static final String CODE = "QUERY_CACHE";

    /// How long a takeover waits for PCP.
    private static final Duration TAKEOVER = Duration.ofMillis(500);

    /// After this time in one state, a handover has ended.
    private static final Duration SETTLED = Duration.ofSeconds(3);

    private static final Duration ANSWER = Duration.ofSeconds(3);

    private static final long NONE = 0;
    private static final int FILE_BYTES_MAX = 32;

    private final Supplier<WatchdogSettings> settings;
    private final RunOptions options;
    private final NoticeLog notices;
    private final Path file;

    /// The process ID of the Pgpool-II whose cache has served the leader's clients.
    private volatile long usedBy;

    /// The process ID of the Pgpool-II that has run while the files turned the cache on. A reload does not turn its cache off.
    private volatile long cachingPool;

    private volatile boolean standsBy;

    /// Whether this node is a standby that is allowed to restart Pgpool-II.
    private volatile boolean mayEmpty;

    /// Whether this node has had the virtual IP, and has neither tried to empty the cache nor begun another takeover since.
    private volatile boolean isDue;

    // Only the running review uses these.
    private List<Long> stored;
    private boolean hasTriedRestart;

    public QueryCache(Supplier<WatchdogSettings> settings, RunOptions options, NoticeLog notices) {
        this.settings = settings;
        this.options = options;
        this.notices = notices;
        WatchdogSettings now = settings.get();
        this.file =
                now.control()
                        .stateDirectory()
                        .resolve("pgwatchdog-query-cache-" + now.cluster().localAddress().wdPort());
        this.stored = read(file);
        this.usedBy = stored.getFirst();
        this.cachingPool = stored.getLast();
        this.isDue = usedBy != NONE;
    }

    /// Empties the cache once more if that is quick, because clients may have connected to this host directly. Warns if it may be stale.
    public void beforeTakeover() {
        standsBy = false;
        isDue = false;
        long pid = isInUse() ? observePool() : NONE;
        if (!isInUse()) {
            return;
        }
        boolean mayBeStale = pid == NONE || pid == usedBy;
        usedBy = pid;
        if (!isDone(invalidate(TAKEOVER)) && mayBeStale) {
            notices.tell(
                    CODE,
                    NoticeLevel.WARN,
                    "the query cache of Pgpool-II could not be emptied, so clients may read rows that have been changed through another host; restart Pgpool-II on this host");
        }
    }

    /// Returns at once.
    ///
    /// @param mayRestart false in maintenance mode and during a pause
    public void update(ClusterSnapshot cluster, boolean mayRestart) {
        boolean isSettled = cluster.localNode().inState().compareTo(SETTLED) >= 0;
        boolean serves = isSettled && cluster.escalated();
        mayEmpty =
                mayRestart
                        && !cluster.escalated()
                        && cluster.localNode().state() == WatchdogState.STANDBY;
        standsBy =
                isSettled
                        && !cluster.escalated()
                        && cluster.localNode().state() == WatchdogState.STANDBY;
        if (cluster.escalated()) {
            isDue = true;
        }
        if (isInUse()) {
            boolean _ = Task.tryRun("query-cache", 1, () -> review(serves, mayRestart));
        }
    }

    /// Keeps the virtual IP from returning before the cache has been emptied, because a leader's Pgpool-II is not restarted. Returns at once.
    public List<HostFinding> findings() {
        return mayEmpty && isDue && usedBy != NONE && isInUse()
                ? List.of(
                        FindingKind.POOL_CANNOT_SERVE.onHost(
                                "node "
                                        + settings.get().cluster().localId()
                                        + " has yet to empty the query cache that it has used as the leader",
                                "wait some seconds"))
                : List.of();
    }

    private boolean isInUse() {
        WatchdogSettings now = settings.get();
        return now.clearsQueryCache()
                || (cachingPool != NONE && now.vip().clearMemqcacheOnEscalation());
    }

    /// Returns the process ID of Pgpool-II, and notes whether that process has a cache.
    private long observePool() {
        long pid = pid();
        cachingPool = settings.get().clearsQueryCache() || pid == cachingPool ? pid : NONE;
        return pid;
    }

    private synchronized void review(boolean serves, boolean mayRestart) {
        long pid = observePool();
        if (!isInUse()) {
            usedBy = NONE;
        } else if (serves) {
            usedBy = pid;
            hasTriedRestart = false;
        } else if (pid != NONE && pid != usedBy && mayEmpty) {
            usedBy = NONE; // Another process has an empty cache.
        } else if (standsBy && pid != NONE && pid == usedBy && !hasTriedRestart) {
            boolean isEmpty = empty(mayRestart);
            isDue = false;
            // A takeover may have begun meanwhile.
            if (isEmpty && standsBy) {
                usedBy = NONE;
            }
        }
        store(List.of(usedBy, cachingPool));
    }

    /// A failure of PCP is no reason for a restart, and the next review tries again.
    private boolean empty(boolean mayRestart) {
        PcpOutcome<PcpAccepted> request = invalidate(ANSWER);
        if (isDone(request)) {
            sendQuery();
            notices.tell(CODE, NoticeLevel.INFO, "the query cache of Pgpool-II has been emptied");
            return true;
        }
        if (!(request instanceof PcpOutcome.Refused<PcpAccepted>) || !mayRestart || !standsBy) {
            return false;
        }
        boolean restarted = PoolSupervisor.restartPool();
        hasTriedRestart = !restarted;
        notices.tell(
                CODE,
                restarted ? NoticeLevel.INFO : NoticeLevel.WARN,
                restarted
                        ? "Pgpool-II has been restarted to empty its query cache"
                        : "the query cache of Pgpool-II could not be emptied ("
                                + request.line()
                                + "); restart Pgpool-II before this node becomes the leader again");
        return restarted;
    }

    private PcpOutcome<PcpAccepted> invalidate(Duration limit) {
        WatchdogSettings now = settings.get();
        return now.bridge().pcpUser().isEmpty()
                ? new PcpOutcome.Refused<>("bridge_pcp_user is not set", "")
                : LifecheckWiring.pcpOf(now.bridge(), options.pcpPassfile(), limit)
                        .invalidateQueryCache();
    }

    private static boolean isDone(PcpOutcome<PcpAccepted> outcome) {
        return outcome instanceof PcpOutcome.Done<PcpAccepted>;
    }

    /// Pgpool-II empties the cache only after the next query, and may answer that one from the cache.
    private void sendQuery() {
        WatchdogSettings now = settings.get();
        Login login =
                BackendTargets.of(
                                now.bridge(),
                                new DatabaseDriver.Secrets(
                                        options.keyFile(), options.pcpPassfile()))
                        .replication();
        var target =
                new LoginTarget(
                        LifecheckWiring.localOf(now).host(),
                        now.local().port(),
                        login.database(),
                        login.user(),
                        login.password(),
                        "pgwatchdog");
        try (var line = new LoginLine("query-cache", target, LoginTarget.Limits.of(ANSWER));
                PgSession session = line.open()) {
            session.ask("SELECT 1", ANSWER);
        } catch (SessionException e) {
            notices.tell(
                    CODE,
                    NoticeLevel.WARN,
                    "Pgpool-II may answer its next query from the old query cache, because sr_check_user cannot send one: "
                            + e.getMessage());
        }
    }

    private long pid() {
        return new LocalPgpoolProbe(LifecheckWiring.localOf(settings.get())).process()
                        instanceof ProcessSight.Running(long pid)
                ? pid
                : NONE;
    }

    private static List<Long> read(Path file) {
        try {
            String text = new String(OwnFiles.read(file, FILE_BYTES_MAX), StandardCharsets.UTF_8);
            return Stream.of(text.strip().split(" ", -1)).map(Long::valueOf).toList();
        } catch (IOException | NumberFormatException _) {
            return List.of(NONE, NONE);
        }
    }

    private void store(List<Long> pids) {
        if (!pids.equals(stored)) {
            stored = pids;
            try {
                OwnFiles.replace(file, pids.getFirst() + " " + pids.getLast() + "\n");
            } catch (IOException e) {
                notices.tell(CODE, NoticeLevel.WARN, "cannot write " + file + ": " + e);
            }
        }
    }
}
