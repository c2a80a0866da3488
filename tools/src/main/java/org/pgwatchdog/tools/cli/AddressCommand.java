package org.pgwatchdog.tools.cli;

import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import org.pgwatchdog.vip.AddressVirtualIp;
import org.pgwatchdog.vip.AddressVirtualIpSettings;
import org.pgwatchdog.vip.ConfigProblem;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `pgwatchdog address`: adds or deletes an address on an interface of this host through the kernel, without the
/// program `ip`.
@Command(
        name = "address",
        description = {
            "Adds or deletes an address on a network device of this host, and verifies the result.",
            "Use it for scripts and repairs. With vip_method = 'address', the daemon does this"
                    + " automatically."
        },
        subcommands = {AddressCommand.Add.class, AddressCommand.Delete.class},
        footer = {
            "  pgwatchdog address add --device eth0 --vip 20.0.0.50",
            "  pgwatchdog address del --device eth0 --vip 20.0.0.50",
            "",
            "Exit codes: 0 success, 1 failure, 2 invalid usage."
        })
final class AddressCommand extends CommandGroup {
    /// Time limit for reading and changing the kernel's tables, which normally takes milliseconds.
    private static final Duration LIMIT = Duration.ofSeconds(10);

    /// The options for the address and its interface.
    static final class Target {
        @Option(
                names = "--device",
                paramLabel = "DEV",
                required = true,
                description = "Network device, such as eth0 or lo.")
        private String device = "";

        @Option(
                names = "--vip",
                paramLabel = "IP[/LEN]",
                required = true,
                description =
                        "The address and its prefix length. LEN defaults to 32 for IPv4 and 128"
                                + " for IPv6.")
        private String vip = "";

        /// @throws BadConfiguration if an option is invalid
        AddressVirtualIp address() throws BadConfiguration {
            int slash = vip.indexOf('/');
            InetAddress address =
                    ArgumentFormats.ADDRESS.address(
                            "--vip", slash < 0 ? vip : vip.substring(0, slash));
            int bits = address.getAddress().length * 8;
            var settings =
                    new AddressVirtualIpSettings(
                            address,
                            slash < 0 ? bits : length(vip.substring(slash + 1), bits),
                            ArgumentFormats.DEVICE.check("--device", device));
            List<String> problems = settings.problems().stream().map(ConfigProblem::text).toList();
            if (!problems.isEmpty()) {
                throw new BadConfiguration(problems);
            }
            return new AddressVirtualIp(settings);
        }

        private int length(String text, int bits) throws BadConfiguration {
            try {
                int length = Integer.parseInt(text);
                if (length >= 0 && length <= bits) {
                    return length;
                }
            } catch (NumberFormatException _) {
                // The exception below names the valid values.
            }
            throw ArgumentFormats.bad("--vip", vip, "IP or IP/LEN with LEN from 0 to " + bits);
        }
    }

    /// `address add`.
    @Command(
            name = "add",
            description = {
                "Adds the address to the device, and removes it from any other device.",
                "The command announces the address to the neighbors once and verifies the result."
                        + " It is not an error if the address is already assigned. Requires root,"
                        + " or CAP_NET_ADMIN and CAP_NET_RAW."
            },
            footer = {
                "  pgwatchdog address add --device lo --vip 20.0.0.50",
                "  pgwatchdog address add --device eth0 --vip 10.0.1.50/24"
            })
    static final class Add extends BaseCommand {
        @Mixin private Target target = new Target();

        @Override
        public Integer call() throws Exception {
            return print(VipAccess.successText(target.address().acquire(LIMIT)));
        }
    }

    /// `address del`.
    @Command(
            name = "del",
            description = {
                "Removes the address from the device, and verifies the result.",
                "It is not an error if the address is not assigned. Requires root or"
                        + " CAP_NET_ADMIN."
            },
            footer = {"  pgwatchdog address del --device lo --vip 20.0.0.50"})
    static final class Delete extends BaseCommand {
        @Mixin private Target target = new Target();

        @Override
        public Integer call() throws Exception {
            return print(VipAccess.successText(target.address().releaseFromDevice(LIMIT)));
        }
    }
}
