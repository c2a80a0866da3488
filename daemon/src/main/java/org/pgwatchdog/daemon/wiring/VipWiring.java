package org.pgwatchdog.daemon.wiring;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.bridge.conf.WatchdogSettings.VipMethod;
import org.pgwatchdog.command.CommandLine;
import org.pgwatchdog.command.CommandRunner;
import org.pgwatchdog.vip.AddressGroup;
import org.pgwatchdog.vip.AddressVirtualIp;
import org.pgwatchdog.vip.AddressVirtualIpSettings;
import org.pgwatchdog.vip.CommandVirtualIp;
import org.pgwatchdog.vip.CommandVirtualIpSettings;
import org.pgwatchdog.vip.ConfigProblem;
import org.pgwatchdog.vip.EscalationCommand;
import org.pgwatchdog.vip.EscalationSequence;
import org.pgwatchdog.vip.NoVirtualIp;
import org.pgwatchdog.vip.ProcessBoundVirtualIp;
import org.pgwatchdog.vip.VipVerification;
import org.pgwatchdog.vip.VirtualIp;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The configured virtual IP, with the commands around it.
///
/// @param method `vip_method` as written
/// @param parts what this host raises: `delegate_ip`, then `vip_more_addresses`; empty if only AWS does anything
public record VipWiring(EscalationSequence sequence, String method, List<Part> parts) {
    /// One address that this host raises.
    ///
    /// @param local whether the address, while held, is on an interface of this host
    /// @param problems what is wrong with its configuration
    /// @param release the command that a guard runs to drop the address, besides removing it from this host; empty: none
    public record Part(
            InetAddress address,
            VirtualIp vip,
            boolean local,
            List<ConfigProblem> problems,
            List<String> release) {}

    /// The interface for an address that needs no ARP or neighbour discovery.
    private static final String LOOPBACK = "lo";

    private static final Logger LOG = LoggerFactory.getLogger(VipWiring.class);

    /// The wiring of these settings; opens and runs nothing.
    ///
    /// @throws StartupFailure if the address is none, or the methods do not go together
    public static VipWiring of(WatchdogSettings all) throws StartupFailure {
        WatchdogSettings.Vip settings = all.vip();
        Optional<InetAddress> address = addressOf(settings);
        String method =
                settings.methods().stream()
                        .map(one -> one.name().toLowerCase(Locale.ROOT))
                        .collect(Collectors.joining(","));
        CommandRunner runner = new CommandRunner();
        boolean aws = settings.methods().stream().anyMatch(VipMethod::isAws);
        if (address.isEmpty() && !aws) {
            return new VipWiring(
                    around(new NoVirtualIp(), settings, address, runner), "none", List.of());
        }
        Optional<Part> main = onThisHost(settings, address, runner);
        var parts = new ArrayList<>(main.stream().toList());
        VirtualIp vip;
        if (aws) {
            vip = AwsWiring.of(settings, all.aws(), address, main.map(Part::vip));
        } else {
            for (String text : settings.moreAddresses()) {
                parts.add(onThisHost(settings, Optional.of(parse(text)), runner).orElseThrow());
            }
            VirtualIp first = main.orElseThrow().vip();
            List<VirtualIp> more = parts.stream().skip(1).map(Part::vip).toList();
            vip = more.isEmpty() ? first : new AddressGroup(first, more);
        }
        return new VipWiring(around(vip, settings, address, runner), method, List.copyOf(parts));
    }

    /// The virtual IP as a whole.
    public VirtualIp vip() {
        return sequence.vip();
    }

    /// `delegate_ip`; empty if the cluster has none.
    public Optional<InetAddress> address() {
        return sequence.address();
    }

    /// Whether the address, while held, is on an interface of this host.
    public boolean local() {
        return !parts.isEmpty() && parts.getFirst().local();
    }

    /// The addresses that are on an interface of this host while held.
    public List<InetAddress> addresses() {
        return local() ? parts.stream().map(Part::address).toList() : List.of();
    }

    /// Whether the address may be here while another host has it, too. Not if only a command knows where the address is:
    /// what it does may take the address from the other host. Nor if `wd_de_escalation_command` is to run before the next
    /// holder's `wd_escalation_command`.
    public boolean mayOverlap() {
        return local() && sequence.onDown().isEmpty();
    }

    /// Whether the address may stay here for the next process of this node.
    public boolean mayBeLeft() {
        return local() && vip().mayBeLeft();
    }

