package org.pgwatchdog.vip;

import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.pgwatchdog.vip.linux.AddressText;
import org.pgwatchdog.vip.linux.HostInterfaces;
import org.pgwatchdog.vip.linux.InterfaceTable;
import org.pgwatchdog.vip.linux.Link;
import org.pgwatchdog.vip.linux.LocalAddress;
import org.pgwatchdog.vip.linux.RouteNetlink;
import org.pgwatchdog.vip.linux.SystemCallException;
import org.pgwatchdog.vip.linux.TcpConnections;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The virtual IP as an address on this host's interfaces: finds, adds and removes it. Thread-safe.
final class LocalVip {
    private static final Logger LOG = LoggerFactory.getLogger(LocalVip.class);

    private final InetAddress address;
    private final TcpConnections connections = new TcpConnections();
    private final AtomicBoolean complained = new AtomicBoolean();
    private final OwnAddresses ownAddresses;
    private final StrandedConnections stranded;

    LocalVip(InetAddress address) {
        this.address = address;
        this.ownAddresses = new OwnAddresses(this);
        this.stranded = new StrandedConnections(this);
    }

    InetAddress address() {
        return address;
    }

    InterfaceTable table() throws IOException {
        return HostInterfaces.read();
    }

    /// Whether the address is on an interface of this host. False if the interfaces cannot be read, which is logged.
    boolean present() {
        try {
            return table().has(address);
        } catch (IOException e) {
            LOG.warn("cannot read the local addresses: error={}", e.getMessage());
            return false;
        }
    }

    /// Whether the address is certainly on no interface of this host. False if the interfaces cannot be read, which is
    /// logged.
    boolean surelyAbsent() {
        try {
            return !table().has(address);
        } catch (IOException e) {
            LOG.warn("cannot read the local addresses: error={}", e.getMessage());
            return false;
        }
    }

    /// Adds the address to an interface. It is no error if it is there already.
    ///
    /// @param seconds its lifetime unless limited again, or [RouteNetlink#FOREVER]
    void add(LocalAddress wanted, int seconds) throws IOException {
        try {
            RouteNetlink.add(wanted, seconds);
        } catch (SystemCallException e) {
            if (e.errno() != SystemCallException.EEXIST) {
                throw withRemedy(e);
            }
        }
    }

    /// Ends the duplicate address detection of an IPv6 address. The detection takes a second and fails if the former
    /// holder is frozen, but the address belongs to this host now.
    void makeUsable(LocalAddress tentative) throws IOException {
        remove(tentative);
        add(tentative, RouteNetlink.FOREVER);
    }

    /// Resets the clients' connections to the address. Best effort: if this host does not allow it, that is logged once.
    ///
    /// Before an orderly release, because a client that only waits for an answer would else notice nothing until its
    /// keepalives fail. And after the kernel has removed the address from a frozen host: the clients are gone, but nothing
    /// they send reaches this host any more, so pgpool's processes would wait for them, and serve nobody for seconds when
    /// the address comes back. No packet leaves then.
    void resetConnections() {
        try {
            int count = connections.reset(address);
            if (count > 0) {
                LOG.info(
                        "connections to the virtual IP were reset: count={} address={}",
                        count,
                        AddressText.of(address));
            }
        } catch (IOException e) {
            if (complained.compareAndSet(false, true)) {
                LOG.warn(
                        "connections to the virtual IP cannot be reset when it leaves"
                                + " this host, so clients notice the move only when they send data:"
                                + " error={}",
                        e.getMessage());
            }
        }
    }

    /// Resets this host's own connections to the former holder of the address, which has just come here. Who only waits for
    /// an answer would wait for hours, because none can arrive any more. Best effort, like [#resetConnections].
    void resetToFormerHolder() {
        try {
            int count = connections.resetToFormerHolder(address);
            if (count > 0) {
                LOG.info(
                        "this host's connections to the former holder of the virtual IP"
                                + " were reset: count={}",
                        count);
            }
        } catch (IOException e) {
            LOG.info(
                    "clients on this host may wait for the former holder of the virtual IP: error={}",
                    e.getMessage());
        }
    }

    /// Removes the address from every interface that has it, and no other address with it.
    ///
    /// @return what was done, one line each; empty if it was nowhere
    List<String> removeEverywhere() throws IOException {
        return remove(_ -> true);
    }

    /// Removes the address wherever an earlier run has left it.
    ///
    /// @param removed what has been removed already, one line each
    LeftOvers cleanUp(List<String> removed) {
        var all = new ArrayList<>(removed);
        try {
            all.addAll(removeEverywhere());
            stranded.watch(StrandedConnections.PATIENCE_MIN);
            return new LeftOvers(all, List.of());
        } catch (IOException e) {
            return new LeftOvers(
                    all,
                    List.of(AddressText.of(address) + " is still on this host: " + e.getMessage()));
        }
    }

    /// Removes the address from one interface.
    List<String> removeFrom(Link link) throws IOException {
        return remove(present -> present.index() == link.index());
    }

    private List<String> remove(Predicate<LocalAddress> which) throws IOException {
        InterfaceTable before = table();
        var done = new ArrayList<String>();
        for (LocalAddress present : before.holding(address)) {
            if (which.test(present)) {
                ownAddresses.letOutlive(present);
                remove(present);
                done.add(text(present, before) + " was removed");
            }
        }
        return done;
    }

    /// Removes one address. It is no error if it is not there.
    void remove(LocalAddress present) throws IOException {
        try {
            RouteNetlink.delete(present);
        } catch (SystemCallException e) {
            if (e.errno() != SystemCallException.EADDRNOTAVAIL) {
                throw withRemedy(e);
            }
        }
    }

    /// Ends the connections that the address leaves behind on this host.
    StrandedConnections stranded() {
        return stranded;
    }

    /// Protects the other addresses of the interface.
    OwnAddresses ownAddresses() {
        return ownAddresses;
    }

    /// A text for messages, such as `10.0.0.1/32 on eth0`.
    static String text(LocalAddress local, InterfaceTable table) {
        return AddressText.of(local.address())
                + "/"
                + local.prefixLength()
                + " on "
                + table.nameOf(local.index());
    }

    private static IOException withRemedy(SystemCallException e) {
        return e.lacksPrivilege()
                ? new IOException(e.getMessage() + ": " + Privilege.CHANGE_ADDRESSES.remedy(), e)
                : e;
    }
}
