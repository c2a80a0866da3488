package org.pgwatchdog.tools.doctor.host;

import static org.pgwatchdog.tools.doctor.check.CheckFinding.ok;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.okIfNone;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.skipped;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.warn;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.pgwatchdog.bridge.conf.FormerDefaults;
import org.pgwatchdog.bridge.conf.OldRelease;
import org.pgwatchdog.bridge.conf.PgpoolConf;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.daemon.wiring.PoolProgram;
import org.pgwatchdog.tools.client.Status;
import org.pgwatchdog.tools.doctor.check.CheckFinding;

/// `releases`: no node that the running daemon knows has a release with known problems, or takes a missing line for
/// something else.
record ReleasesCheck(NodeSubject subject, DaemonView daemon) {
    List<CheckFinding> look() {
        WatchdogSettings settings = subject.settings();
        Optional<Status> known = daemon.status();
        if (settings.peers().protocol() == WatchdogSettings.Protocol.V3) {
            return old(settings.cluster().nodes().size(), !settings.auth().key().isEmpty()).alone();
        }
        if (known.filter(Status::isIsolated).isPresent()) {
            return isolated(PoolProgram.runningOrInstalled(Path.of("/"))).alone();
        }
        List<CheckFinding> found = new ArrayList<>(findings(known));
        defaults(
                        FormerDefaults.missingIn(PgpoolConf.read(subject.files())),
                        known,
                        () ->
                                PoolProgram.runningOrInstalled(Path.of("/"))
                                        .filter(program -> program.is(OldRelease.V4_2))
                                        .isPresent())
                .ifPresent(finding -> {
                    found.removeIf(other -> other.result() != finding.result());
                    found.add(finding);
                });
        return found;
    }

    /// The finding for a node with the current protocol that no other node has joined.
    static CheckFinding isolated(Optional<PoolProgram> local) {
        return local.flatMap(PoolProgram::release)
                .filter(release -> release == OldRelease.V3_3 || release == OldRelease.V3_4)
                .map(release ->
                        warn(
                                "no other node has joined this one, whose Pgpool-II is of release "
                                        + release
                                        + ": built-in watchdogs of that release use another protocol",
                                "if the other nodes are such watchdogs, see \"Choosing the protocol\" in docs/pgpool/legacy.md"))
                .orElse(skipped("no other node has joined this one"));
    }

    /// The finding if natives of 4.2 are there, and lines are missing that mean something else to them.
    ///
    /// @param missing their defaults, by name
    /// @param isPoolOf42 asked if no daemon runs, which would know the other nodes
    static Optional<CheckFinding> defaults(
            Map<String, String> missing, Optional<Status> known, BooleanSupplier isPoolOf42) {
        if (missing.isEmpty()
                || !known.map(ReleasesCheck::hasNativeOf42).orElseGet(isPoolOf42::getAsBoolean)) {
            return Optional.empty();
        }
        return Optional.of(
                warn(
                        "the configuration does not set "
                                + String.join(", ", missing.keySet())
                                + ": the built-in watchdog of 4.2 has different defaults from pgwatchdog, so the"
                                + " effective values depend on which node is the leader",
                        "set them on all nodes; the defaults of 4.2 are "
                                + missing.entrySet().stream()
                                        .map(line -> line.getKey() + " = " + line.getValue())
                                        .collect(Collectors.joining(", "))));
    }

    private static boolean hasNativeOf42(Status status) {
        return status.nodes().stream()
                .filter(Status.Node::isNative)
                .anyMatch(node -> node.version() != null && node.version().startsWith("4.2"));
    }

    /// The finding for a cluster of Pgpool-II 3.3 and 3.4, whose protocol does not show which nodes are natives.
    static CheckFinding old(int nodes, boolean hasKey) {
        return hasKey && nodes > 2
                ? warn(
                        "built-in watchdogs of 3.3 and 3.4 mix up the hashes of wd_authkey in a cluster of three or"
                                + " more nodes; if two of them remain, one may refuse the other, which then exits with code 3",
                        "start them again; or block untrusted hosts from wd_port, and set wd_authkey = '' on all nodes")
                : ok("no known problem with this cluster configuration");
    }

    /// @param known the status of the running daemon
    static List<CheckFinding> findings(Optional<Status> known) {
        if (known.isEmpty()) {
            return skipped("needs the running daemon, which knows the releases of the other nodes")
                    .alone();
        }
        List<CheckFinding> found = new ArrayList<>();
        for (Status.Node node : known.get().nodes()) {
            node.releaseProblem()
                    .map(problem ->
                            warn("node " + node.id() + ": " + problem.cause(), problem.remedy()))
                    .ifPresent(found::add);
        }
        return okIfNone(found, "no known problem with the releases of the nodes that answer");
    }
}
