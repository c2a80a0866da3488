package org.pgwatchdog.daemon.bridge;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.pgwatchdog.bridge.health.BackendSighting;
import org.pgwatchdog.bridge.health.ProbeOutcome;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.daemon.status.NoticeLog;
import org.pgwatchdog.session.FailureKind;

/// Reports why this node cannot check a backend's health or role, and which standby receives nothing: once when the
/// problem begins, and once when it is over. None of these problems causes a failover. Thread-safe.
final class BackendWarnings {
    private static final String CODE = "BRIDGE";

    /// How long an attached standby may receive nothing before that is reported.
    static final Duration LATE_PATIENCE = Duration.ofSeconds(5);

    private final NoticeLog notices;
    private final LongSupplier nanos;
    private final Map<String, String> told = new ConcurrentHashMap<>();
    private final Set<Integer> silent = ConcurrentHashMap.newKeySet();
    private final Map<Integer, Long> lateSince = new ConcurrentHashMap<>();

    BackendWarnings(NoticeLog notices) {
        this(notices, System::nanoTime);
    }

    /// @param nanos a monotonic clock
    BackendWarnings(NoticeLog notices, LongSupplier nanos) {
        this.notices = notices;
        this.nanos = nanos;
    }

    /// Reports that a failover promotes the first standby although another one has more WAL.
    void passedOver(int ahead, int first) {
        notices.tell(
                CODE,
                NoticeLevel.WARN,
                "backend %d has received more WAL, but backend %d is promoted, because a node may run the built-in watchdog, which would promote that one too"
                        .formatted(ahead, first));
    }

    /// Handles a health check without a clear result.
    void undecided(int id, ProbeOutcome.Failed failure) {
        String text =
                "backend "
                        + id
                        + switch (failure.kind()) {
                            case PASSING -> " answers, but is starting up or shutting down: ";
                            case REFUSES ->
                                    " answers, but refuses the health check's login, which does not cause a failover: ";
                            case DOWN, UNSEEN ->
                                    " cannot be checked from this node, which does not cause a failover: ";
                        };
        tell("health check of backend " + id, text + failure.reason());
    }

    /// Handles a health check that has timed out although the backend is doing its work.
    void slow(int id) {
        tell(
                "health check of backend " + id,
                "backend "
                        + id
                        + " is slow: logins time out, but it accepts connections and commits are being replicated, so it"
                        + " does not count as failed; check the load on its host");
    }

    /// Handles a health check that has succeeded.
    void decided(int id) {
        succeeded("health check of backend " + id);
    }

    /// Handles a health check that has failed. The request for a failover reports that.
    void failed(int id) {
        told.remove("health check of backend " + id);
    }

    /// Handles the result of asking a backend for its role.
    void asked(BackendSighting sighting) {
        int id = sighting.id();
        String subject = "role query on backend " + id;
        Optional<ProbeOutcome.Failed> silence =
                sighting.problem().filter(ProbeOutcome.Failed::timedOut);
        if (silence.isPresent()) {
            // One may be this host's own slowness, such as that of the first login of a process.
            if (!silent.add(id)) {
                tell(
                        subject,
                        "backend "
                                + id
                                + " does not answer: "
                                + silence.get().reason()
                                + ". It stays in use until a health check marks it as down"
                                + " (health_check_timeout, health_check_max_retries)");
            }
            return;
        }
        silent.remove(id);
        var refusal = sighting.problem().filter(failed -> failed.kind() != FailureKind.DOWN);
        if (refusal.isEmpty()) {
            if (sighting.problem().isEmpty()) {
                succeeded(subject);
            }
            return;
        }
        String reason = refusal.get().reason();
        if (sighting.outcome() instanceof ProbeOutcome.Answered) {
            tell(
                    subject,
                    "backend "
                            + id
                            + " refuses sr_check_user, so its role is queried as health_check_user: "
                            + reason);
        } else if (refusal.get().kind() == FailureKind.REFUSES) {
            tell(
                    subject,
                    "backend "
                            + id
                            + " refuses sr_check_user, so a failover cannot determine whether it is the new"
                            + " primary; correct sr_check_user and sr_check_password: "
                            + reason);
        } else {
            tell(
                    subject,
                    "the role of backend " + id + " cannot be queried at the moment: " + reason);
        }
    }

    /// Handles whether an attached standby receives what the primary writes. Reported after [#LATE_PATIENCE]: after a
    /// failover the standbys need a moment to follow.
    void replicating(int id, boolean receives) {
        String subject = "replication to backend " + id;
        if (receives) {
            lateSince.remove(id);
            settle(subject, subject + " has resumed");
            return;
        }
        long now = nanos.getAsLong();
        if (now - lateSince.computeIfAbsent(id, _ -> now) >= LATE_PATIENCE.toNanos()) {
            tell(
                    subject,
                    "backend "
                            + id
                            + " receives no WAL from the primary: clients read stale data there, and current"
                            + " writes will be lost if it is promoted; run pgwatchdog doctor for advice");
        }
    }

    private void tell(String subject, String text) {
        if (!text.equals(told.put(subject, text))) {
            notices.tell(CODE, NoticeLevel.WARN, text);
        }
    }

    private void succeeded(String check) {
        settle(check, "the " + check + " succeeds again");
    }

    private void settle(String subject, String text) {
        if (told.remove(subject) != null) {
            notices.tell(CODE, NoticeLevel.INFO, text);
        }
    }
}
