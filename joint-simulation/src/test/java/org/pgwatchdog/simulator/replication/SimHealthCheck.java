package org.pgwatchdog.simulator.replication;

import org.pgwatchdog.bridge.engine.BackendRole;
import org.pgwatchdog.bridge.engine.BridgeEvent;
import org.pgwatchdog.simulator.replication.SimQuestions.Login;

/// The health check of one backend, as `BackendWatch` runs it with the settings that `setup` writes. Times are milliseconds.
final class SimHealthCheck {
    static final long PERIOD = 5000;
    private static final int RETRIES = 2;
    private static final long RETRY_DELAY = 1000;
    private static final long UNDECIDED_PAUSE = 500;

    private final SimDaemon daemon;
    private final SimBridgedPool bridge;
    private final SimQuestions questions;
    private final int backend;
    private BackendRole role = BackendRole.UNKNOWN;

    SimHealthCheck(SimDaemon daemon, SimBridgedPool bridge, SimQuestions questions, int backend) {
        this.daemon = daemon;
        this.bridge = bridge;
        this.questions = questions;
        this.backend = backend;
    }

    void check() {
        if (bridge.isWatched(backend)) {
            attempt(RETRIES);
        } else {
            daemon.after(PERIOD, this::check);
        }
    }

    private void noteRole() {
        BackendRole now = questions.roleOf(backend);
        if (now != role) {
            role = now;
            bridge.offer(new BridgeEvent.BackendRoleChanged());
        }
    }

    private void attempt(int retries) {
        questions.logIn(
                backend,
                login -> {
                    if (login == Login.ACCEPTED) {
                        noteRole();
                        bridge.offer(new BridgeEvent.BackendHealthy(backend));
                        // The session stays open, and its end starts the next check.
                        daemon.await(
                                PERIOD,
                                () -> questions.login(backend) == Login.REFUSED,
                                _ -> check());
                    } else if (login == Login.STARTING) {
                        bridge.offer(new BridgeEvent.BackendAnswers(backend));
                        daemon.after(UNDECIDED_PAUSE, this::check);
                    } else if (retries > 0) {
                        daemon.after(RETRY_DELAY, () -> attempt(retries - 1));
                    } else {
                        role = BackendRole.UNKNOWN;
                        bridge.offer(new BridgeEvent.BackendFailed(backend, login.toString()));
                        daemon.after(PERIOD, this::check);
                    }
                });
    }
}
