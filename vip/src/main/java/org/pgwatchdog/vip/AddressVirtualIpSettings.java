package org.pgwatchdog.vip;

import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.pgwatchdog.vip.linux.AddressText;

/// The settings of [AddressVirtualIp].
///
/// @param address `delegate_ip`
/// @param prefixLength `vip_prefix_length`; 0..32 for IPv4, 0..128 for IPv6
/// @param device `vip_interface`, the interface that gets the address
public record AddressVirtualIpSettings(InetAddress address, int prefixLength, String device) {
    /// Bytes of an interface name, without the closing NUL (`linux/if.h IFNAMSIZ`).
    static final int NAME_BYTES_MAX = 15;

    /// Bytes of an alternative name, without the closing NUL (`linux/if.h ALTIFNAMSIZ`).
    private static final int OTHER_NAME_BYTES_MAX = 127;

    /// All problems of the settings that can be found without looking at the system.
    public List<ConfigProblem> problems() {
        var problems = new ArrayList<ConfigProblem>();
        int bits = address.getAddress().length * 8;
        if (prefixLength < 0 || prefixLength > bits) {
            problems.add(
                    ConfigProblem.error(
                            "vip_prefix_length",
                            prefixLength
                                    + " is not valid for "
                                    + AddressText.of(address)
                                    + "; the range is 0 to "
                                    + bits));
        }
        int nameBytes = device.getBytes(StandardCharsets.UTF_8).length;
        if (device.isBlank() || nameBytes > OTHER_NAME_BYTES_MAX || device.contains("/")) {
            problems.add(
                    ConfigProblem.error(
                            "vip_interface",
                            "'"
                                    + device
                                    + "' is not an interface name; vip_method 'address' needs one,"
                                    + " for example 'eth0'"));
        }
        return problems;
    }
}
