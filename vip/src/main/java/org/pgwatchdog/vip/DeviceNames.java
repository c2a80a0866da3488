package org.pgwatchdog.vip;

import java.io.IOException;
import org.pgwatchdog.vip.linux.HostInterfaces;
import org.pgwatchdog.vip.linux.Link;

/// The names of this host's network interfaces. An interface may have alternative ones, which `ip` and the kernel's calls
/// take, but neither the files of `/sys` and `/proc` nor the JDK.
public final class DeviceNames {
    private DeviceNames() {}

    /// The name of the interface with that name or alternative name; the same text if there is no such interface, or if
    /// the interfaces cannot be read.
    public static String main(String name) {
        if (name.isEmpty()) {
            return name;
        }
        try {
            return HostInterfaces.read().link(name).map(Link::name).orElse(name);
        } catch (IOException _) {
            return name;
        }
    }
}
