package org.pgwatchdog.daemon;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.core.model.WatchdogConfig;
import org.pgwatchdog.daemon.restart.RestartNote;
import org.pgwatchdog.daemon.wiring.VipWiring;
import org.pgwatchdog.vip.AddressVirtualIp;
import org.pgwatchdog.vip.AddressVirtualIpSettings;
import org.pgwatchdog.vip.LeftOvers;

/// What a process that starts does with the virtual IP that the last one has left on this host: keeps it after a restart
/// of the leader, and removes it otherwise.
///
/// @param leased whether this node has leases; without them it cannot keep the address
record InheritedVip(VipWiring vip, RestartNote note, boolean leased, Duration limit) {
    /// @param rest how long the address may stay here unless it is raised again; zero if it is gone
    /// @param removed what was removed
    record Found(Duration rest, LeftOvers removed) {}

    /// Blocks until the address is gone, unless this process may keep it.
    Found find() throws InterruptedException {
        Optional<RestartNote.Left> left = note.read();
        note.delete();
        List<String> ours = RestartNote.texts(vip.addresses());
        boolean same = left.filter(it -> it.addresses().equals(ours)).isPresent();
        if (same && leased && vip.mayBeLeft() && vip.vip().isHeld()) {
            return new Found(left.orElseThrow().rest(), LeftOvers.NONE);
        }
        LeftOvers own = vip.vip().cleanUp(limit);
        if (left.isEmpty() || same) {
            return new Found(Duration.ZERO, own);
        }
        var removed = new ArrayList<>(own.removed());
        for (String former : left.get().addresses()) {
            LeftOvers other = remove(former);
            removed.addAll(other.removed());
            if (!other.clean()) {
                // The other nodes must not hear of this process before the address is gone.
                Thread.sleep(left.get().rest().plus(WatchdogConfig.Lease.KERNEL_LATE));
            }
        }
        return new Found(Duration.ZERO, new LeftOvers(removed, own.problems()));
    }

    /// Removes an address that the configuration no longer has.
    private LeftOvers remove(String former) {
        try {
            InetAddress address = InetAddress.getByName(former);
            int prefix = address.getAddress().length * Byte.SIZE;
            return new AddressVirtualIp(new AddressVirtualIpSettings(address, prefix, "lo"))
                    .cleanUp(limit);
        } catch (UnknownHostException e) {
            return new LeftOvers(List.of(), List.of(String.valueOf(e.getMessage())));
        }
    }
}
