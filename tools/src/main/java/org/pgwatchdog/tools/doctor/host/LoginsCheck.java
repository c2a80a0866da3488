package org.pgwatchdog.tools.doctor.host;

import static org.pgwatchdog.tools.doctor.check.CheckFinding.okIfNone;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.warn;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.bridge.conf.BridgeSettings;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.bridge.health.BackendProbe;
import org.pgwatchdog.bridge.health.BackendSighting;
import org.pgwatchdog.bridge.health.BackendTarget;
import org.pgwatchdog.bridge.health.Login;
import org.pgwatchdog.bridge.health.ProbeOutcome;
import org.pgwatchdog.bridge.health.RoleSurvey;
import org.pgwatchdog.daemon.bridge.BackendTargets;
import org.pgwatchdog.daemon.bridge.DatabaseDriver;
import org.pgwatchdog.daemon.readiness.ServiceFindings;
import org.pgwatchdog.daemon.wiring.UserFiles;
import org.pgwatchdog.replication.fitness.FindingKind;
import org.pgwatchdog.replication.login.LoginProblem;
import org.pgwatchdog.session.FailureKind;
import org.pgwatchdog.session.LoginTarget;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.tools.doctor.check.CheckLimits;
import org.pgwatchdog.tools.doctor.check.Fact;

/// `backend-logins`: each backend that answers accepts the logins of the bridge; otherwise a failover could not find
/// the new primary. The check `backends` reports those that do not answer.
///
/// @param sightings the result of [#survey]
record LoginsCheck(WatchdogSettings settings, Fact<List<BackendSighting>> sightings) {
    List<CheckFinding> look() {
        var findings = new ArrayList<CheckFinding>();
        var late = new ArrayList<Integer>();
        // Nobody asks for the primary where one backend is flagged as it, and such a cluster may
        // have no sr_check_user.
        boolean flagged =
                settings.bridge().backends().stream()
                        .anyMatch(one -> one.isUsed() && one.flag().alwaysPrimary());
        if (!flagged) {
            for (BackendSighting sighting : sightings.get()) {
                role(sighting, findings);
                Optional<CheckFinding> timeout = timeout(sighting.id(), sighting.outcome());
                if (timeout.isPresent()) {
                    findings.add(timeout.get());
                    late.add(sighting.id());
                }
            }
        }
        if (settings.bridge().mode() == BridgeSettings.Mode.MANAGED) {
            try (BackendProbe probe = new BackendProbe()) {
                targets(settings).targets().stream()
                        .filter(target -> target.isChecked() && !late.contains(target.id()))
                        .forEach(target -> health(probe, target, findings));
            }
        }
        return okIfNone(
                findings, "the backends accept the users of the health check and of sr_check");
    }

    /// The backends with the logins of the bridge.
    private static BackendTargets targets(WatchdogSettings settings) {
        return BackendTargets.of(
                settings.bridge(),
                new DatabaseDriver.Secrets(UserFiles.keyFile(), UserFiles.pcpPassfile()));
    }

    /// What the backends say of themselves. The checks of one run share it, because it needs a login at each backend.
    static Fact<List<BackendSighting>> survey(WatchdogSettings settings) {
        return new Fact<>(() -> {
            BackendTargets backends = targets(settings);
            try (RoleSurvey survey = new RoleSurvey(backends.replication())) {
                return survey.survey(backends.targets(), CheckLimits.CONNECT_MAX);
            }
        });
    }

    private static Optional<CheckFinding> timeout(int backend, ProbeOutcome outcome) {
        return outcome instanceof ProbeOutcome.Failed(var reason, var timedOut, _) && timedOut
                ? Optional.of(
                        warn("backend " + backend + ": " + reason, LoginRemedy.UNREACHED)
                                .asTimeout())
                : Optional.empty();
    }

    private String roleRemedy(int backend) {
        BackendTargets all = targets(settings);
        BackendTarget target =
                all.targets().stream().filter(one -> one.id() == backend).findFirst().orElseThrow();
        return remedy(
                target,
                all.replication().isPossible() ? all.replication() : target.login(),
                "correct sr_check_user, sr_check_password, sr_check_database, or pg_hba.conf");
    }

    private static String remedy(BackendTarget target, Login login, String ofAuthentication) {
        var again =
                new LoginTarget(
                        target.host(),
                        target.port(),
                        login.database(),
                        login.user(),
                        login.password(),
                        "pgwatchdog_doctor");
        return LoginRemedy.of(LoginProblem.byRepeating(again), ofAuthentication);
    }

    private void role(BackendSighting sighting, List<CheckFinding> findings) {
        boolean answered = sighting.outcome() instanceof ProbeOutcome.Answered;
        // With failover scripts, it is sufficient that the bridge finds the primary.
        FindingKind kind =
                answered && !settings.replication().managed()
                        ? FindingKind.CHECK_LOGIN_REFUSED
                        : new ServiceFindings(settings).ofRefusedRoleCheck();
        String effect =
                kind == FindingKind.BACKEND_REFUSES_POOL
                        ? ", so a failover cannot find the new primary"
                        : answered ? ", so it is queried as health_check_user instead" : "";
        sighting.problem()
                .filter(failed -> failed.kind() == FailureKind.REFUSES)
                .map(failed ->
                        "backend %d refuses sr_check_user%s: %s"
                                .formatted(sighting.id(), effect, failed.reason()))
                .map(cause -> kind.onBackend(sighting.id(), cause, roleRemedy(sighting.id())))
                .map(CheckFinding::from)
                .ifPresent(findings::add);
    }

    private void health(BackendProbe probe, BackendTarget target, List<CheckFinding> findings) {
        ProbeOutcome outcome = probe.probe(target, CheckLimits.CONNECT_MAX);
        timeout(target.id(), outcome).ifPresent(findings::add);
        if (outcome instanceof ProbeOutcome.Failed failed && failed.kind() == FailureKind.REFUSES) {
            String cause =
                    "backend %d refuses health_check_user, so the check only verifies that the server responds: %s"
                            .formatted(target.id(), failed.reason());
            String remedy =
                    remedy(
                            target,
                            target.login(),
                            "correct health_check_user, health_check_password, health_check_database, or pg_hba.conf");
            FindingKind kind = new ServiceFindings(settings).ofRefusedHealthCheck();
            findings.add(CheckFinding.from(kind.onBackend(target.id(), cause, remedy)));
        }
    }
}
