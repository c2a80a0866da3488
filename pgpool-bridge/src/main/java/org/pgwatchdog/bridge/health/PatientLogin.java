package org.pgwatchdog.bridge.health;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.pgwatchdog.bridge.engine.BackendRole;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.session.FailureKind;
import org.pgwatchdog.session.LoginLine;
import org.pgwatchdog.session.LoginTarget;
import org.pgwatchdog.session.PgSession;
import org.pgwatchdog.session.SessionException;

/// Finds out whether logins that time out are slow or never complete, as with a frozen postmaster. One login at a time waits
/// in the background for much longer than the health check does. Thread-safe; never blocks.
final class PatientLogin implements AutoCloseable {
    private final String name;
    private final LoginLine line;
    private volatile boolean hangs;

    /// The number of logins of the health check that have been answered. A timeout says nothing if there was one meanwhile.
    private final AtomicLong answers = new AtomicLong();

    private final AtomicBoolean waiting = new AtomicBoolean();

    PatientLogin(BackendTarget target, Duration limit) {
        this.name = "patient-login-" + target.id();
        this.line =
                new LoginLine(
                        name,
                        target.loginAs(target.login(), BackendWatch.SESSION_NAME),
                        new LoginTarget.Limits(target.times().connectTimeout(), limit));
    }

    /// Begins a login, unless one is in progress.
    void begin() {
        if (!waiting.getAndSet(true)) {
            long before = answers.get();
            Task.run(name, () -> logIn(before));
        }
    }

    private void logIn(long answersBefore) {
        try (PgSession session = line.open()) {
            BackendRole _ = RoleQueries.role(session, HealthLimits.PROBE_MAX);
            hangs = false;
        } catch (SessionException e) {
            hangs = e.kind() == FailureKind.DOWN && answers.get() == answersBefore;
        } finally {
            waiting.set(false);
        }
    }

    /// Records that the server has answered another login.
    void answered() {
        answers.incrementAndGet();
        hangs = false;
    }

    /// Whether the last login has failed even with the long time limit.
    boolean hangs() {
        return hangs;
    }

    @Override
    public void close() {
        line.close();
    }
}
