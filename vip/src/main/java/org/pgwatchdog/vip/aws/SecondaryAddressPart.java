package org.pgwatchdog.vip.aws;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.vip.aws.AwsProblem.Code;
import org.pgwatchdog.vip.aws.api.ApiFault;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.api.FaultKind;
import org.pgwatchdog.vip.aws.api.NetworkInterface;
import org.pgwatchdog.vip.aws.api.Unit;
import org.pgwatchdog.vip.aws.imds.InstanceMetadata;
import org.pgwatchdog.vip.drift.Mended;
import org.pgwatchdog.vip.drift.MonitorId;
import org.pgwatchdog.vip.drift.MonitorKind;
import org.pgwatchdog.vip.drift.Sighting;

/// Assigns the virtual IP to this node's interface as a secondary private address (`aws_secondary_ip`).
///
/// Works within one subnet only. AWS moves the address some time after it has accepted the call; as AWS documents, the
/// instance metadata show when. An acquire succeeds when AWS accepts the call. It waits for the arrival only a short
/// time; after that the monitor watches it. A release ends the assignment to this node's interface only, so it cannot
/// end a successor's.
final class SecondaryAddressPart extends AwsPart {
    private static final MonitorId MONITOR = MonitorId.of(MonitorKind.SECONDARY_ADDRESS);

    private final InetAddress address;
    private final InstanceMetadata metadata;

    SecondaryAddressPart(InetAddress address, Caller caller, InstanceMetadata metadata) {
        super(MonitorKind.SECONDARY_ADDRESS, caller);
        this.address = address;
        this.metadata = metadata;
    }

    @Override
    PartOutcome acquire(Place here, Deadline deadline, WritePermit permit) {
        Optional<AwsProblem> misplaced = misplaced(here);
        if (misplaced.isPresent()) {
            return PartOutcome.failed(misplaced.get());
        }
        if (assign(here, deadline, permit, changes)
                        instanceof ApiResult.Failed<Unit>(ApiFault fault)
                && !isHereAnyway(fault, here, deadline)) {
            return PartOutcome.failed(AwsProblem.of(fault));
        }
        boolean arrived =
                Polled.until(
                                deadline.atMost(AwsLimits.ASSIGNMENT_WAIT_MAX),
                                end -> addresses(here, end),
                                addresses -> addresses.contains(ip()))
                        .satisfied();
        return PartOutcome.done(assigned(here) + (arrived ? "" : ", which AWS does not show yet"));
    }

    /// Whether the address is assigned to this node although the call failed.
    private boolean isHereAnyway(ApiFault fault, Place here, Deadline deadline) {
        return (fault.outcomeUnknown() || fault.is(FaultKind.INVALID, FaultKind.TAKEN))
                && described(here, deadline).answer().orElse(List.of()).contains(ip());
    }

    /// The addresses of the interface, from the metadata or, if they cannot be read, from the API.
    private ApiResult<List<String>> addresses(Place here, Deadline deadline) {
        if (!here.mac().isEmpty()) {
            String path = InstanceMetadata.ofInterface(here.mac(), "local-ipv4s");
            ApiResult<List<String>> seen = metadata.lines(path, deadline.remaining());
            if (seen instanceof ApiResult.Done<List<String>>) {
                return seen;
            }
        }
        return described(here, deadline);
    }

    private ApiResult<List<String>> described(Place here, Deadline deadline) {
        return new Eni(here.interfaceId())
                .look(caller.until(deadline))
                .map(NetworkInterface::privateIps);
    }

    @Override
    PartOutcome withdraw(Place here, Deadline deadline) {
        ApiResult<Unit> gone = new Eni(here.interfaceId()).unassign(caller.until(deadline), ip());
        if (gone instanceof ApiResult.Failed<Unit>(ApiFault fault)
                && !fault.is(FaultKind.INVALID)) {
            return PartOutcome.failed(AwsProblem.of(fault));
        }
        return PartOutcome.done(ip() + " is not assigned to " + here.interfaceId());
    }

    @Override
    Survey survey(Place here, Deadline deadline, boolean thorough) {
        Optional<AwsProblem> misplaced = misplaced(here);
        if (misplaced.isPresent()) {
            return new Survey(List.of(), List.of(misplaced.get()));
        }
        ApiResult<Sighting> seen =
                described(here, deadline)
                        .map(addresses ->
                                addresses.contains(ip())
                                        ? new Sighting.Here(MONITOR, assigned(here))
                                        : elsewhere(here, deadline));
        return Survey.of(MONITOR, seen);
    }

    /// Finds out which interface has the address, which takes another call.
    private Sighting elsewhere(Place here, Deadline deadline) {
        ApiResult<Optional<NetworkInterface>> asked =
                Eni.holding(caller.until(deadline), here.vpcId(), ip());
        Optional<NetworkInterface> holder = asked.answer().orElse(Optional.empty());
        boolean nowhere = holder.isEmpty() && asked.failure().isEmpty();
        String target =
                holder.map(NetworkInterface::id)
                        .orElse(nowhere ? "nothing" : "an unknown interface");
        var problem =
                new AwsProblem(
                        nowhere ? Code.MISPLACED : Code.CHANGED,
                        "The secondary address "
                                + ip()
                                + " was taken from "
                                + here.interfaceId()
                                + ": it is assigned to "
                                + target,
                        "find out what changed it: another cluster with the same VIP, or a"
                                + " script");
        return problem.away(
                MONITOR, target, nowhere, holder.map(NetworkInterface::owner).orElse(""));
    }

    @Override
    Mended repair(MonitorId what, Place here, Deadline deadline, WritePermit permit) {
        return mended(assigned(here), made -> assign(here, deadline, permit, made));
    }

    private ApiResult<Unit> assign(
            Place here, Deadline deadline, WritePermit permit, Changes made) {
        return new Eni(here.interfaceId())
                .assign(caller.changing(MONITOR, made, deadline, permit), ip());
    }

    private String assigned(Place here) {
        return ip() + " is assigned to " + here.interfaceId();
    }

    private Optional<AwsProblem> misplaced(Place here) {
        return Cidr.parse(here.subnetCidr())
                .filter(subnet -> !subnet.contains(address))
                .map(_ -> VpcRanges.outside(address, here.subnetCidr()));
    }

    private String ip() {
        return address.getHostAddress();
    }
}
