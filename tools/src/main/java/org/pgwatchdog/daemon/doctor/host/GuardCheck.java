package org.pgwatchdog.daemon.doctor.host;

import static org.pgwatchdog.daemon.doctor.check.CheckFinding.ok;
import static org.pgwatchdog.daemon.doctor.check.CheckFinding.warn;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.daemon.doctor.check.CheckFinding;
import org.pgwatchdog.daemon.wiring.VipGuards;
import org.pgwatchdog.vip.guard.ServiceGuard;

/// `guard`: the virtual IP is released when the process ends, whatever kills it.
record GuardCheck(NodeSubject subject, VipGuards guards) {
    private static final String REMEDY =
            "install pgwatchdog-guard.socket and pgwatchdog-guard@.service beside the daemon's unit, and name"
                    + " the socket in its environment ("
                    + VipGuards.SERVICE_VARIABLE
                    + "); in a container set vip_bound_to_process = on; until then a successor waits for the end of the"
                    + " lease (docs/safety.md)";

    List<CheckFinding> look() {
        Optional<String> reason = guards.whyMayLinger(subject.vip());
        if (reason.isEmpty()) {
            return ok("drops the address if the daemon is killed").alone();
        }
        if (subject.vip().local() && VipGuards.lackIp()) {
            return warn(
                            "cannot drop the address if the daemon is killed: " + reason.get(),
                            "install iproute2; until then a successor waits for the end of the lease")
                    .alone();
        }
        Optional<Path> socket = guards.service();
        if (socket.isEmpty()) {
            return warn("may be killed together with the daemon: " + reason.get(), REMEDY).alone();
        }
        try {
            ServiceGuard.probe(socket.get());
            return ok("stands ready outside of the daemon's service").alone();
        } catch (IOException e) {
            return warn(
                            "none outside of the daemon's service: "
                                    + socket.get()
                                    + ": "
                                    + e.getMessage(),
                            "systemctl enable --now pgwatchdog-guard.socket; its SocketUser= must be the"
                                    + " daemon's user")
                    .alone();
        }
    }
}
