package org.pgwatchdog.daemon.readiness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.bridge.conf.PgpoolConf;
import org.pgwatchdog.bridge.conf.SettingsResult;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.core.model.Durations;
import org.pgwatchdog.daemon.failover.DerivedLogins;
import org.pgwatchdog.daemon.servicefiles.PoolFileErrors;
import org.pgwatchdog.daemon.wiring.RunOptions;
import org.pgwatchdog.replication.ServerReadiness;
import org.pgwatchdog.replication.fitness.FindingKind;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.HostFinding;
import org.pgwatchdog.replication.rules.HostFinding.Result;
import org.pgwatchdog.replication.rules.HostFinding.Step;

/// Runs the checks of this host, and keeps their results until something changes. Thread-safe; its methods block.
final class HostInspection {
    /// How long results are used while nobody asks for them.
    private static final Duration IDLE_AGE = Duration.ofMinutes(10);

    /// How long they are used while they are asked for, or contain a failure.
    private static final Duration AGE = Duration.ofMinutes(1);

    /// A failure just after a change is often temporary, so the first repetition comes after this time. The interval then doubles.
    private static final Duration RETRY = Duration.ofSeconds(1);

    /// How long a question waits for checks that are in progress.
    private static final Duration TURN = Duration.ofSeconds(10);

    private final RunOptions options;
    private final Supplier<WatchdogSettings> settings;
    private final NodeCondition condition;
    private final PoolFileErrors defects;
    private final List<ServerReadiness> servers;
    private final Set<Integer> backends;
    private final Consumer<HostAnswer> listener;
    private final ReentrantLock checking = new ReentrantLock();
    private final List<Supplier<List<HostFinding>>> sources = new CopyOnWriteArrayList<>();
    private volatile List<Path> files = List.of();
    private volatile String fingerprint = "";
    private volatile List<HostFinding> ofNode = List.of();
    private volatile @Nullable Results results;

    /// @param at by [System#nanoTime]
    /// @param retry after which time a failure is checked again
    private record Results(
            HostQuestion question,
            List<HostFinding> findings,
            @Nullable ClientAccess access,
            long at,
            Duration retry) {
        boolean isDue(Duration age) {
            boolean sound = findings.stream().allMatch(one -> one.result() == Result.WARNS);
            return System.nanoTime() - at > (sound ? age : retry).toNanos();
        }
    }

    /// @param listener gets each answer, and each result of checks in the background
    HostInspection(
            RunOptions options,
            Supplier<WatchdogSettings> settings,
            NodeCondition condition,
            List<ServerReadiness> servers,
            Consumer<HostAnswer> listener) {
        this.options = options;
        this.settings = settings;
        this.condition = condition;
        this.defects = new PoolFileErrors(settings, options.keyFile());
        this.servers = servers;
        this.backends = servers.stream().map(ServerReadiness::backend).collect(Collectors.toSet());
        this.listener = listener;
        sources.add(() -> condition.leadership(settings.get()));
        servers.forEach(server -> sources.add(server::observed));
    }

    void contribute(Supplier<List<HostFinding>> source) {
        sources.add(source);
    }

    /// The findings of the sources and of the last checks. Returns at once.
    List<HostFinding> findings() {
        Results last = results;
        List<HostFinding> all = new ArrayList<>();
        sources.forEach(source -> all.addAll(source.get()));
        all.addAll(ofNode);
        all.addAll(last == null ? List.of() : last.findings());
        return all;
    }

    /// Looks for a change on this host, and repeats checks that are very old.
    void watch(ClusterView view) {
        takeFingerprint(view);
        renewIfDue(view, IDLE_AGE);
        HostAnswer _ = publish();
    }

    /// Empty if earlier checks do not end.
    Optional<HostAnswer> answer(HostQuestion question) {
        if (question.kind() == HostQuestion.Kind.FINGERPRINT) {
            takeFingerprint(question.view());
        } else if (hasResultsFor(question)) {
            renewIfDue(question.view(), AGE);
        } else if (!inTurn(
                () -> {
                    if (!hasResultsFor(question)) {
                        check(question, true, RETRY);
                    }
                })) {
            return Optional.empty();
        }
        return Optional.of(publish());
    }

