package org.pgwatchdog.vip.aws.api;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// A network interface as EC2 describes it. Texts are empty if the service does not tell them.
///
/// @param id `eni-…`
/// @param instanceId the instance that it is attached to
/// @param zone availability zone by name
/// @param sourceDestCheck whether AWS drops packets that are neither from nor to one of its addresses
/// @param privateIp its primary address
/// @param privateIps all its addresses, the primary one included
/// @param tags its tags
/// @param ownerId the account it belongs to
public record NetworkInterface(
        String id,
        String instanceId,
        String vpcId,
        String subnetId,
        String zone,
        boolean sourceDestCheck,
        String privateIp,
        List<String> privateIps,
        Map<String, String> tags,
        String ownerId) {
    public NetworkInterface {
        privateIps = List.copyOf(privateIps);
        tags = Map.copyOf(tags);
    }

    /// An interface whose account is unknown.
    public NetworkInterface(
            String id,
            String instanceId,
            String vpcId,
            String subnetId,
            String zone,
            boolean sourceDestCheck,
            String privateIp,
            List<String> privateIps,
            Map<String, String> tags) {
        this(
                id,
                instanceId,
                vpcId,
                subnetId,
                zone,
                sourceDestCheck,
                privateIp,
                privateIps,
                tags,
                "");
    }

    /// Whether it is not attached to this instance. False if the instance is not known.
    public boolean isForeignTo(String instance) {
        return !instance.isEmpty() && !instanceId.equals(instance);
    }

    /// Instance, name and account, for messages.
    public String owner() {
        var words = new ArrayList<String>();
        if (!instanceId.isEmpty()) {
            words.add("instance " + instanceId);
        }
        if (tags.containsKey("Name")) {
            words.add("tags Name=" + tags.get("Name"));
        }
        if (!ownerId.isEmpty()) {
            words.add("account " + ownerId);
        }
        return String.join(", ", words);
    }
}
