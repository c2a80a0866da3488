package org.pgwatchdog.itest.net;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.Inet4Address;

/// The IPv4 addresses in the network namespace of the thread that creates this object. Any thread can read them, with one system
/// call. `NetworkInterface` needs dozens, which matters because every host is checked twenty times a second.
final class InterfaceAddresses implements AutoCloseable {
    private static final long SIOCGIFCONF = 0x8912;
    private static final int ADDRESSES_MAX = 256;

    // The layouts of struct ifconf and struct ifreq on 64-bit Linux; see netdevice(7).
    private static final int IFCONF_BYTES = 16;
    private static final int IFCONF_BUFFER = 8;
    private static final int IFREQ_BYTES = 40;
    private static final int IFREQ_IPV4 = 20;

    private final int socket = Syscalls.openUdpSocket();
    private final MemorySegment request = Arena.ofAuto().allocate(IFCONF_BYTES, Long.BYTES);
    private final MemorySegment entries =
            Arena.ofAuto().allocate(IFREQ_BYTES * ADDRESSES_MAX, Long.BYTES);
    private boolean closed;

    synchronized boolean contains(String ipv4) {
        if (closed) {
            throw new IllegalStateException("the host has been removed");
        }
        request.set(JAVA_INT, 0, (int) entries.byteSize());
        request.set(ADDRESS, IFCONF_BUFFER, entries);
        Syscalls.ioctl(socket, SIOCGIFCONF, request);
        MemorySegment wanted = MemorySegment.ofArray(Inet4Address.ofLiteral(ipv4).getAddress());
        for (int entry = 0; entry < request.get(JAVA_INT, 0); entry += IFREQ_BYTES) {
            if (entries.asSlice(entry + IFREQ_IPV4, wanted.byteSize()).mismatch(wanted) < 0) {
                return true;
            }
        }
        return false;
    }

    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            Syscalls.close(socket);
        }
    }
}
