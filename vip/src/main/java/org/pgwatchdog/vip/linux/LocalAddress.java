package org.pgwatchdog.vip.linux;

import java.net.Inet6Address;
import java.net.InetAddress;

/// An address on an interface of this host.
///
/// @param index the interface's number
/// @param address the address
/// @param prefixLength bits of its network
/// @param flags `linux/if_addr.h IFA_F_*`
/// @param label its label; empty if it has none (IPv6)
public record LocalAddress(
        int index, InetAddress address, int prefixLength, int flags, String label) {
    static final int IFA_F_SECONDARY = 0x01;
    static final int IFA_F_DADFAILED = 0x08;
    static final int IFA_F_TENTATIVE = 0x40;
    static final int IFA_F_PERMANENT = 0x80;
    static final int IFA_F_NOPREFIXROUTE = 0x200;

    /// Whether the kernel removes it together with another address of its network.
    public boolean secondary() {
        return (flags & IFA_F_SECONDARY) != 0;
    }

    /// Whether it has no limited lifetime.
    public boolean permanent() {
        return (flags & IFA_F_PERMANENT) != 0;
    }

    /// Whether it cannot be used yet, or not at all, because duplicate address detection is running or has found
    /// another holder (IPv6).
    public boolean tentative() {
        return (flags & (IFA_F_TENTATIVE | IFA_F_DADFAILED)) != 0;
    }

    /// The same address with a longer or shorter prefix.
    public LocalAddress withPrefixLength(int bits) {
        return new LocalAddress(index, address, bits, flags, "");
    }

    /// A copy of an IPv6 address whose lifetime does, or does not, determine how long the route to its network exists.
    public LocalAddress managingRoute(boolean manages) {
        int others = flags & ~IFA_F_NOPREFIXROUTE;
        return new LocalAddress(
                index,
                address,
                prefixLength,
                manages ? others : others | IFA_F_NOPREFIXROUTE,
                label);
    }

    /// Whether the kernel applies its lifetime to a route that other addresses may need (IPv6).
    public boolean managesSharedRoute() {
        return address instanceof Inet6Address
                && prefixLength < 128
                && (flags & IFA_F_NOPREFIXROUTE) == 0;
    }

    /// Whether the other address is on the same interface and in the same network, so that the kernel treats them as
    /// one group.
    public boolean sharesNetworkWith(LocalAddress other) {
        return index == other.index
                && prefixLength == other.prefixLength
                && !address.equals(other.address)
                && covers(other.address);
    }

    /// Whether another address lies in the network of this one.
    public boolean covers(InetAddress other) {
        return samePrefix(address, other, prefixLength);
    }

    /// Whether two addresses are of one family, and agree in that many bits.
    public static boolean samePrefix(InetAddress one, InetAddress other, int bits) {
        byte[] mine = one.getAddress();
        byte[] theirs = other.getAddress();
        if (mine.length != theirs.length) {
            return false;
        }
        for (int bit = 0; bit < bits; bit++) {
            int mask = 0x80 >> (bit % 8);
            if (((mine[bit / 8] ^ theirs[bit / 8]) & mask) != 0) {
                return false;
            }
        }
        return true;
    }
}
