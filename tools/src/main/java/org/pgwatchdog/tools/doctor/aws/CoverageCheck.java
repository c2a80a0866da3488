package org.pgwatchdog.tools.doctor.aws;

import static org.pgwatchdog.tools.doctor.aws.Findings.some;
import static org.pgwatchdog.tools.doctor.aws.Findings.warning;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.ok;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.skipped;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.warn;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.vip.aws.AwsProblem;
import org.pgwatchdog.vip.aws.AwsProblem.Code;
import org.pgwatchdog.vip.aws.api.ApiFault;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.api.FaultKind;
import org.pgwatchdog.vip.aws.api.RouteTable;
import org.pgwatchdog.vip.aws.api.Subnet;
import org.pgwatchdog.vip.aws.api.TableQuery;

/// `aws-coverage`: clients in every subnet of this node's VPC can reach the virtual IP. For that, a takeover must
/// change the subnet's route table, which may be the main one of the VPC.
record CoverageCheck(AwsCheckContext scene, Refusals refusals, RouteTableChecks configured) {
    List<CheckFinding> look() {
        String vpc = scene.knownInterface().vpcId();
        ApiResult<List<RouteTable>> tables =
                configured.routes().look(scene, new TableQuery.OfVpc(vpc));
        ApiResult<List<Subnet>> subnets =
                scene.ask(terms -> scene.clients().ec2().subnets(vpc, terms));
        return subnets.then(known -> tables.map(all -> judged(known, all)))
                .fold(findings -> findings, this::unread);
    }

    /// Reports a failed read as a warning at most, because a failover does not need this right.
    private List<CheckFinding> unread(ApiFault fault) {
        AwsProblem problem = refusals.of(fault);
        return (fault.kind() == FaultKind.DENIED
                        ? skipped("no permission to check this: " + problem.cause())
                        : warn(problem))
                .alone();
    }

    private List<CheckFinding> judged(List<Subnet> subnets, List<RouteTable> tables) {
        List<String> moved = configured.tables().found().stream().map(RouteTable::id).toList();
        Map<RouteTable, List<String>> without = new LinkedHashMap<>();
        for (Subnet subnet : subnets) {
            tableOf(subnet, tables)
                    .filter(table -> !moved.contains(table.id()))
                    .ifPresent(table ->
                            without.computeIfAbsent(table, _ -> new ArrayList<>())
                                    .add(subnet.id()));
        }
        if (without.isEmpty()) {
            return ok("all "
                            + subnets.size()
                            + " subnets of the VPC have a route to the virtual IP")
                    .alone();
        }
        var findings = new ArrayList<CheckFinding>();
        without.forEach((table, clients) -> findings.add(uncovered(table, clients)));
        return findings;
    }

    private CheckFinding uncovered(RouteTable table, List<String> clients) {
        String name = table.id() + (table.main() ? " (the main route table)" : "");
        String where = "clients in " + some(clients);
        return table.routeTo(configured.routes().cidr()).isPresent()
                ? warning(
                        Code.MISPLACED,
                        where
                                + " will lose access to the virtual IP at the next takeover: the route in "
                                + name
                                + " is not updated",
                        "add " + table.id() + " to aws_route_table_ids")
                : warning(
                        Code.MISPLACED,
                        where
                                + " cannot reach the virtual IP: "
                                + name
                                + " has no route to "
                                + configured.routes().cidr(),
                        "if there are clients, create the route and let pgwatchdog manage it"
                                + " (aws_route_table_ids, aws_vpc_id)");
    }

    private static Optional<RouteTable> tableOf(Subnet subnet, List<RouteTable> tables) {
        return tables.stream()
                .filter(table -> table.subnetIds().contains(subnet.id()))
                .findFirst()
                .or(() ->
                        tables.stream()
                                .filter(RouteTable::main)
                                .filter(table -> table.vpcId().equals(subnet.vpcId()))
                                .findFirst());
    }
}
