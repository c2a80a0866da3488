package org.pgwatchdog.tools.doctor.aws;

import static org.pgwatchdog.tools.doctor.aws.Findings.failure;
import static org.pgwatchdog.tools.doctor.aws.Findings.warning;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.ok;

import java.util.ArrayList;
import java.util.List;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.vip.aws.AwsProblem.Code;
import org.pgwatchdog.vip.aws.ElasticIp;
import org.pgwatchdog.vip.aws.api.ElasticAddress;
import org.pgwatchdog.vip.aws.api.NetworkInterface;

/// `aws-eip`: the Elastic IP exists, is not associated with a host outside the cluster, and its private address is on
/// this node's network interface.
record ElasticIpCheck(AwsCheckContext scene, Refusals refusals, ElasticIp eip) {
    List<CheckFinding> look() {
        return refusals.or(eip.look(scene), this::judged);
    }

    private List<CheckFinding> judged(ElasticAddress address) {
        var findings = new ArrayList<CheckFinding>();
        String held = address.text() + " is held by " + address.holder();
        if (!address.free() && !scene.isOfClusterInterface(address.interfaceId())) {
            findings.add(
                    warning(
                            Code.CHANGED,
                            held + ", which is not a node of this cluster",
                            "find out who uses the address, because the next takeover will reassign it"));
        }
        NetworkInterface eni = scene.knownInterface();
        eip.settings()
                .privateIp()
                .filter(wanted -> !eni.privateIps().contains(wanted))
                .ifPresent(wanted ->
                        findings.add(
                                failure(
                                        Code.MISPLACED,
                                        "aws_eip_private_ip = '"
                                                + wanted
                                                + "' is not an address of "
                                                + eni.id()
                                                + " ("
                                                + String.join(", ", eni.privateIps())
                                                + ")",
                                        "correct it on this node, or remove it to use the primary address")));
        return findings.isEmpty() ? ok(held).alone() : findings;
    }
}
