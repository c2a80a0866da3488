package org.pgwatchdog.vip.linux;

import java.util.HexFormat;
import java.util.List;

/// A network interface as the kernel shows it.
///
/// @param index its number
/// @param name its name
/// @param flags `linux/if.h net_device_flags`
/// @param hardware its hardware address in hexadecimal; empty if it has none
/// @param otherNames its alternative names (`ip link property add … altname`), such as the one that it had before an
/// upgrade of the system
public record Link(int index, String name, int flags, String hardware, List<String> otherNames) {
    static final int IFF_UP = 0x1;
    static final int IFF_LOOPBACK = 0x8;
    static final int IFF_RUNNING = 0x40;
    static final int IFF_NOARP = 0x80;
    static final int IFF_LOWER_UP = 0x10000;
    private static final int MAC_HEX_DIGITS = 12;

    public Link {
        otherNames = List.copyOf(otherNames);
    }

    /// An interface without alternative names.
    public Link(int index, String name, int flags, String hardware) {
        this(index, name, flags, hardware, List.of());
    }

    /// Whether this is its name or one of its alternative names. The kernel takes either everywhere.
    public boolean isCalled(String text) {
        return name.equals(text) || otherNames.contains(text);
    }

    /// Whether an operator has switched it on.
    public boolean enabled() {
        return (flags & IFF_UP) != 0;
    }

    /// Whether it can carry packets: running and lower-up, the condition of natives (`watchdog.c
    /// check_if_up`).
    public boolean carries() {
        return (flags & IFF_RUNNING) != 0 && (flags & IFF_LOWER_UP) != 0;
    }

    /// Whether it is the loopback interface. The built-in watchdog takes every name that begins with "lo" for one.
    public boolean loopback() {
        return name.equals("lo") || (flags & IFF_LOOPBACK) != 0;
    }

    /// Whether neighbours learn where an address is by ARP or neighbour discovery.
    public boolean hasNeighbours() {
        return (flags & (IFF_NOARP | IFF_LOOPBACK)) == 0 && hardware.length() == MAC_HEX_DIGITS;
    }

    byte[] mac() {
        return HexFormat.of().parseHex(hardware);
    }
}
