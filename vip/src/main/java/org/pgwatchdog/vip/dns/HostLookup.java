package org.pgwatchdog.vip.dns;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.stream.Stream;

/// Resolves names as the programs on this host do, with the hosts file and all caches. The JDK caches an answer for 30
/// s and a failure for 10 s.
public final class HostLookup implements NameLookup {
    @Override
    public String resolver() {
        return "this host's resolver";
    }

    @Override
    public Resolved resolve(String name, boolean ipv6) {
        try {
            List<String> found =
                    Stream.of(InetAddress.getAllByName(name))
                            .filter(address -> address instanceof Inet6Address == ipv6)
                            .map(InetAddress::getHostAddress)
                            .toList();
            return Resolved.of(found, ipv6);
        } catch (UnknownHostException e) {
            return new Resolved.Failed(String.valueOf(e.getMessage()));
        }
    }
}
