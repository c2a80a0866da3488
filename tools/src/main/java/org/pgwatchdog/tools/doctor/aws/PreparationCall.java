package org.pgwatchdog.tools.doctor.aws;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.pgwatchdog.vip.aws.AwsCalls;
import org.pgwatchdog.vip.aws.Eni;
import org.pgwatchdog.vip.aws.RouteTables;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.api.NetworkInterface;
import org.pgwatchdog.vip.aws.api.RouteTable;

/// A change that the method `aws_route_table` needs once. None of them replaces a route, so they are safe in a running cluster.
///
/// @param command the equivalent command of the AWS CLI
public record PreparationCall(String command, Function<AwsCalls, ApiResult<?>> request) {
    /// The calls for the interfaces through which this host receives and answers clients.
    static List<PreparationCall> forInterfaces(AwsCheckContext scene) {
        return Stream.concat(
                        Stream.of(scene.knownInterface()),
                        scene.answering().flatMap(ApiResult::answer).stream())
                .filter(NetworkInterface::sourceDestCheck)
                .map(eni ->
                        new PreparationCall(
                                "aws ec2 modify-network-interface-attribute --network-interface-id "
                                        + eni.id()
                                        + " --no-source-dest-check",
                                new Eni(eni.id())::switchCheckOff))
                .toList();
    }

    /// The calls for the tables that lack the route. It gets the target that it has in another table, because that node may hold
    /// the address, and otherwise this host.
    static List<PreparationCall> forRoutes(
            AwsCheckContext scene, RouteTables routes, List<RouteTable> tables) {
        String target =
                tables.stream()
                        .flatMap(table -> table.routeTo(routes.cidr()).stream())
                        .filter(route -> !route.blackhole() && !route.interfaceId().isEmpty())
                        .map(RouteTable.Route::interfaceId)
                        .findFirst()
                        .filter(scene::isOfClusterInterface)
                        .orElse(scene.knownInterface().id());
        return tables.stream()
                .filter(table -> table.routeTo(routes.cidr()).isEmpty())
                .map(table ->
                        new PreparationCall(
                                "aws ec2 create-route --route-table-id %s --destination-cidr-block %s --network-interface-id %s"
                                        .formatted(table.id(), routes.cidr(), target),
                                aws -> routes.create(aws, table.id(), target)))
                .toList();
    }
}
