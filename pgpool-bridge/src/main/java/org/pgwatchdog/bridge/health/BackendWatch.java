package org.pgwatchdog.bridge.health;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import org.pgwatchdog.bridge.engine.BackendRole;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.session.EmptyConnection;
import org.pgwatchdog.session.FailureKind;
import org.pgwatchdog.session.LoginLine;
import org.pgwatchdog.session.PgSession;
import org.pgwatchdog.session.SessionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The health check of one backend, on its own thread. Each check is a new login. The session of a successful
/// check stays open until the next one and is monitored: if the server dies or is shut down, the session ends, and the
/// next check starts immediately instead of after the period.
///
/// With managed replication, the session stays open for [HealthLimits#WATCH_MAX]. A check in between sends a query in that
/// session and opens an empty connection, which costs both sides a small part of a login. A server whose logins time out does
/// not count as failed as long as there is [SlownessEvidence] for it.
final class BackendWatch implements Runnable {
    static final String SESSION_NAME = "pgwatchdog_health_check";

    private static final Logger LOG = LoggerFactory.getLogger(BackendWatch.class);

    /// An open session in this database would block every CREATE DATABASE, which copies it.
    private static final String TEMPLATE = "template1";

    private final BackendTarget target;
    private final IntPredicate wanted;
    private final HealthListener listener;
    private final Optional<SlownessEvidence> slowness;
    private final Duration passingMax;
    private final LoginLine line;
    private final PatientLogin patientLogin;
    private final Thread thread;
    private final CountDownLatch closing = new CountDownLatch(1);
    private final Semaphore bell = new Semaphore(0);
    private volatile Optional<PgSession> watched = Optional.empty();
    private volatile HealthStatistics statistics = HealthStatistics.NONE;
    private volatile boolean startingOrStopping;
    private Optional<PgSession> session = Optional.empty();
    private TimeLimit sessionLife = new TimeLimit(Duration.ZERO);
    private Optional<BackendHealth> reported = Optional.empty();
    private boolean hasTried;
    private Optional<TimeLimit> passing = Optional.empty();
    private Duration pause = HealthLimits.UNDECIDED_PAUSE;
    private TimeLimit earlyGap = new TimeLimit(Duration.ZERO);

    /// @param slowness present with managed replication
    /// @param loginMax how long a login to a slow server may take
    /// @param passingMax how long a server may start up or shut down
    BackendWatch(
            BackendTarget target,
            IntPredicate wanted,
            HealthListener listener,
            Optional<SlownessEvidence> slowness,
            Duration loginMax,
            Duration passingMax) {
        this.passingMax = passingMax;
        this.slowness = slowness;
        this.patientLogin = new PatientLogin(target, loginMax);
        this.target = target;
        this.wanted = wanted;
        this.listener = listener;
        this.line =
                new LoginLine(
                        "health-check-" + target.id(),
                        target.loginAs(target.login(), SESSION_NAME),
                        target.times().limits());
        this.thread =
                Thread.ofPlatform().daemon().name("health-check-" + target.id()).unstarted(this);
    }

    void start() {
        thread.start();
    }

    HealthStatistics statistics() {
        return statistics;
    }

    boolean isStartingOrStopping() {
        return startingOrStopping;
    }

    boolean doLoginsHang() {
        return patientLogin.hangs();
    }

    /// Starts the next check immediately, or after the one that is running.
    void checkNow() {
        bell.release();
        watched.ifPresent(PgSession::abort);
    }

    void close() {
        closing.countDown();
        thread.interrupt();
        line.close();
        patientLogin.close();
    }

    /// Waits for the end of the thread after [#close].
    void join(Duration limit) {
        if (Waits.outlasts(thread, limit)) {
            LOG.warn("a health check did not stop node={}", target.id());
        }
    }

    @Override
    public void run() {
        try {
            while (closing.getCount() > 0) {
                boolean decided = true;
                if (wanted.test(target.id())) {
                    decided = check();
                } else {
                    statistics = statistics.skipped(Instant.now());
                    endSession();
                }
                if (decided) {
                    pause = HealthLimits.UNDECIDED_PAUSE;
                    rest();
                } else {
                    restShortly();
                }
            }
        } catch (InterruptedException _) {
            LOG.debug("the health check has ended node={}", target.id());
        }
    }

