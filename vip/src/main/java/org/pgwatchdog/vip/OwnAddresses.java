package org.pgwatchdog.vip;

import java.io.IOException;
import java.net.Inet4Address;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.pgwatchdog.vip.linux.InterfaceTable;
import org.pgwatchdog.vip.linux.LocalAddress;
import org.pgwatchdog.vip.linux.RouteNetlink;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Protects this host's own addresses from the removal of the virtual IP, be it by this process, a command, the guard
/// or the kernel.
///
/// IPv4: if an interface has several addresses in one network, the kernel treats the first as the primary address. It
/// removes the others together with the first, and outgoing connections use the first. The virtual IP becomes the first
/// when the interface loses its addresses and gets the host's own ones back a moment later (a new DHCP lease, `ifdown`
/// and `ifup`). So the interface is set to keep the other addresses, and then the virtual IP is moved behind them
/// without being absent for a moment.
///
/// IPv6: the kernel applies the lifetime of an address to the route to its network as well. If the host has an address
/// of its own in that network, it needs that route, so the virtual IP is added without control over it.
///
/// Thread-safe. Only the holder of the address may change the order.
final class OwnAddresses {
    private static final Logger LOG = LoggerFactory.getLogger(OwnAddresses.class);
    private static final Path SETTINGS = Path.of("/proc/sys/net/ipv4/conf");
    private static final int HOST_BITS_IPV4 = 32;

    private final LocalVip local;
    private final AtomicBoolean complained = new AtomicBoolean();

    OwnAddresses(LocalVip local) {
        this.local = local;
    }

    /// Makes the kernel keep the other addresses of the interface when this one is removed. If this host does not allow
    /// that, it is logged once.
    void letOutlive(LocalAddress vip) {
        if (!(vip.address() instanceof Inet4Address) || vip.prefixLength() == HOST_BITS_IPV4) {
            return;
        }
        try {
            if (!promotes(local.table().nameOf(vip.index()))) {
                RouteNetlink.promoteSecondaries(vip.index());
            }
        } catch (IOException e) {
            complain(e);
        }
    }

    /// Whether the virtual IP comes before other addresses of its network, so that the kernel would remove them with
    /// it.
    static boolean standBehind(LocalAddress vip, InterfaceTable table) {
        return !vip.secondary()
                && table.addresses().stream()
                        .anyMatch(other -> other.secondary() && vip.sharesNetworkWith(other));
    }

    /// Moves the virtual IP behind the host's own addresses of the same network.
    ///
    /// @param seconds its lifetime unless limited again, or [RouteNetlink#FOREVER]
    void putFirst(int seconds) {
        try {
            InterfaceTable table = local.table();
            List<LocalAddress> leading =
                    table.holding(local.address()).stream()
                            .filter(vip -> standBehind(vip, table))
                            .toList();
            for (LocalAddress vip : leading) {
                RouteNetlink.promoteSecondaries(vip.index());
                // Meanwhile this host keeps the address as a /32, which affects no other address.
                LocalAddress meanwhile = vip.withPrefixLength(HOST_BITS_IPV4);
                local.add(meanwhile, seconds);
                local.remove(vip);
                local.add(vip, seconds);
                local.remove(meanwhile);
                LOG.info(
                        "the virtual IP is listed after the host's own addresses again: {}",
                        LocalVip.text(vip, table));
            }
        } catch (IOException e) {
            complain(e);
        }
    }

    /// The virtual IP as the kernel should get it: without control over a route that other addresses need.
    static LocalAddress besideOthers(LocalAddress vip, InterfaceTable table) {
        return vip.address() instanceof Inet4Address
                ? vip
                : vip.managingRoute(table.addresses().stream().noneMatch(vip::sharesNetworkWith));
    }

    private static boolean promotes(String device) {
        try {
            return Files.readString(SETTINGS.resolve(device).resolve("promote_secondaries"))
                    .strip()
                    .equals("1");
        } catch (IOException e) {
            return false;
        }
    }

    private void complain(IOException e) {
        if (complained.compareAndSet(false, true)) {
            LOG.warn(
                    "addresses that were added after the virtual IP may be removed with it; set"
                            + " net.ipv4.conf.all.promote_secondaries = 1: error={}",
                    e.getMessage());
        }
    }
}
