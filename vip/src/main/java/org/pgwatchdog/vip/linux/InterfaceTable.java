package org.pgwatchdog.vip.linux;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/// The interfaces of this host and their addresses at one moment.
///
/// @param links in the kernel's order
/// @param addresses in the kernel's order
public record InterfaceTable(List<Link> links, List<LocalAddress> addresses) {
    public InterfaceTable {
        links = List.copyOf(links);
        addresses = List.copyOf(addresses);
    }

    /// The interface with this name, which may be an alternative one.
    public Optional<Link> link(String name) {
        return links.stream().filter(link -> link.isCalled(name)).findFirst();
    }

    /// The name of an interface, or its number if the interface has just been removed.
    public String nameOf(int index) {
        return links.stream()
                .filter(link -> link.index() == index)
                .map(Link::name)
                .findFirst()
                .orElse("#" + index);
    }

    /// The entries for an address: one for each interface that has it.
    public List<LocalAddress> holding(InetAddress address) {
        return addresses.stream().filter(local -> local.address().equals(address)).toList();
    }

    /// Whether the address is on any interface.
    public boolean has(InetAddress address) {
        return !holding(address).isEmpty();
    }

    /// Whether the interface with this number is the loopback interface.
    public boolean isLoopback(int index) {
        return links.stream().anyMatch(link -> link.index() == index && link.loopback());
    }

    /// Whether the address lies in a network that this host is attached to, except loopback.
    public boolean onLink(InetAddress address) {
        return addresses.stream()
                .filter(local -> !isLoopback(local.index()))
                .anyMatch(local -> local.covers(address));
    }
}
