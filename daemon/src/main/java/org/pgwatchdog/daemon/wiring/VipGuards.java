package org.pgwatchdog.daemon.wiring;

import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.pgwatchdog.vip.ProcessBoundVirtualIp;
import org.pgwatchdog.vip.ReleaseGuard;
import org.pgwatchdog.vip.guard.AddressGuard;
import org.pgwatchdog.vip.guard.ServiceGuard;
import org.pgwatchdog.vip.guard.SharedFate;

/// Which guards the virtual IP gets, and whether one of them outlives this process for certain.
///
/// @param service the socket of `pgwatchdog-guard.socket`, from [#SERVICE_VARIABLE]
/// @param fate why the guards beside this process may die with it; empty if they will not
public record VipGuards(Optional<Path> service, Optional<String> fate) {
    /// Names the socket that systemd runs guards behind; [#BESIDE] if the guards beside this process are enough.
    public static final String SERVICE_VARIABLE = "PGWATCHDOG_GUARD";

    /// For nodes that may all end at once, as those of the demo do.
    public static final String BESIDE = "beside";

    private static final List<Path> IP =
            List.of(
                    Path.of("/sbin/ip"),
                    Path.of("/usr/sbin/ip"),
                    Path.of("/bin/ip"),
                    Path.of("/usr/bin/ip"));

    /// What goes for this process.
    public static VipGuards ofThisProcess() {
        String service = System.getenv().getOrDefault(SERVICE_VARIABLE, "");
        return service.equals(BESIDE)
                ? new VipGuards(Optional.empty(), Optional.empty())
                : new VipGuards(
                        service.isEmpty() ? Optional.empty() : Optional.of(Path.of(service)),
                        SharedFate.ofThisProcess());
    }

    /// Whether this host lacks the program with which all guards remove an address: `ip` of iproute2.
    public static boolean lackIp() {
        return ip().isEmpty();
    }

    private static Optional<Path> ip() {
        return IP.stream().filter(Files::isExecutable).findFirst();
    }

    /// Why the address may stay here for a while when this process is killed, as long as no guard outside of its
    /// service or container stands ready; empty if it will not.
    public Optional<String> whyMayLinger(VipWiring vip) {
        if (goesWithProcess(vip)) {
            return Optional.empty();
        }
        if (vip.local() && lackIp()) {
            return Optional.of("the guard needs the program ip (package iproute2)");
        }
        boolean byCommand = vip.parts().stream().anyMatch(part -> !part.release().isEmpty());
        return fate.filter(_ -> vip.local() || byCommand);
    }

    private static boolean goesWithProcess(VipWiring vip) {
        return vip.vip() instanceof ProcessBoundVirtualIp;
    }

    /// The guards of all addresses of the virtual IP; none is started yet.
    ///
    /// @param mayLinger told whether any address may stay here for a while when this process is killed
    public RunningGuards of(VipWiring vip, Consumer<Boolean> mayLinger) {
        if (goesWithProcess(vip)) {
            return new RunningGuards(List.of());
        }
        var starters = new ArrayList<RunningGuards.Starter>();
        Set<InetAddress> lingering = ConcurrentHashMap.newKeySet();
        for (VipWiring.Part part : vip.parts()) {
            Consumer<Boolean> listener =
                    lingers -> {
                        if (lingers) {
                            lingering.add(part.address());
                        } else {
                            lingering.remove(part.address());
                        }
                        mayLinger.accept(!lingering.isEmpty());
                    };
            Optional<InetAddress> local = Optional.of(part.address()).filter(_ -> vip.local());
            starters.addAll(ofAddress(local, part.release(), listener));
        }
        return new RunningGuards(starters);
    }

    /// @param local the address if it is on an interface of this host while held
    /// @param release the command that drops it; empty: there is none
    private List<RunningGuards.Starter> ofAddress(
            Optional<InetAddress> local, List<String> release, Consumer<Boolean> mayLinger) {
        var guards = new ArrayList<RunningGuards.Starter>();
        boolean helpless = local.isPresent() && release.isEmpty() && lackIp();
        if (local.isPresent() || !release.isEmpty()) {
            service.ifPresent(socket ->
                    guards.add(() ->
                            ServiceGuard.start(
                                    socket,
                                    local.map(InetAddress::getHostAddress),
                                    release,
                                    ready ->
                                            mayLinger.accept(
                                                    helpless || (!ready && fate.isPresent())))));
        }
        local.ifPresent(
                address -> ip().ifPresent(ip -> guards.add(() -> AddressGuard.start(ip, address))));
        if (!release.isEmpty()) {
            guards.add(() -> ReleaseGuard.start(release));
        }
        return guards;
    }
}