    private boolean hasResultsFor(HostQuestion question) {
        Results last = results;
        return question.kind() == HostQuestion.Kind.RESULTS
                && last != null
                && last.question().basis().equals(question.basis());
    }

    /// Passes the current answer to the listener. Runs no checks.
    HostAnswer publish() {
        Results last = results;
        HostAnswer answer =
                new HostAnswer(
                        fingerprint,
                        backends,
                        settings.get().cluster().mayLead(),
                        findings(),
                        last == null ? null : last.access());
        listener.accept(answer);
        return answer;
    }

    private void takeFingerprint(ClusterView view) {
        WatchdogSettings now = settings.get();
        if (files.isEmpty()) {
            files =
                    new PoolReadiness(now, PgpoolConf.read(options.files()), options, defects)
                            .files();
        }
        List<Object> parts =
                new ArrayList<>(
                        List.of(
                                condition.poolDown().getAsBoolean(),
                                condition.quarantined().get()));
        files.forEach(file -> parts.add(changeTime(file)));
        attached(view)
                .forEach(server ->
                        parts.add(server.fingerprint(DerivedLogins.checkUsers(now.bridge()))));
        ofNode = condition.findings(now, backends, view);
        fingerprint = Digests.of(parts.toString());
    }

    /// Unlike the time of modification, it also shows a new owner or mode.
    private static Object changeTime(Path file) {
        try {
            return Files.getAttribute(file, "unix:ctime");
        } catch (IOException _) {
            return "missing";
        }
    }

    private Stream<ServerReadiness> attached(ClusterView view) {
        return servers.stream().filter(server -> view.isAttached(server.backend()));
    }

    private void renewIfDue(ClusterView view, Duration age) {
        Results last = results;
        if (last == null || !last.question().view().equals(view) || !last.isDue(age)) {
            return;
        }
        Runnable renew =
                () -> {
                    if (last.equals(results)) {
                        check(
                                last.question(),
                                false,
                                Durations.shorter(AGE, last.retry().multipliedBy(2)));
                        HostAnswer _ = publish();
                    }
                };
        boolean _ = Task.tryRun("readiness-renewal", 1, () -> inTurn(renew));
    }

    private boolean inTurn(Runnable work) {
        try {
            if (!checking.tryLock(TURN.toMillis(), TimeUnit.MILLISECONDS)) {
                return false;
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
        try {
            work.run();
            return true;
        } finally {
            checking.unlock();
        }
    }

    private void check(HostQuestion question, boolean changed, Duration retry) {
        WatchdogSettings now = settings.get();
        String node = "node " + now.cluster().localId();
        List<HostFinding> found = new ArrayList<>();
        if (WatchdogSettings.load(options.files(), options.nodeId())
                instanceof SettingsResult.Loaded(WatchdogSettings written, _)) {
            now = written;
        } else {
            found.add(
                    FindingKind.WOULD_NOT_RESTART.onHost(
                            "the configuration files of "
                                    + node
                                    + " are invalid, so pgwatchdog may not start again",
                            "run pgwatchdog check-config on its host"));
        }
        PoolReadiness pool =
                new PoolReadiness(now, PgpoolConf.read(options.files()), options, defects);
        files = pool.files();
        ClusterView view = question.view();
        ClientAccess access = null;
        if (now.local().present() && !condition.poolDown().getAsBoolean()) {
            found.addAll(pool.check(view));
            try {
                access = pool.access();
            } catch (IOException e) {
                found.add(
                        HostFinding.unchecked(
                                Step.SERVE,
                                HostFinding.ANY,
                                node + " could not read " + e.getMessage()));
            }
        }
        attached(view)
                .forEach(server ->
                        found.addAll(server.check(view, pool.clients(view.primary()), changed)));
        settings.get()
                .primaryIp()
                .ifPresent(ip ->
                        attached(view)
                                .forEach(server -> listens(server, ip).ifPresent(found::add)));
        results = new Results(question, found, access, System.nanoTime(), retry);
    }

    private static Optional<HostFinding> listens(ServerReadiness server, String primaryIp) {
        return server.listenAddresses()
                .flatMap(value ->
                        ServiceFindings.ofServerAddresses(server.backend(), primaryIp, value));
    }
}
