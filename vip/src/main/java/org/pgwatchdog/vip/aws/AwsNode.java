package org.pgwatchdog.vip.aws;

import java.util.List;

/// Where this node is in AWS, and the parts that lead the virtual IP to it.
///
/// @param eyes the same parts again, in the same order, for looks that wait for late answers
record AwsNode(Place place, Caller caller, List<AwsPart> parts, List<AwsPart> eyes) {
    AwsNode {
        parts = List.copyOf(parts);
        eyes = List.copyOf(eyes);
    }

    /// The same node after its network interface was replaced.
    AwsNode at(Place newPlace) {
        return new AwsNode(newPlace, caller, parts, eyes);
    }

    AwsPart part(String method) {
        return parts.stream()
                .filter(part -> part.method().equals(method))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no part for " + method));
    }
}
