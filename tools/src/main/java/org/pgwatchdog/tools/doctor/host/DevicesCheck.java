package org.pgwatchdog.tools.doctor.host;

import static org.pgwatchdog.tools.doctor.check.CheckFinding.fail;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.okIfNone;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.warn;

import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.vip.DeviceNames;

/// `devices`: every network interface that the configuration names exists and is up. That includes interfaces for
/// heartbeats, monitored ones, and those in the commands that raise the address.
record DevicesCheck(NodeSubject subject) {
    private static final String REMEDY = "correct the name; ip -brief link lists the interfaces";

    /// The words in a command after which an interface follows.
    private static final Set<String> BEFORE_DEVICE = Set.of("dev", "-I", "--interface");

    private static final String ANY = "any";

    List<CheckFinding> look() {
        Map<String, Set<String>> named = named();
        var findings = new ArrayList<CheckFinding>();
        named.forEach(
                (device, where) -> findings.addAll(problem(device, String.join(", ", where))));
        return okIfNone(
                findings,
                named.isEmpty()
                        ? "the configuration names no interface"
                        : "up: " + String.join(", ", named.keySet()));
    }

    private static List<CheckFinding> problem(String device, String where) {
        try {
            NetworkInterface found = NetworkInterface.getByName(DeviceNames.main(device));
            if (found == null) {
                return fail("there is no interface " + device + " (" + where + ")", REMEDY).alone();
            }
            return found.isUp()
                    ? List.of()
                    : warn(
                                    "the interface " + device + " is down (" + where + ")",
                                    "ip link set up " + device)
                            .alone();
        } catch (SocketException unreadable) {
            return warn(
                            "the interface "
                                    + device
                                    + " cannot be read: "
                                    + unreadable.getMessage(),
                            "ip -brief link show " + device)
                    .alone();
        }
    }

    /// The interfaces, each with the parameters that name it.
    private Map<String, Set<String>> named() {
        WatchdogSettings settings = subject.settings();
        Map<String, Set<String>> all = new LinkedHashMap<>();
        if (settings.lifecheck().method() == WatchdogSettings.LifecheckMethod.HEARTBEAT) {
            Stream.concat(
                            settings.heartbeat().listeners().stream().map(one -> one.device()),
                            settings.heartbeat().destinations().stream().map(one -> one.device()))
                    .flatMap(Optional::stream)
                    .forEach(device -> add(all, device, "heartbeat_device"));
        }
        settings.vip().monitoredInterfaces().stream()
                .filter(device -> !device.equals(ANY))
                .forEach(device -> add(all, device, "wd_monitoring_interfaces_list"));
        subject.addressCommands()
                .forEach((key, command) ->
                        inCommand(command).forEach(device -> add(all, device, key)));
        return all;
    }

    private static void add(Map<String, Set<String>> all, String device, String parameter) {
        all.computeIfAbsent(device, _ -> new TreeSet<>()).add(parameter);
    }

    private static List<String> inCommand(String command) {
        String[] words = command.strip().split("\\s+", -1);
        List<String> devices = new ArrayList<>();
        for (int at = 1; at < words.length; at++) {
            if (BEFORE_DEVICE.contains(words[at - 1]) && words[at].matches("[\\w.@-]{1,15}")) {
                devices.add(words[at]);
            }
        }
        return devices;
    }
}
