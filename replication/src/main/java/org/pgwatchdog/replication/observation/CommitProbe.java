package org.pgwatchdog.replication.observation;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.replication.session.ServerSession;
import org.pgwatchdog.replication.step.Polling;
import org.pgwatchdog.session.SessionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tests on the primary's host whether commits still reach the standbys. A server that does this is at worst slow. Thread-safe.
///
/// The test runs only while another part of the cluster asks for its result. It uses the session that is already open, and
/// commits a transaction in each round, because an application that only reads produces no WAL.
public final class CommitProbe {
    private static final Logger LOG = LoggerFactory.getLogger(CommitProbe.class);

    private static final Duration PAUSE = Duration.ofMillis(300);

    /// How long the test continues after the last request. It covers the time between two health checks.
    private static final Duration RUN = Duration.ofSeconds(20);

    /// How long the progress of a standby counts as evidence.
    private static final Duration VALIDITY = Duration.ofSeconds(10);

    /// How long the first request waits for evidence.
    private static final Duration FIRST_RESULT = Duration.ofSeconds(2);

    private final ServerSession session;

    /// By standby, how long its last progress remains evidence.
    private final Map<Integer, TimeLimit> progress = new ConcurrentHashMap<>();

    private TimeLimit wanted = new TimeLimit(Duration.ZERO);
    private TimeLimit firstResult = new TimeLimit(Duration.ZERO);
    private boolean running;

    public CommitProbe(ServerSession session) {
        this.session = session;
    }

    /// The standbys that have confirmed new WAL in the last seconds. Blocks briefly if the test has to begin.
    public Set<Integer> confirmingStandbys() {
        Duration wait = request().remaining();
        boolean _ = Polling.until(wait, () -> !confirming().isEmpty());
        return confirming();
    }

    private Set<Integer> confirming() {
        progress.values().removeIf(TimeLimit::spent);
        return new TreeSet<>(progress.keySet());
    }

    private synchronized TimeLimit request() {
        wanted = new TimeLimit(RUN);
        if (!running) {
            running = true;
            firstResult = new TimeLimit(FIRST_RESULT);
            Task.run("commit-probe", this::run);
        }
        return firstResult;
    }

    private synchronized boolean continues() {
        running = !wanted.spent();
        return running;
    }

    private void run() {
        Map<Integer, Long> flushed = new TreeMap<>();
        while (continues()) {
            try {
                session.writeAndListFlushed()
                        .forEach((standby, lsn) -> note(standby, lsn, flushed));
            } catch (SessionException | RuntimeException e) {
                LOG.debug("the test commit has failed", e);
            }
            boolean _ = Waits.sleep(PAUSE);
        }
    }

    private void note(int standby, long now, Map<Integer, Long> flushed) {
        if (now > flushed.getOrDefault(standby, now)) {
            progress.put(standby, new TimeLimit(VALIDITY));
        }
        flushed.merge(standby, now, Math::max);
    }
}
