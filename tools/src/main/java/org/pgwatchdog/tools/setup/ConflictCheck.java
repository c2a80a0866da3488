package org.pgwatchdog.tools.setup;

import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.pgwatchdog.bridge.conf.PgpoolConf;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.core.model.NodeAddress;

/// Checks that the ports and addresses of a plan are free. It needs root, so it runs after the plan was made as the service's user.
///
/// @param conf as it was before this run
/// @param settings as they will be
/// @param poolListensEverywhere whether `setup` changes `listen_addresses` to `*`
record ConflictCheck(
        SetupRequest request,
        Host host,
        Configuration conf,
        WatchdogSettings settings,
        boolean poolListensEverywhere) {
    /// Returns the plan with the warnings.
    SetupPlan applyTo(SetupPlan plan) throws SetupRefusal, IOException {
        List<Conflict> found =
                new ArrayList<>(
                        new PortConflicts(request.root().resolve("proc"), isFirstRun())
                                .find(PortConflicts.portsOf(settings, poolListensEverywhere)));
        if (probesAddresses()) {
            settings.vip()
                    .delegateIp()
                    .flatMap(text -> address("the virtual IP", "delegate_ip", text))
                    .ifPresent(found::add);
            settings.primaryIp()
                    .flatMap(text -> address("the primary address", "primary_ip", text))
                    .ifPresent(found::add);
        }
        if (found.stream().anyMatch(Conflict::isFatal)) {
            throw new SetupRefusal(
                    found.stream().map(Conflict::text).toList(), "nothing was changed");
        }
        var report = new SetupReport();
        report.addAll(plan.findings());
        found.forEach(conflict -> report.warn(conflict.text()));
        return plan.withReport(report);
    }

    /// Every run writes this parameter.
    private boolean isFirstRun() {
        return conf.ownValue("failback_command").isEmpty();
    }

    /// The addresses of built-in watchdogs, and those of a cluster that this host joins, are in service. On AWS, the network answers ARP itself.
    private boolean probesAddresses() {
        return request.isForThisHost()
                && conf.poolValue("use_watchdog").map(PgpoolConf::isOff).orElse(true)
                && conf.inherited().values().isEmpty()
                && !host.isOnEc2()
                && settings.vip().methods().stream().noneMatch(WatchdogSettings.VipMethod::isAws);
    }

    private Optional<Conflict> address(String purpose, String key, String text) {
        boolean isNew = !conf.text(key).equals(Optional.of(text));
        InetAddress address = NetUtil.createInetAddressFromIpAddressString(text);
        if (address == null || address.isLoopbackAddress() || !(isNew || isFirstRun())) {
            return Optional.empty();
        }
        String name = purpose + " " + text;
        return settings.cluster().nodes().stream()
                .map(NodeAddress::host)
                .filter(node -> hasAddress(node, address))
                .findFirst()
                .map(node ->
                        new Conflict(
                                name
                                        + " is the address of the host "
                                        + node
                                        + ". Choose an unused address",
                                isNew))
                .or(() -> AddressUse.probe(address, host, settings).conflict(name, key, isNew));
    }

    /// nss-myhostname resolves the local name to all addresses of this host, which can include a virtual one.
    private static boolean hasAddress(String node, InetAddress address) {
        try {
            return Stream.of(InetAddress.getAllByName(node))
                    .filter(address.getClass()::isInstance)
                    .distinct()
                    .toList()
                    .equals(List.of(address));
        } catch (UnknownHostException _) {
            return false;
        }
    }
}
