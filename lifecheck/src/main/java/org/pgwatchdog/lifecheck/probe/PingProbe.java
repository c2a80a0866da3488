package org.pgwatchdog.lifecheck.probe;

import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.lifecheck.TrustedServerSettings;
import org.pgwatchdog.session.HostNames;
import org.pgwatchdog.session.ServerAddresses;

/// Checks whether a trusted server is reachable (protocol v4, 15.5). It runs the configured command. Without one, it
/// sends an ICMP echo itself, which takes milliseconds instead of the two seconds of `ping -c3`. If the process may not
/// send ICMP, it runs the native default command. Blocks: call it from a worker thread.
public final class PingProbe {
    /// The native default of `trusted_server_command`.
    public static final String DEFAULT_COMMAND = "ping -q -c3 %h";

    /// A command that sends one echo. The host is inserted unquoted; the configuration has validated it.
    private static final String QUICK_COMMAND = "ping -q -c1 -W1 -- %h";

    /// The number of echoes after which a server counts as unreachable, as with `-c3`.
    private static final int ECHOES = 3;

    /// Under which the address that answers echoes is remembered; no TCP port.
    private static final int ECHO_PORT = 0;

    /// The bit of `CAP_NET_RAW` in the capability masks of `/proc/thread-self/status`.
    private static final int CAP_NET_RAW = 13;

    private final Optional<String> command;
    private final Duration timeout;

    public PingProbe(TrustedServerSettings settings) {
        this(
                settings.command()
                        .or(() -> maySendIcmp() ? Optional.empty() : Optional.of(DEFAULT_COMMAND)),
                settings.timeout());
    }

    private PingProbe(Optional<String> command, Duration timeout) {
        this.command = command;
        this.timeout = timeout;
    }

    /// A probe without a configured command that is faster than the two seconds of the native default.
    static PingProbe quick(Duration limit) {
        return new PingProbe(maySendIcmp() ? Optional.empty() : Optional.of(QUICK_COMMAND), limit);
    }

    /// Checks one host. Ends within the configured time limit, except when a name server does not answer. If a name
    /// cannot be resolved now, its last known address is used.
    ///
    /// One answer from any of the name's addresses is enough. A command gets the name itself, and if it fails, the
    /// addresses one after the other: its own look-up may have failed, or it may have tried one that does not work.
    public ProbeOutcome ask(String host) {
        if (command.isEmpty()) {
            return echo(host);
        }
        return run(command.get(), host);
    }

    private ProbeOutcome run(String template, String host) {
        String place = HostNames.nameOrLastAddress(host, timeout);
        var time = new TimeLimit(timeout);
        ProbeOutcome first = ShellCommand.run(ShellCommand.expand(template, place), timeout);
        if (first instanceof ProbeOutcome.Answered) {
            return first;
        }
        for (String address : addresses(host)) {
            if (time.spent()) {
                break;
            }
            if (!address.equals(place)
                    && ShellCommand.run(ShellCommand.expand(template, address), time.remaining())
                            instanceof ProbeOutcome.Answered answered) {
                return answered;
            }
        }
        return first;
    }

    /// Nothing if the name was never resolved.
    private List<String> addresses(String host) {
        try {
            return ServerAddresses.resolve(host, ECHO_PORT, timeout).stream()
                    .map(InetAddress::getHostAddress)
                    .toList();
        } catch (UnknownHostException _) {
            return List.of();
        }
    }

    private ProbeOutcome echo(String host) {
        try {
            List<InetAddress> addresses = ServerAddresses.resolve(host, ECHO_PORT, timeout);
            int share = (int) Math.max(1, timeout.toMillis() / ECHOES / addresses.size());
            for (int echo = 0; echo < ECHOES; echo++) {
                for (InetAddress address : addresses) {
                    if (address.isReachable(share)) {
                        ServerAddresses.worked(host, ECHO_PORT, address);
                        return new ProbeOutcome.Answered();
                    }
                }
            }
            return new ProbeOutcome.Failed("no echo within " + timeout.toMillis() + " ms");
        } catch (UnknownHostException e) {
            return new ProbeOutcome.Failed("unknown host");
        } catch (IOException e) {
            return LocalResourceError.judged(e);
        }
    }

    /// Whether the JDK can send an ICMP echo. Without the right to do so, it tries TCP port 7 instead, which proves
    /// little.
    static boolean maySendIcmp() {
        try {
            for (String line : Files.readAllLines(Path.of("/proc/thread-self/status"))) {
                if (line.startsWith("CapEff:")) {
                    return new BigInteger(line.substring(7).strip(), 16).testBit(CAP_NET_RAW);
                }
            }
            return false;
        } catch (IOException | NumberFormatException _) {
            return false;
        }
    }
}
