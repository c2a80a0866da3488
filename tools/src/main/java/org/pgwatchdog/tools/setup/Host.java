package org.pgwatchdog.tools.setup;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.daemon.wiring.PoolProgram;
import org.pgwatchdog.replication.hba.OwnHostAlias;
import org.pgwatchdog.vip.aws.Cidr;

/// What `setup` finds out about this host.
///
/// @param name the host's name
/// @param pools the pgpools that run here, except those in containers
/// @param ignoredPools a note for each process that is named like pgpool, but that any user could have started
/// @param services the names of the units that start a pgpool, without `.service`
/// @param networks the addresses of this host, including loopback
/// @param program the path of `pgwatchdog`, for pgpool's commands
/// @param startsServices whether systemd is here to start them; not in a container
/// @param hasTunnels whether a process may create an interface of its own (`/dev/net/tun`)
/// @param isOnEc2 whether the host is an Amazon EC2 instance
record Host(
        String name,
        List<Pool> pools,
        List<String> ignoredPools,
        List<String> services,
        List<Network> networks,
        String program,
        boolean startsServices,
        boolean hasTunnels,
        boolean isOnEc2) {
    /// A running pgpool.
    ///
    /// @param conf the file given by its option `-f`; empty if it uses the compiled-in default
    /// @param user the user who runs it
    /// @param service its unit, without `.service`; empty if systemd did not start it
    /// @param program empty if its program file cannot be read
    record Pool(
            Optional<Path> conf,
            String user,
            Optional<String> service,
            Optional<PoolProgram> program) {}

    /// One address of this host.
    record Network(String device, InetAddress address, int prefixLength) {
        /// Whether `other` is in the same network.
        boolean contains(InetAddress other) {
            return !address.isLoopbackAddress() && new Cidr(address, prefixLength).contains(other);
        }
    }

    /// The first address of this host that a name has; empty if it is another host's, or is not resolved.
    Optional<Network> networkOf(String hostName) {
        try {
            List<InetAddress> addresses =
                    Arrays.stream(InetAddress.getAllByName(hostName))
                            .map(OwnHostAlias::sourceOf)
                            .toList();
            return networks.stream().filter(one -> addresses.contains(one.address())).findFirst();
        } catch (UnknownHostException unknown) {
            return Optional.empty();
        }
    }
}
