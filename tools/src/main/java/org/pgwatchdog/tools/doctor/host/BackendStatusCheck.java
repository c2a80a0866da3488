package org.pgwatchdog.tools.doctor.host;

import static org.pgwatchdog.tools.doctor.check.CheckFinding.fail;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.okIfNone;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.skipped;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.warn;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.bridge.engine.BackendRole;
import org.pgwatchdog.bridge.health.BackendSighting;
import org.pgwatchdog.tools.client.Status;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.tools.doctor.check.Fact;
import org.pgwatchdog.tools.doctor.check.Result;

/// `backend-status`: the cluster has a primary, and no backend that could serve is left out.
record BackendStatusCheck(
        WatchdogSettings settings, DaemonView daemon, Fact<List<BackendSighting>> sightings) {

    List<CheckFinding> look() {
        Optional<Status> status = daemon.status();
        Map<Integer, BackendSighting> seen = new TreeMap<>();
        if (status.isPresent()) {
            sightings.get().forEach(one -> seen.put(one.id(), one));
        }
        return findings(status, seen, new BackendRemedies(settings.replication().managed()));
    }

    /// @param known the status of the running daemon
    /// @param seen what the backends say of themselves
    static List<CheckFinding> findings(
            Optional<Status> known, Map<Integer, BackendSighting> seen, BackendRemedies remedies) {
        List<Status.Backend> backends = known.map(Status::backends).orElse(List.of());
        if (backends.isEmpty()) {
            return skipped("needs the running daemon, which knows the backend status").alone();
        }
        boolean served = backends.stream().anyMatch(one -> one.isPrimary() && !one.isDown());
        List<CheckFinding> found = new ArrayList<>();
        for (Status.Backend backend : backends) {
            BackendSighting sighting = seen.get(backend.id());
            if (sighting == null || backend.isDelayed()) {
                continue;
            }
            boolean late = sighting.isLate(seen.values());
            if (backend.isDown()) {
                detached(sighting, served, late, remedies).ifPresent(found::add);
            } else if (late) {
                found.add(attachedButLate(sighting.id(), remedies));
            }
        }
        if (!served && found.stream().noneMatch(one -> one.result() == Result.FAIL)) {
            found.add(withoutPrimary(seen, remedies));
        }
        return okIfNone(found, "there is a primary, and each backend that answers is attached");
    }

    /// Whoever promoted a standby beside a living primary would split the data.
    private static CheckFinding withoutPrimary(
            Map<Integer, BackendSighting> seen, BackendRemedies remedies) {
        return seen.values().stream()
                .filter(one -> one.role() == BackendRole.PRIMARY)
                .findFirst()
                .map(primary ->
                        fail(
                                "backend "
                                        + primary.id()
                                        + " is a primary, but this node does not recognize it as the primary, so its"
                                        + " clients may be unable to write",
                                "do not promote another server; pgwatchdog status shows whether there is a"
                                        + " leader, and pgwatchdog events on the leader shows whether a failover is still in progress"))
                .orElseGet(() ->
                        fail(
                                "no backend is the primary, so clients cannot write",
                                remedies.noPrimary()));
    }

    private static CheckFinding attachedButLate(int id, BackendRemedies remedies) {
        return warn(
                "backend "
                        + id
                        + " receives no WAL from the primary, so clients read stale data there",
                remedies.staleStandby(id));
    }

    private static Optional<CheckFinding> detached(
            BackendSighting sighting, boolean served, boolean late, BackendRemedies remedies) {
        int id = sighting.id();
        String backend = "backend " + id;
        return switch (sighting.role()) {
            case PRIMARY ->
                    Optional.of(
                            served
                                    ? warn(
                                            backend
                                                    + " is a second primary; it is detached, but clients that connect to it directly"
                                                    + " write to the wrong server",
                                            remedies.secondPrimary(id))
                                    : fail(
                                            "clients cannot write: "
                                                    + backend
                                                    + " is the only primary, and it is detached",
                                            remedies.detachedPrimary(id)));
            case STANDBY ->
                    Optional.of(
                            late
                                    ? warn(
                                            backend
                                                    + " is detached, and receives no WAL from the primary",
                                            remedies.notStreaming(id))
                                    : warn(
                                            backend
                                                    + " is a standby that answers, but it is detached",
                                            remedies.detachedStandby(id)));
            case UNKNOWN -> Optional.empty();
        };
    }
}
