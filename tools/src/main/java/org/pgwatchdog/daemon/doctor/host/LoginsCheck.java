package org.pgwatchdog.daemon.doctor.host;

import static org.pgwatchdog.daemon.doctor.check.CheckFinding.fail;
import static org.pgwatchdog.daemon.doctor.check.CheckFinding.okIfNone;
import static org.pgwatchdog.daemon.doctor.check.CheckFinding.warn;

import java.util.ArrayList;
import java.util.List;
import org.pgwatchdog.bridge.conf.BridgeSettings;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.bridge.health.BackendProbe;
import org.pgwatchdog.bridge.health.BackendSighting;
import org.pgwatchdog.bridge.health.BackendTarget;
import org.pgwatchdog.bridge.health.ProbeOutcome;
import org.pgwatchdog.bridge.health.RoleSurvey;
import org.pgwatchdog.daemon.bridge.BackendTargets;
import org.pgwatchdog.daemon.bridge.DatabaseDriver;
import org.pgwatchdog.daemon.doctor.check.CheckFinding;
import org.pgwatchdog.daemon.doctor.check.CheckLimits;
import org.pgwatchdog.daemon.wiring.UserFiles;
import org.pgwatchdog.session.FailureKind;

/// `backend-logins`: each backend that answers accepts the logins of the bridge; otherwise a failover could not find
/// the new primary. The check `backends` reports those that do not answer.
record LoginsCheck(WatchdogSettings settings) {
    List<CheckFinding> look() {
        BackendTargets backends = targets(settings);
        var findings = new ArrayList<CheckFinding>();
        // Nobody asks for the primary where one backend is flagged as it, and such a cluster may
        // have no sr_check_user.
        boolean flagged =
                settings.bridge().backends().stream()
                        .anyMatch(one -> one.isUsed() && one.flag().alwaysPrimary());
        if (!flagged) {
            sightings(backends).forEach(sighting -> role(sighting, findings));
        }
        if (settings.bridge().mode() == BridgeSettings.Mode.MANAGED) {
            try (BackendProbe probe = new BackendProbe()) {
                backends.targets().stream()
                        .filter(BackendTarget::isChecked)
                        .forEach(target -> health(probe, target, findings));
            }
        }
        return okIfNone(
                findings, "the backends accept the users of the health check and of sr_check");
    }

    /// The backends with the logins of the bridge.
    static BackendTargets targets(WatchdogSettings settings) {
        return BackendTargets.of(
                settings.bridge(),
                new DatabaseDriver.Secrets(UserFiles.keyFile(), UserFiles.pcpPassfile()));
    }

    /// What they say of themselves.
    static List<BackendSighting> sightings(BackendTargets backends) {
        try (RoleSurvey survey = new RoleSurvey(backends.replication())) {
            return survey.survey(backends.targets(), CheckLimits.CONNECT_MAX);
        }
    }

    private static void role(BackendSighting sighting, List<CheckFinding> findings) {
        String refuses = "backend " + sighting.id() + " refuses sr_check_user, ";
        String remedy =
                "correct sr_check_user, sr_check_password, sr_check_database, or pg_hba.conf";
        sighting.problem()
                .filter(failed -> failed.kind() == FailureKind.REFUSES)
                .map(failed ->
                        sighting.outcome() instanceof ProbeOutcome.Answered
                                ? warn(
                                        refuses
                                                + "so it is queried as health_check_user instead: "
                                                + failed.reason(),
                                        LoginRemedy.of(failed.reason(), remedy))
                                : fail(
                                        refuses
                                                + "so a failover cannot find the new primary: "
                                                + failed.reason(),
                                        LoginRemedy.of(failed.reason(), remedy)))
                .ifPresent(findings::add);
    }

    private static void health(
            BackendProbe probe, BackendTarget target, List<CheckFinding> findings) {
        if (probe.probe(target, CheckLimits.CONNECT_MAX) instanceof ProbeOutcome.Failed failed
                && failed.kind() == FailureKind.REFUSES) {
            findings.add(
                    warn(
                            "backend "
                                    + target.id()
                                    + " refuses health_check_user, so the check only verifies that the server responds: "
                                    + failed.reason(),
                            LoginRemedy.of(
                                    failed.reason(),
                                    "correct health_check_user, health_check_password, health_check_database, or pg_hba.conf")));
        }
    }
}
