package org.pgwatchdog.lifecheck;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.pgwatchdog.core.model.Durations;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.lifecheck.detect.LifecheckVerdict;
import org.pgwatchdog.lifecheck.detect.LocalPgpoolDetector;
import org.pgwatchdog.lifecheck.detect.PortSight;
import org.pgwatchdog.lifecheck.detect.ProcessSight;
import org.pgwatchdog.lifecheck.probe.LocalPgpoolProbe;
import org.pgwatchdog.lifecheck.probe.ProbeOutcome;

/// Checks the local pgpool: its process in every period, and its port in every fourth. A refused connection is repeated
/// in the next period to confirm it. Every few seconds it asks both ports for an answer, to find a pgpool that hangs. The
/// process check reads two small files on the life check's thread; the port is checked on another thread.
final class LocalPgpoolWatch implements Watch {
    /// The port is checked less often, because a connection costs pgpool more than a look at its process.
    private static final int PORT_PERIODS = 4;

    private final LocalPgpoolSettings settings;
    private final LocalPgpoolProbe probe;
    private final LocalPgpoolDetector detector;
    private final Verdicts verdicts;
    private final ProbeExecutor probeExecutor;
    private MonotonicTime nextLook;
    private MonotonicTime nextPort;
    private MonotonicTime nextAnswer;
    private int periods;
    private ProcessSight lastProcess = new ProcessSight.NotWatched();
    private Optional<Path> processDirectory = Optional.empty();

    /// Whether the program on the port is known to be Pgpool-II. It is not asked again while the port stays open, because
    /// Pgpool-II logs each PCP connection without a login.
    private volatile boolean identified;

    LocalPgpoolWatch(
            LocalPgpoolSettings settings,
            NodeId local,
            Verdicts verdicts,
            ProbeExecutor probeExecutor,
            MonotonicTime now) {
        this.settings = settings;
        this.probe = new LocalPgpoolProbe(settings);
        this.detector = new LocalPgpoolDetector(local, settings.port() != 0);
        this.verdicts = verdicts;
        this.probeExecutor = probeExecutor;
        this.nextLook = now;
        this.nextPort = now;
        this.nextAnswer = now;
    }

    @Override
    public MonotonicTime deadline() {
        return nextLook;
    }

    @Override
    public void run(MonotonicTime now) {
        nextLook = now.plus(settings.period());
        detector.observe(process()).ifPresent(verdicts::reportLocalPgpool);
        askForAnswer(now);
        if (settings.port() == 0 || !(detector.isInDoubt() || now.hasReached(nextPort))) {
            return;
        }
        Duration pause =
                settings.pidFile().isPresent()
                        ? Durations.times(settings.period(), PORT_PERIODS)
                        : settings.period();
        nextPort = now.plus(pause);
        ask(
                "local-port",
                Durations.times(LifecheckLimits.LOCAL_CONNECT_MAX, 2),
                Optional.of(PortSight.SILENT),
                this::port,
                sight ->
                        sight.isPresent()
                                ? detector.observe(sight.get())
                                : detector.observeOtherProgram());
    }

    /// Between two complete checks, a process that still exists is assumed to be the same one and not to be a zombie.
    private ProcessSight process() {
        periods = (periods + 1) % PORT_PERIODS;
        if (periods == 0 || processDirectory.filter(Files::exists).isEmpty()) {
            lastProcess = probe.process();
            processDirectory =
                    lastProcess instanceof ProcessSight.Running(long pid)
                            ? Optional.of(Path.of("/proc/" + pid))
                            : Optional.empty();
        }
        return lastProcess;
    }

    /// Empty if another program has the port.
    private Optional<PortSight> port() {
        PortSight sight = probe.port();
        identified = sight == PortSight.ACCEPTED && (identified || !probe.isOtherProgram());
        return sight == PortSight.ACCEPTED && !identified ? Optional.empty() : Optional.of(sight);
    }

    private void askForAnswer(MonotonicTime now) {
        if (settings.port() == 0 || settings.pcpPort() == 0 || !now.hasReached(nextAnswer)) {
            return;
        }
        nextAnswer = now.plus(LifecheckLimits.HANG_PERIOD);
        ask(
                "local-answer",
                Durations.times(LifecheckLimits.HANG_ANSWER_MAX, 5),
                false,
                probe::hangs,
                detector::observeHanging);
    }

    /// Asks pgpool on another thread, and has the answer judged on this one.
    ///
    /// @param none the answer if there is none within `limit`
    private <T> void ask(
            String name,
            Duration limit,
            T none,
            Supplier<T> question,
            Function<T, Optional<LifecheckVerdict>> judge) {
        var answer = new AtomicReference<T>(none);
        boolean _ =
                probeExecutor.send(
                        name,
                        limit,
                        () -> {
                            answer.set(question.get());
                            return new ProbeOutcome.Answered();
                        },
                        outcome ->
                                judge.apply(outcome.answered() ? answer.get() : none)
                                        .ifPresent(verdicts::reportLocalPgpool));
    }
}
