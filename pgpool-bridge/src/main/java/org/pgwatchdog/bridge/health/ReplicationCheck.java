package org.pgwatchdog.bridge.health;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.pgwatchdog.command.time.PeriodicWatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The streaming replication check (native `do_worker_child`): every `sr_check_period` it finds out which backend is
/// the primary, which ones follow it, and how far they are behind. Runs on its own thread, which also calls the
/// listener. Natives give up the whole round if one attached backend refuses the login; here only that backend's state
/// is unknown.
public final class ReplicationCheck implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicationCheck.class);

    private final List<BackendTarget> backends;
    private final Settings settings;
    private final IntPredicate attached;
    private final Consumer<ReplicationReport> listener;
    private final RoleSurvey survey;
    private final PeriodicWatch watch;
    private volatile boolean closed;

    /// @param backends all backends
    /// @param attached called before each round with a backend's number: only attached backends are queried
    public ReplicationCheck(
            List<BackendTarget> backends,
            Settings settings,
            IntPredicate attached,
            Consumer<ReplicationReport> listener) {
        this.backends = List.copyOf(backends);
        this.settings = settings;
        this.attached = attached;
        this.listener = listener;
        this.survey = new RoleSurvey(settings.login);
        this.watch = new PeriodicWatch("replication-check", this::round, settings.period);
    }

    /// Starts the check; may be called once. Does nothing if the settings switch it off.
    public void start() {
        watch.runIf(settings.isOn());
    }

    /// Performs one round on this thread instead of running periodically.
    public void checkOnce() {
        if (settings.isOn()) {
            round();
        }
    }

    private void round() {
        List<BackendTarget> asked =
                backends.stream().filter(backend -> attached.test(backend.id())).toList();
        List<BackendSighting> sightings = survey.survey(asked, settings.limit());
        if (closed) {
            return;
        }
        for (BackendSighting sighting : sightings) {
            sighting.problem()
                    .ifPresent(failed ->
                            LOG.debug(
                                    "replication check failed node={} why=\"{}\"",
                                    sighting.id(),
                                    failed.reason()));
        }
        listener.accept(ReplicationReport.of(backends, sightings, settings.detachFalsePrimary));
    }

    @Override
    public void close() {
        closed = true;
        watch.close();
        survey.close();
        if (watch.outlasts(HealthLimits.CLOSE_MAX)) {
            LOG.warn("the replication check did not stop");
        }
    }

    /// The settings of the check.
    ///
    /// @param login `sr_check_user`, `sr_check_password`, `sr_check_database`
    /// @param period `sr_check_period`: from the end of one round to the next; zero: no check
    /// @param detachFalsePrimary `detach_false_primary`
    public record Settings(Login login, Duration period, boolean detachFalsePrimary) {
        /// Whether the check is configured.
        public boolean isOn() {
            return login.isPossible() && !period.isZero();
        }

        private Duration limit() {
            if (period.compareTo(HealthLimits.SURVEY_MIN) < 0) {
                return HealthLimits.SURVEY_MIN;
            }
            return period.compareTo(HealthLimits.SURVEY_MAX) > 0 ? HealthLimits.SURVEY_MAX : period;
        }
    }
}