    /// Runs one check. False if it gave no evidence for or against the backend.
    private boolean check() throws InterruptedException {
        HealthCheckTimes times = target.times();
        Instant begin = Instant.now();
        long start = System.nanoTime();
        int retries = 0;
        ProbeOutcome outcome = hasTried ? firstAttempt() : firstLogIn();
        while (outcome instanceof ProbeOutcome.Failed failed
                && failed.kind() == FailureKind.DOWN
                && retries < times.maxRetries()) {
            retries++;
            LOG.info(
                    "health check failed, trying again node={} round={} why=\"{}\"",
                    target.id(),
                    retries,
                    failed.reason());
            if (closing.await(times.retryDelay().toNanos(), TimeUnit.NANOSECONDS)) {
                return true;
            }
            outcome = logIn();
        }
        if (closing.getCount() == 0) {
            return true;
        }
        Duration took = Duration.ofNanos(System.nanoTime() - start);
        boolean success = outcome instanceof ProbeOutcome.Answered;
        statistics = statistics.checked(new HealthStatistics.Check(begin, took, retries, success));
        if (outcome instanceof ProbeOutcome.Failed failed && isOnlySlow(failed)) {
            tell(() -> listener.slow(target.id(), failed));
            return true;
        }
        switch (outcome) {
            case ProbeOutcome.Answered(BackendRole role) ->
                    report(new BackendHealth.Healthy(target.id(), role));
            case ProbeOutcome.Failed(String reason, boolean timedOut, FailureKind kind)
                    when kind == FailureKind.DOWN ->
                    report(new BackendHealth.Failing(target.id(), reason, timedOut));
            case ProbeOutcome.Failed failed -> {
                tell(() -> listener.undecided(target.id(), failed));
                return false;
            }
        }
        return true;
    }

    private boolean isOnlySlow(ProbeOutcome.Failed failure) {
        return isTimeout(failure)
                && !patientLogin.hangs()
                && slowness.filter(evidence -> evidence.isOnlySlow(target.id())).isPresent();
    }

    private static boolean isTimeout(ProbeOutcome.Failed failure) {
        return failure.kind() == FailureKind.DOWN && failure.timedOut();
    }

    /// Uses the open session if it can. Only a login can tell the kind of a failure, so the last attempt is always one.
    private ProbeOutcome firstAttempt() {
        if (slowness.isEmpty() || session.isEmpty() || sessionLife.spent()) {
            return logIn();
        }
        TimeLimit budget = new TimeLimit(target.times().limits().whole());
        try {
            BackendRole role = RoleQueries.roleWithFileAccess(session.get(), budget.asTimeout());
            if (!target.host().startsWith("/")) {
                EmptyConnection.make(target.host(), target.port(), budget.asTimeout());
            }
            if (role != BackendRole.UNKNOWN) {
                return new ProbeOutcome.Answered(role);
            }
        } catch (SessionException e) {
            if (budget.remaining().compareTo(HealthLimits.UNDECIDED_PAUSE) < 0
                    && target.times().maxRetries() > 0) {
                return timedOut(new ProbeOutcome.Failed(String.valueOf(e.getMessage()), true));
            }
        }
        return logIn();
    }

    private ProbeOutcome timedOut(ProbeOutcome.Failed failure) {
        slowness.ifPresent(evidence -> {
            evidence.expectQuestion(target.id());
            patientLogin.begin();
        });
        return failure;
    }

    /// The first login of a process loads the driver, which on a busy host can take the whole time limit. That says
    /// nothing about the backend, so a first login that times out is repeated once.
    private ProbeOutcome firstLogIn() {
        hasTried = true;
        ProbeOutcome outcome = logIn();
        if (outcome instanceof ProbeOutcome.Failed failed && failed.timedOut()) {
            LOG.info(
                    "the first health check timed out, trying again node={} why=\"{}\"",
                    target.id(),
                    failed.reason());
            return logIn();
        }
        return outcome;
    }

    /// Logs in again, after it has ended the previous session.
    private ProbeOutcome logIn() {
        TimeLimit budget = new TimeLimit(target.times().limits().whole());
        session = Optional.empty();
        try {
            PgSession opened = line.open();
            session = Optional.of(opened);
            sessionLife = new TimeLimit(HealthLimits.WATCH_MAX.minus(target.times().period()));
            BackendRole role = role(opened, budget);
            patientLogin.answered();
            passing = Optional.empty();
            startingOrStopping = false;
            return new ProbeOutcome.Answered(role);
        } catch (SessionException e) {
            endSession();
            if (e.kind().isAnswer()) {
                patientLogin.answered();
            }
            ProbeOutcome.Failed failure = judged(e);
            return isTimeout(failure) ? timedOut(failure) : failure;
        } catch (RuntimeException | OutOfMemoryError e) {
            endSession();
            LOG.error("a health check failed with an internal error node={}", target.id(), e);
            return new ProbeOutcome.Failed(
                    "internal error in the health check: " + e, false, FailureKind.UNSEEN);
        }
    }

