package org.pgwatchdog.vip.aws;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;

/// The egress interface of this host: the network device of its default route, through which it replies to clients in
/// other subnets. An AWS route table may deliver the clients' packets to a different interface.
///
/// @param routes the kernel's IPv4 routes, in the form of `/proc/net/route`
/// @param devices a directory for each device, in the form of `/sys/class/net`
public record AnswerDevice(Path routes, Path devices) {
    /// The files of this host.
    public static final AnswerDevice SYSTEM =
            new AnswerDevice(Path.of("/proc/net/route"), Path.of("/sys/class/net"));

    private static final String ANYWHERE = "00000000";

    /// Fields of a line: device, destination, gateway, flags, references, use, metric, mask.
    private static final int MASK = 7;

    private static final int METRIC = 6;

    /// The device's MAC address; empty without a default route, or if it cannot be read.
    public Optional<String> mac() {
        try {
            Optional<String> device =
                    Files.readAllLines(routes).stream()
                            .map(line -> line.strip().split("\\s+"))
                            .filter(route ->
                                    route.length > MASK
                                            && route[1].equals(ANYWHERE)
                                            && route[MASK].equals(ANYWHERE))
                            .min(Comparator.comparingLong(route -> Long.parseLong(route[METRIC])))
                            .map(route -> route[0]);
            return device.isEmpty()
                    ? Optional.empty()
                    : Optional.of(
                            Files.readString(devices.resolve(device.get()).resolve("address"))
                                    .strip());
        } catch (IOException | NumberFormatException _) {
            return Optional.empty();
        }
    }
}
