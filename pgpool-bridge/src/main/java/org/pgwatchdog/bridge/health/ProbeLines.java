package org.pgwatchdog.bridge.health;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.session.LoginLine;
import org.pgwatchdog.session.LoginTarget;
import org.pgwatchdog.session.PgSession;
import org.pgwatchdog.session.SessionException;
import org.pgwatchdog.session.SessionSettings;

/// Connection pools for queries on demand, one for each backend and login. Each serves one caller at a time and keeps
/// no session between two queries. Thread-safe.
final class ProbeLines implements AutoCloseable {
    private final String name;
    private final String sessionName;
    private final LinkedHashMap<Key, Line> lines = new LinkedHashMap<>(16, 0.75f, true);

    /// @param name the name of the pools, to which the number of the backend is added
    /// @param sessionName the `application_name` of its sessions
    ProbeLines(String name, String sessionName) {
        this.name = name;
        this.sessionName = sessionName;
    }

    /// Logs in, sends the queries and logs out, within the limit in total; `connect_timeout` may end it earlier.
    ///
    /// @throws SessionException if the login or a query fails, or the time is over
    <T> T ask(BackendTarget backend, Login login, Duration limit, RoleQueries<T> inquiry)
            throws SessionException {
        var limits = new LoginTarget.Limits(backend.times().connectTimeout(), limit);
        LoginTarget target = backend.loginAs(login, sessionName);
        TimeLimit budget = new TimeLimit(limits.whole());
        Line line = line(backend.id(), new Key(target, limits));
        if (!line.acquire(budget)) {
            throw SessionException.busy(limits.whole());
        }
        try (PgSession session = line.way.open()) {
            overrideDefaults(session, budget);
            return inquiry.ask(session, budget);
        } finally {
            line.turn.unlock();
        }
    }

    /// A server that only resembles PostgreSQL may refuse a parameter, and still answer the queries.
    private static void overrideDefaults(PgSession session, TimeLimit budget)
            throws SessionException {
        try {
            SessionSettings.CHECK.applyTo(session, budget.asTimeout());
        } catch (SessionException e) {
            if (!e.isStatementError()) {
                throw e;
            }
        }
    }

    private Line line(int id, Key key) {
        List<Line> surplus = new ArrayList<>();
        Line line;
        synchronized (lines) {
            line = lines.get(key);
            if (line == null) {
                line =
                        new Line(
                                new LoginLine(name + "-" + id, key.target, key.limits),
                                new ReentrantLock());
                lines.put(key, line);
            }
            while (lines.size() > HealthLimits.LINES_MAX) {
                surplus.add(lines.pollFirstEntry().getValue());
            }
        }
        surplus.forEach(old -> old.way.close());
        return line;
    }

    @Override
    public void close() {
        List<Line> all;
        synchronized (lines) {
            all = List.copyOf(lines.values());
            lines.clear();
        }
        all.forEach(line -> line.way.close());
    }

    private record Key(LoginTarget target, LoginTarget.Limits limits) {}

    private record Line(LoginLine way, ReentrantLock turn) {
        boolean acquire(TimeLimit budget) {
            try {
                return turn.tryLock(budget.asTimeout().toNanos(), TimeUnit.NANOSECONDS);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
    }
}
