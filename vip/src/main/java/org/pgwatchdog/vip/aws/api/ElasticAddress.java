package org.pgwatchdog.vip.aws.api;

/// An Elastic IP as EC2 describes it. Texts are empty if the service does not tell them.
///
/// @param allocationId `eipalloc-…`
/// @param publicIp the address
/// @param associationId `eipassoc-…`, empty if it is free
/// @param interfaceId the interface that has it
/// @param instanceId the instance of that interface
/// @param privateIp the private address that it is mapped to
public record ElasticAddress(
        String allocationId,
        String publicIp,
        String associationId,
        String interfaceId,
        String instanceId,
        String privateIp) {
    public boolean free() {
        return associationId.isEmpty();
    }

    /// The address and its id, for messages.
    public String text() {
        return publicIp + " (" + allocationId + ")";
    }

    /// The interface and instance that have it, for messages.
    public String holder() {
        return free()
                ? "no interface"
                : interfaceId + (instanceId.isEmpty() ? "" : " of " + instanceId);
    }
}
