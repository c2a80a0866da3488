package org.pgwatchdog.vip.aws;

import java.util.List;
import java.util.function.Function;
import org.pgwatchdog.command.time.Task;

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
        return find(parts, method);
    }

    AwsPart eyesOf(AwsPart part) {
        return find(eyes, part.method());
    }

    /// Does the same with all parts at once, and returns the results in their order.
    <R> List<R> eachPart(Function<AwsPart, R> work) {
        return Task.each("aws-part", parts, parts.size(), work);
    }

    private static AwsPart find(List<AwsPart> among, String method) {
        return among.stream()
                .filter(part -> part.method().equals(method))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no part for " + method));
    }
}
