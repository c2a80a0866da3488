package org.pgwatchdog.lifecheck;

import java.util.Collection;
import org.pgwatchdog.core.model.LifecheckStatus;
import org.pgwatchdog.lifecheck.detect.LifecheckVerdict;
import org.pgwatchdog.lifecheck.detect.Suspicion;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Passes results to the listener. Also knows whether remote nodes may be judged at the moment, which all watches need.
/// Runs on the life check's thread.
final class Verdicts {
    private static final Logger LOG = LoggerFactory.getLogger(Verdicts.class);

    private final LifecheckListener listener;
    private boolean recovering;
    private boolean networkDown;

    Verdicts(LifecheckListener listener) {
        this.listener = listener;
    }

    /// Begins or ends an online recovery, in which nodes are not checked (15.2).
    void recovering(boolean now) {
        recovering = now;
    }

    /// Sets whether all trusted servers are unreachable. The silence of other nodes then proves nothing (15.5).
    void networkDown(boolean now) {
        networkDown = now;
    }

    boolean mayJudgeNodes() {
        return !recovering && !networkDown;
    }

    void report(Collection<? extends LifecheckVerdict> verdicts) {
        verdicts.forEach(this::report);
    }

    void report(LifecheckVerdict verdict) {
        LifecheckStatus status = isAlive(verdict) ? LifecheckStatus.ALIVE : LifecheckStatus.DEAD;
        guarded(() -> listener.verdict(verdict.node(), status, verdict.reason()));
    }

    void reportLocalPgpool(LifecheckVerdict verdict) {
        guarded(() -> listener.localPgpool(isAlive(verdict), verdict.reason()));
    }

    void suspicions(Collection<Suspicion> changes) {
        changes.forEach(change -> guarded(() -> listener.suspicion(change)));
    }

    private static boolean isAlive(LifecheckVerdict verdict) {
        return verdict instanceof LifecheckVerdict.Alive;
    }

    private static void guarded(Runnable call) {
        try {
            call.run();
        } catch (RuntimeException e) {
            LOG.error("the life check's listener failed", e);
        }
    }
}
