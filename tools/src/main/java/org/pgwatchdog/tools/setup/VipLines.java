package org.pgwatchdog.tools.setup;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pgwatchdog.tools.setup.Host.Network;

/// Determines how the virtual IP is raised and on which device. Working commands are kept. If there are none, or only
/// pgpool's sample commands for a device that this host does not have, pgwatchdog raises the address itself.
record VipLines(Configuration conf, Host host, List<String> notes) {
    private static final Pattern DEVICE = Pattern.compile("\\bdev\\s+([^\\s:]+)");

    /// Adds the lines for the addresses of `--vip` and `--primary-ip`, or else of the configuration. Both use the same method.
    void addTo(OwnFile own, SetupRequest request, String ownNode) throws SetupRefusal {
        Optional<String> asked = request.vip();
        asked.ifPresent(vip -> own.require("delegate_ip", vip, "the virtual IP, as --vip says"));
        if (request.primaryIp().isPresent()) {
            InetAddress _ = address("primary address", request.primaryIp().get());
            own.require(
                    "primary_ip",
                    request.primaryIp().get(),
                    "the primary address, as --primary-ip says");
        }
        new MethodLines(conf, request).addTo(own);
        List<String> methods = request.method().methods(conf);
        Optional<String> vip =
                asked.or(() -> conf.text("delegate_ip"))
                        .or(request::primaryIp)
                        .or(() -> conf.text("primary_ip"));
        if (vip.isEmpty()) {
            if (!request.method().usesAws(conf)) {
                notes.add(
                        "there is no virtual IP: clients must find the leader themselves; --vip"
                                + " ADDRESS sets one");
            }
            return;
        }
        if (!needsInterface(request.method())) {
            if (asked.isPresent() && !asked.equals(conf.text("delegate_ip"))) {
                followChange(own, asked.get(), methods);
            }
            return;
        }
        InetAddress address = address("virtual IP", vip.get());
        Optional<Network> network =
                host.networks().stream().filter(one -> one.contains(address)).findFirst();

        if (network.isEmpty() && !host.isOnEc2()) {
            notes.add(
                    vip.get()
                            + " is in no network of this host: other hosts can reach it only if a router forwards it here");
        }
        String device = network.or(() -> host.networkOf(ownNode)).map(Network::device).orElse("lo");
        if (methods.isEmpty()) {
            own.add(
                    "vip_method",
                    "address",
                    "pgwatchdog assigns the address itself, without commands or sudo");
        }
        own.add(
                "vip_interface",
                device,
                network.isPresent()
                        ? "the device in the network of " + vip.get()
                        : "the device with this node's own address");
        // The AWS methods do not support it.
        if (!request.method().usesAws(conf)
                && !host.startsServices()
                && !host.isOnEc2()
                && host.hasTunnels()
                && address instanceof Inet4Address) {
            own.add(
                    "vip_bound_to_process",
                    "on",
                    "the address is removed whenever the container stops");
        }
    }

    /// Updates the interface for another virtual IP, and names the operator's commands that contain the previous one.
    private void followChange(OwnFile own, String vip, List<String> methods) throws SetupRefusal {
        if (usesSubnet(methods)) {
            InetAddress address = address("virtual IP", vip);
            List<String> devices =
                    host.networks().stream()
                            .filter(one -> one.contains(address))
                            .map(Network::device)
                            .toList();
            if (devices.isEmpty()) {
                notes.add(vip + " is in no network of this host, so vip_interface is kept");
            } else if (conf.text("vip_interface").filter(devices::contains).isEmpty()) {
                own.require(
                        "vip_interface", devices.getFirst(), "the device in the network of " + vip);
            }
        }
        for (String key :
                List.of(
                        "if_up_cmd",
                        "if_down_cmd",
                        "arping_cmd",
                        "wd_escalation_command",
                        "wd_de_escalation_command")) {
            conf.text("delegate_ip")
                    .filter(conf.text(key).orElse("")::contains)
                    .ifPresent(old ->
                            notes.add(
                                    key + " is kept, but contains the previous virtual IP " + old));
        }
    }

    /// Whether this run chooses a method that needs `vip_interface`, or takes one from the cluster.
    private boolean needsInterface(MethodRequest asked) {
        boolean isGiven =
                conf.inherited().has("vip_method")
                        || asked.get(MethodOption.VIP_METHOD).isPresent();
        return isGiven
                ? usesSubnet(asked.methods(conf)) && conf.text("vip_interface").isEmpty()
                : conf.value("vip_method").isEmpty() && !hasWorkingCommands();
    }

    /// Whether the address belongs to the subnet of one of this host's interfaces.
    private static boolean usesSubnet(List<String> methods) {
        return methods.contains("address") || methods.contains("aws_secondary_ip");
    }

    private boolean hasWorkingCommands() {
        Optional<String> up = conf.text("if_up_cmd");
        if (up.isEmpty()) {
            return false;
        }
        Matcher device = DEVICE.matcher(up.get());
        return !device.find()
                || host.networks().stream().anyMatch(one -> one.device().equals(device.group(1)));
    }

    private static InetAddress address(String kind, String text) throws SetupRefusal {
        try {
            return InetAddress.ofLiteral(text);
        } catch (IllegalArgumentException noAddress) {
            throw new SetupRefusal(
                    "the "
                            + kind
                            + " '"
                            + text
                            + "' is not an IP address such as 192.0.2.10 or 2001:db8::10");
        }
    }
}
