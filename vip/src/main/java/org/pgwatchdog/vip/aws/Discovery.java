package org.pgwatchdog.vip.aws;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.vip.DeviceNames;
import org.pgwatchdog.vip.Region;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.imds.InstanceMetadata;

/// Finds out where this node is in AWS. Settings come first, then the instance metadata.
///
/// The network interface is the configured one, otherwise that of `vip_interface`, otherwise the primary one. Only
/// region and interface are required: with both configured a node works without IMDS.
public final class Discovery {
    private static final Path DEVICES = Path.of("/sys/class/net");

    private final InstanceMetadata metadata;
    private final RegionSearch region;
    private final String interfaceId;
    private final String device;

    /// @param region `aws_region`, empty to read it from the instance metadata
    /// @param interfaceId `aws_network_interface_id`, empty to find it out
    /// @param device `vip_interface`, may be empty
    public Discovery(InstanceMetadata metadata, String region, String interfaceId, String device) {
        this(metadata, new RegionSearch(region), interfaceId, device);
    }

    /// @param interfaceId `aws_network_interface_id`, empty to find it out
    /// @param device `vip_interface`, may be empty
    public Discovery(
            InstanceMetadata metadata, RegionSearch region, String interfaceId, String device) {
        this.metadata = metadata;
        this.region = region;
        this.interfaceId = interfaceId;
        this.device = device;
    }

    /// Where this node is.
    ///
    /// @param limit the most time it may take
    public ApiResult<Place> find(Duration limit) {
        return find(new Deadline(Pace.SYSTEM, limit));
    }

    /// Makes a dozen reads of milliseconds each.
    ApiResult<Place> find(Deadline deadline) {
        return region.find(metadata, deadline).then(found -> placeIn(found, deadline));
    }

    private ApiResult<Place> placeIn(Region region, Deadline deadline) {
        if (!interfaceId.isEmpty()) {
            return ApiResult.done(described(region, interfaceId, mac(deadline), deadline));
        }
        return ownMac(deadline)
                .then(mac ->
                        metadata.interfaceId(mac, deadline.remaining())
                                .map(eni -> described(region, eni, mac, deadline)));
    }

    /// Where this node is after another network interface has taken the place of the one that was found: the device of
    /// `vip_interface` has another MAC address, and the instance metadata know it. Mostly reads one file.
    ///
    /// @return empty if nothing has changed
    Optional<Place> moved(Place known, Deadline deadline) {
        if (!interfaceId.isEmpty()) {
            return Optional.empty();
        }
        Optional<String> mac =
                deviceMac().filter(now -> !known.mac().isEmpty() && !now.equals(known.mac()));
        String eni = mac.isEmpty() ? "" : read(mac.get(), "interface-id", deadline);
        if (eni.isEmpty() || eni.equals(known.interfaceId())) {
            return Optional.empty();
        }
        var same = new Region(known.region(), known.regionOrigin());
        return Optional.of(described(same, eni, mac.get(), deadline));
    }

    /// The MAC address of the configured interface; empty if the metadata do not know it.
    private String mac(Deadline deadline) {
        return metadata
                .lines(InstanceMetadata.MACS, deadline.remaining())
                .answer()
                .orElse(List.of())
                .stream()
                .map(Discovery::withoutSlash)
                .filter(mac -> read(mac, "interface-id", deadline).equals(interfaceId))
                .findFirst()
                .orElse("");
    }

    private ApiResult<String> ownMac(Deadline deadline) {
        Optional<String> ofDevice =
                deviceMac().filter(mac -> !read(mac, "interface-id", deadline).isEmpty());
        return ofDevice.isPresent()
                ? ApiResult.done(ofDevice.get())
                : metadata.text("mac", deadline.remaining());
    }

    private Optional<String> deviceMac() {
        if (device.isEmpty() || device.equals("lo")) {
            return Optional.empty();
        }
        Path directory = DEVICES.resolve(device);
        if (!Files.exists(directory)) {
            directory = DEVICES.resolve(DeviceNames.main(device));
        }
        try {
            return Optional.of(Files.readString(directory.resolve("address")).strip());
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    private Place described(Region region, String eni, String mac, Deadline deadline) {
        return new Place(
                region.name(),
                read("placement/availability-zone", deadline),
                read("instance-id", deadline),
                mac,
                eni,
                read(mac, "vpc-id", deadline),
                read(mac, "vpc-ipv4-cidr-blocks", deadline)
                        .lines()
                        .map(String::strip)
                        .filter(line -> !line.isEmpty())
                        .toList(),
                read(mac, "subnet-ipv4-cidr-block", deadline),
                read(mac, "local-ipv4s", deadline)
                        .lines()
                        .findFirst()
                        .map(String::strip)
                        .orElse(""),
                region.origin());
    }

    /// One fact about the interface with this MAC address; empty if either is not known.
    private String read(String mac, String fact, Deadline deadline) {
        return mac.isEmpty() ? "" : read(InstanceMetadata.ofInterface(mac, fact), deadline);
    }

    /// The text at a path; empty if it cannot be read.
    private String read(String path, Deadline deadline) {
        return metadata.text(path, deadline.remaining()).answer().orElse("");
    }

    private static String withoutSlash(String line) {
        return line.endsWith("/") ? line.substring(0, line.length() - 1) : line;
    }
}
