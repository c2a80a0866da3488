package org.pgwatchdog.tools.doctor.host;

import static org.pgwatchdog.tools.doctor.check.CheckFinding.fail;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.ok;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.okIfNone;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.warn;

import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.bridge.conf.WatchdogSettings.VipMethod;
import org.pgwatchdog.daemon.service.ServiceUser;
import org.pgwatchdog.daemon.wiring.AwsWiring;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.vip.CommandTemplate;
import org.pgwatchdog.vip.DeviceNames;
import org.pgwatchdog.vip.Privilege;

/// `vip-interface` and `privileges`: pgwatchdog can add the virtual IP to an interface of this host.
record LocalAddressChecks(NodeSubject subject) {
    private static final String LOOPBACK = "lo";

    /// Whether pgwatchdog adds the address itself.
    boolean isNeeded() {
        List<VipMethod> methods = vip().methods();
        return subject.vip().address().isPresent()
                && !methods.contains(VipMethod.COMMAND)
                && (methods.contains(VipMethod.ADDRESS) || AwsWiring.needLocalAddress(methods));
    }

    CheckFinding device() {
        String name = deviceName();
        try {
            NetworkInterface device = NetworkInterface.getByName(DeviceNames.main(name));
            if (device == null) {
                return fail(
                        "there is no interface " + name,
                        "correct vip_interface; ip -brief link lists the interfaces");
            }
            return device.isUp()
                    ? ok(name + " is up")
                    : warn("the interface " + name + " is down", "ip link set up " + name);
        } catch (SocketException unreadable) {
            return warn(
                    "the interfaces cannot be read: " + unreadable.getMessage(),
                    "ip -brief link show " + name);
        }
    }

    List<CheckFinding> privileges() {
        var findings = new ArrayList<CheckFinding>();
        ServiceUserCheck.finding(subject.settings(), ServiceUser.isRoot()).ifPresent(findings::add);
        if (isNeeded() || commandNeedsRights()) {
            if (!Privilege.CHANGE_ADDRESSES.held()) {
                findings.add(
                        fail(
                                isNeeded()
                                        ? "this user lacks the privilege to assign the virtual IP to "
                                                + deviceName()
                                        : "this user lacks the privilege that if_up_cmd needs",
                                remedy(Privilege.CHANGE_ADDRESSES)));
            }
            if (isNeeded()
                    && !deviceName().equals(LOOPBACK)
                    && !Privilege.ANNOUNCE_ADDRESSES.held()) {
                findings.add(
                        warn(
                                "this user lacks the privilege to announce the virtual IP on the network",
                                remedy(Privilege.ANNOUNCE_ADDRESSES)));
            }
            return okIfNone(findings, "CAP_NET_ADMIN, CAP_NET_RAW");
        }
        return okIfNone(findings, "none is needed");
    }

    private String remedy(Privilege missing) {
        return missing.remedy() + (isNeeded() ? "" : ", or begin the command with sudo");
    }

    /// Whether the configured command needs this process's own rights to change interfaces.
    private boolean commandNeedsRights() {
        if (!subject.raisesByCommand()) {
            return false;
        }
        WatchdogSettings.VipCommands commands = vip().commands();
        boolean bySudo = commands.ifUpCmd().strip().split("\\s+", 2)[0].matches("(.*/)?sudo");
        return !bySudo
                && new CommandTemplate(
                                "if_up_cmd",
                                commands.ifUpCmd(),
                                new WrittenNames(subject).of("if_cmd_path"),
                                commands.ifCmdPath())
                        .concernsLocalAddress();
    }

    private String deviceName() {
        return vip().interfaceName().isEmpty() ? LOOPBACK : vip().interfaceName();
    }

    private WatchdogSettings.Vip vip() {
        return subject.settings().vip();
    }
}