    /// What is wrong with the configuration.
    public List<ConfigProblem> problems() {
        return parts.isEmpty() ? List.of() : parts.getFirst().problems();
    }

    /// Says every problem of the commands.
    ///
    /// @throws StartupFailure at the first that makes the virtual IP impossible
    public void requireUsable() throws StartupFailure {
        for (ConfigProblem problem : problems()) {
            if (problem.fatal()) {
                throw StartupFailure.configuration(problem.text());
            }
            LOG.warn("{}", problem.text());
        }
    }

    /// The address on this host: as `vip_method` says, else on `vip_interface` or `lo` if an AWS method
    /// leads packets here that carry it.
    private static Optional<Part> onThisHost(
            WatchdogSettings.Vip settings, Optional<InetAddress> address, CommandRunner runner)
            throws StartupFailure {
        List<VipMethod> methods = settings.methods();
        if (methods.contains(VipMethod.COMMAND) && methods.contains(VipMethod.ADDRESS)) {
            throw StartupFailure.configuration(
                    "vip_method: 'command' and 'address' both assign the address on this host; choose one");
        }
        if (address.isEmpty()) {
            return Optional.empty();
        }
        if (methods.contains(VipMethod.COMMAND)) {
            var of = commandSettings(settings, address.get());
            return Optional.of(
                    new Part(
                            address.get(),
                            new CommandVirtualIp(of, runner),
                            of.verification() == VipVerification.LOCAL_ADDRESS,
                            of.problems(),
                            releaseCommand(of)));
        }
        if (!methods.contains(VipMethod.ADDRESS) && !AwsWiring.needLocalAddress(methods)) {
            return Optional.empty();
        }
        String device = settings.interfaceName().isEmpty() ? LOOPBACK : settings.interfaceName();
        var of =
                new AddressVirtualIpSettings(
                        address.get(), prefix(settings, address.get()), device);
        if (settings.boundToProcess()) {
            var bound = new ProcessBoundVirtualIp(of);
            return Optional.of(new Part(address.get(), bound, true, bound.problems(), List.of()));
        }
        return Optional.of(
                new Part(address.get(), new AddressVirtualIp(of), true, of.problems(), List.of()));
    }

    /// The configured prefix length, or that of a single address for one of the other family than `delegate_ip`.
    private static int prefix(WatchdogSettings.Vip settings, InetAddress address)
            throws StartupFailure {
        boolean sameFamily =
                addressOf(settings)
                        .filter(main -> main.getClass() == address.getClass())
                        .isPresent();
        return sameFamily ? settings.prefixLength() : address.getAddress().length * Byte.SIZE;
    }

    private static EscalationSequence around(
            VirtualIp vip,
            WatchdogSettings.Vip settings,
            Optional<InetAddress> address,
            CommandRunner runner) {
        return new EscalationSequence(
                new EscalationCommand(
                        "wd_escalation_command", settings.escalationCommand(), runner),
                new EscalationCommand(
                        "wd_de_escalation_command", settings.deEscalationCommand(), runner),
                vip,
                address,
                settings.commandTimeout());
    }

    /// The words of `if_down_cmd`.
    private static List<String> releaseCommand(CommandVirtualIpSettings settings) {
        if (settings.ifDown().isEmpty()) {
            return List.of();
        }
        CommandLine command = settings.ifDown().expand(settings.address());
        return Stream.concat(Stream.of(command.program().toString()), command.arguments().stream())
                .toList();
    }

    private static CommandVirtualIpSettings commandSettings(
            WatchdogSettings.Vip settings, InetAddress address) {
        WatchdogSettings.VipCommands commands = settings.commands();
        return CommandVirtualIpSettings.of(
                address,
                new CommandVirtualIpSettings.Commands(
                        commands.ifUpCmd(),
                        commands.ifDownCmd(),
                        commands.ifCmdPath(),
                        commands.arpingCmd(),
                        commands.arpingPath(),
                        commands.pingPath()),
                settings.commandTimeout());
    }

    private static Optional<InetAddress> addressOf(WatchdogSettings.Vip settings)
            throws StartupFailure {
        if (settings.delegateIp().isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(parse(settings.delegateIp().get()));
    }

    private static InetAddress parse(String text) throws StartupFailure {
        try {
            return InetAddress.getByName(text);
        } catch (UnknownHostException _) {
            throw StartupFailure.configuration("delegate_ip = '" + text + "' is not an IP address");
        }
    }
}
