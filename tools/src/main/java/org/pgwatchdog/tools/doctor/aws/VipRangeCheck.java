package org.pgwatchdog.tools.doctor.aws;

import static org.pgwatchdog.tools.doctor.aws.Findings.failure;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.fail;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.ok;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.warn;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.vip.aws.AwsProblem;
import org.pgwatchdog.vip.aws.AwsProblem.Code;
import org.pgwatchdog.vip.aws.Cidr;
import org.pgwatchdog.vip.aws.Place;
import org.pgwatchdog.vip.aws.VpcRanges;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.api.NetworkInterface;
import org.pgwatchdog.vip.aws.api.Subnet;

/// `aws-vip-range`: the virtual IP is in the range that its method needs: outside all ranges of the VPCs for route
/// tables, inside this node's subnet for a secondary address.
///
/// @param address the virtual IP
record VipRangeCheck(AwsCheckContext scene, Refusals refusals, InetAddress address) {
    /// The number of reserved addresses at the start of a subnet. AWS also reserves the last one.
    private static final int RESERVED_AT_START = 4;

    /// Checks that the address is outside all ranges and has the prefix length of a single address on this host.
    List<CheckFinding> outside() {
        var findings = new ArrayList<CheckFinding>();
        var problems = new ArrayList<AwsProblem>();
        var ranges = ranges(problems);
        ranges.forEach((cidr, vpc) ->
                VpcRanges.inside(address, List.of(cidr), vpc)
                        .forEach(problem -> findings.add(fail(problem))));
        problems.forEach(problem -> findings.add(warn(problem)));
        int bits = address.getAddress().length * 8;
        if (scene.subject().prefixLength() != bits) {
            findings.add(
                    warn(
                            "vip_prefix_length = "
                                    + scene.subject().prefixLength()
                                    + ": this host would treat the whole range as local",
                            "vip_prefix_length = " + bits));
        }
        return findings.isEmpty()
                ? ok(ip() + " is outside of " + String.join(", ", ranges.keySet())).alone()
                : findings;
    }

    /// The ranges with their VPCs, from the metadata and, for this node's VPC and the configured one, from EC2.
    private TreeMap<String, String> ranges(List<AwsProblem> problems) {
        var ranges = new TreeMap<String, String>();
        var vpcs = new ArrayList<String>();
        if (scene.place() instanceof ApiResult.Done<Place>(var here)) {
            here.vpcCidrs().forEach(cidr -> ranges.put(cidr, here.vpcId()));
            vpcs.add(here.vpcId());
        }
        if (scene.networkInterface() instanceof ApiResult.Done<NetworkInterface>(var eni)) {
            vpcs.add(eni.vpcId());
        }
        scene.subject().vip().routeTable().ifPresent(routes -> vpcs.add(routes.vpcId()));
        vpcs.stream()
                .filter(vpc -> !vpc.isEmpty())
                .distinct()
                .forEach(vpc -> {
                    switch (VpcRanges.look(scene, vpc)) {
                        case ApiResult.Done<List<String>>(var cidrs) ->
                                cidrs.forEach(cidr -> ranges.put(cidr, vpc));
                        case ApiResult.Failed<List<String>>(var fault) -> {
                            // For the node's own VPC, the metadata already contain all ranges.
                            if (!ranges.containsValue(vpc)) {
                                problems.add(refusals.of(fault));
                            }
                        }
                    }
                });
        return ranges;
    }

    /// Checks that the address is inside the subnet and not reserved by AWS.
    List<CheckFinding> inside() {
        return subnetCidr().fold(this::insideOf, fault -> warn(refusals.of(fault))).alone();
    }

    private CheckFinding insideOf(String cidr) {
        Optional<Cidr> range = Cidr.parse(cidr);
        if (range.filter(subnet -> subnet.contains(address)).isEmpty()) {
            return fail(VpcRanges.outside(address, cidr));
        }
        if (range.filter(this::isReserved).isPresent()) {
            return failure(
                    Code.MISPLACED,
                    "The VIP address " + ip() + " is reserved by AWS in " + cidr,
                    "choose another address; AWS reserves the first four addresses and the last address of a subnet");
        }
        return ok(ip() + " is inside of " + cidr);
    }

    private boolean isReserved(Cidr subnet) {
        byte[] first = subnet.first().getAddress();
        int hostBits = first.length * 8 - subnet.prefixLength();
        if (hostBits > 30) {
            return false;
        }
        int offset = number(address.getAddress()) - number(first);
        return offset < RESERVED_AT_START || offset == (1 << hostBits) - 1;
    }

    /// The last four bytes as a number.
    private static int number(byte[] bytes) {
        return ByteBuffer.wrap(bytes).getInt(bytes.length - Integer.BYTES);
    }

    private ApiResult<String> subnetCidr() {
        NetworkInterface eni = scene.knownInterface();
        String known = scene.here(Place::subnetCidr);
        if (!known.isEmpty()) {
            return ApiResult.done(known);
        }
        return scene.ask(terms -> scene.clients().ec2().subnets(eni.vpcId(), terms))
                .map(all ->
                        all.stream()
                                .filter(subnet -> subnet.id().equals(eni.subnetId()))
                                .map(Subnet::cidr)
                                .findFirst()
                                .orElse(""));
    }

    private String ip() {
        return address.getHostAddress();
    }
}
