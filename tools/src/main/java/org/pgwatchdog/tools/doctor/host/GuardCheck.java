package org.pgwatchdog.tools.doctor.host;

import static org.pgwatchdog.tools.doctor.check.CheckFinding.ok;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.warn;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.pgwatchdog.daemon.wiring.VipGuards;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.vip.guard.ServiceGuard;

/// `guard`: the virtual IP is released when the process ends, whatever kills it.
record GuardCheck(NodeSubject subject, VipGuards guards) {
    private static final String REMEDY =
            "install pgwatchdog-guard.socket and pgwatchdog-guard@.service in addition to"
                    + " the daemon's unit, and specify the socket in the daemon's environment ("
                    + VipGuards.SERVICE_VARIABLE
                    + "); in a container set vip_bound_to_process = on; until then a new leader must"
                    + " wait until the lease expires (docs/failover/safety.md)";

    CheckFinding look() {
        Optional<String> reason = guards.whyMayLinger(subject.vip());
        if (reason.isEmpty()) {
            return ok("the guard releases the virtual IP if the daemon is killed");
        }
        if (subject.vip().local() && VipGuards.lackIp()) {
            return warn(
                    "the guard cannot release the virtual IP if the daemon is killed: "
                            + reason.get(),
                    "install iproute2; until then a new leader must wait until the lease expires");
        }
        Optional<Path> socket = guards.service();
        if (socket.isEmpty()) {
            return warn(
                    "the guard may be killed together with the daemon: " + reason.get(), REMEDY);
        }
        try {
            ServiceGuard.probe(socket.get());
            return ok("a guard is available outside of the daemon's service");
        } catch (IOException e) {
            return warn(
                    "no guard is available outside of the daemon's service: "
                            + socket.get()
                            + ": "
                            + e.getMessage(),
                    "systemctl enable --now pgwatchdog-guard.socket; its SocketUser= must be the"
                            + " daemon's user");
        }
    }
}