    /// A server that accepts no sessions temporarily counts as failed after [#passingMax], unless it is making progress.
    private ProbeOutcome.Failed judged(SessionException failure) {
        startingOrStopping = failure.kind() == FailureKind.PASSING;
        if (!startingOrStopping) {
            return RoleQueries.failed(failure);
        }
        if (passing.isEmpty()) {
            passing = Optional.of(new TimeLimit(passingMax));
        }
        return passing.get().spent()
                        && slowness.filter(evidence -> evidence.isMakingProgress(target.id()))
                                .isEmpty()
                ? new ProbeOutcome.Failed(
                        "no sessions for "
                                + passingMax.toMinutes()
                                + " minutes: "
                                + failure.getMessage(),
                        false)
                : RoleQueries.failed(failure);
    }

    /// A server that accepts the login and then closes the connection counts as healthy, as natively, where no query
    /// follows. The monitoring of the session notices its end and starts another check.
    private BackendRole role(PgSession opened, TimeLimit budget) throws SessionException {
        try {
            return RoleQueries.role(opened, budget.asTimeout());
        } catch (SessionException e) {
            if (e.isTimeout()) {
                throw e;
            }
            return reported.orElse(null) instanceof BackendHealth.Healthy last
                    ? last.role()
                    : BackendRole.UNKNOWN;
        }
    }

    private void endSession() {
        session.ifPresent(PgSession::close);
        session = Optional.empty();
    }

    private void report(BackendHealth health) {
        boolean same = reported.filter(last -> saysTheSame(last, health)).isPresent();
        reported = Optional.of(health);
        tell(() -> {
            if (!same) {
                listener.changed(health);
            }
            listener.checked(health);
        });
    }

    private void tell(Runnable news) {
        try {
            news.run();
        } catch (RuntimeException e) {
            LOG.error(
                    "the result of a health check could not be processed node={}", target.id(), e);
        }
    }

    private static boolean saysTheSame(BackendHealth last, BackendHealth health) {
        return switch (health) {
            case BackendHealth.Healthy _ -> health.equals(last);
            case BackendHealth.Failing _ -> last instanceof BackendHealth.Failing;
        };
    }

    /// Waits after a check without a result: the next one comes soon, whatever the period.
    private void restShortly() throws InterruptedException {
        Duration period = target.times().period();
        awaitBell(pause.compareTo(period) < 0 ? pause : period);
        Duration longer = pause.multipliedBy(2);
        Duration longest = HealthLimits.UNDECIDED_PAUSE_MAX;
        pause = longer.compareTo(longest) < 0 ? longer : longest;
    }

    /// Waits for the end of the period, or for a reason to check earlier.
    private void rest() throws InterruptedException {
        TimeLimit period = new TimeLimit(target.times().period());
        if (target.login().database().equals(TEMPLATE)) {
            endSession();
        }
        while (session.isPresent() && !period.spent()) {
            Duration left = period.asTimeout();
            boolean last = left.compareTo(HealthLimits.WATCH_MAX) <= 0;
            if (hasEnded(session.get(), last ? left : HealthLimits.WATCH_MAX)) {
                endSession();
                awaitGap(period);
                return;
            }
            if (!last && logIn() instanceof ProbeOutcome.Failed) {
                return;
            }
        }
        if (!period.spent()) {
            awaitBell(period.asTimeout());
        }
    }

    private boolean hasEnded(PgSession watching, Duration limit) {
        watched = Optional.of(watching);
        try {
            return bell.availablePermits() > 0 || watching.awaitEnd(limit);
        } finally {
            watched = Optional.empty();
        }
    }

    /// Ends the wait early because the session has ended, but keeps a minimum gap if that happened only recently.
    private void awaitGap(TimeLimit period) throws InterruptedException {
        LOG.debug("the session has ended, checking now node={}", target.id());
        Duration gap = earlyGap.spent() ? Duration.ZERO : earlyGap.asTimeout();
        awaitBell(gap.compareTo(period.asTimeout()) > 0 ? period.asTimeout() : gap);
        earlyGap = new TimeLimit(HealthLimits.EARLY_GAP);
    }

    private void awaitBell(Duration limit) throws InterruptedException {
        if (bell.tryAcquire(limit.toNanos(), TimeUnit.NANOSECONDS)) {
            bell.drainPermits();
        }
    }
}
