package org.pgwatchdog.tools.doctor.aws;

import static org.pgwatchdog.tools.doctor.aws.Findings.failure;
import static org.pgwatchdog.tools.doctor.aws.Findings.some;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.fail;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.ok;
import static org.pgwatchdog.tools.doctor.check.CheckFinding.warn;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.tools.doctor.check.Fact;
import org.pgwatchdog.vip.aws.AwsProblem;
import org.pgwatchdog.vip.aws.AwsProblem.Code;
import org.pgwatchdog.vip.aws.RouteTables;
import org.pgwatchdog.vip.aws.api.ApiFault;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.api.FaultKind;
import org.pgwatchdog.vip.aws.api.NetworkInterface;
import org.pgwatchdog.vip.aws.api.RouteTable;
import org.pgwatchdog.vip.aws.api.TableQuery;

/// `aws-route-tables`: the route tables exist and belong to this node's VPC, and a takeover can change their route to
/// the virtual IP.
final class RouteTableChecks {
    private final AwsCheckContext scene;
    private final Refusals refusals;
    private final RouteTables routes;
    private final String cidr;
    private final Fact<Tables> tables = new Fact<>(this::read);

    /// The configured tables as EC2 describes them.
    ///
    /// @param faults the errors for tables that were not described
    record Tables(List<RouteTable> found, List<ApiFault> faults) {}

    RouteTableChecks(AwsCheckContext scene, Refusals refusals, RouteTables routes) {
        this.scene = scene;
        this.refusals = refusals;
        this.routes = routes;
        this.cidr = routes.cidr();
    }

    /// The tables that a takeover would change. Sends requests only if EC2 answers.
    Tables tables() {
        return tables.get();
    }

    RouteTables routes() {
        return routes;
    }

    List<CheckFinding> look() {
        return look(routes.settings().createsRoutes());
    }

    /// @param createsRoutes whether a missing route will be created
    List<CheckFinding> look(boolean createsRoutes) {
        Tables all = tables();
        var findings = new ArrayList<CheckFinding>();
        all.faults().forEach(fault -> findings.add(fail(refusals.of(fault))));
        if (all.found().isEmpty() && all.faults().isEmpty()) {
            findings.add(fail(routes.noTable(scene.vpc())));
        }
        all.found().forEach(table -> findings.addAll(judged(table, createsRoutes)));
        if (findings.isEmpty()) {
            findings.add(
                    ok(
                            (createsRoutes ? "ready for a route to " : "route to ")
                                    + cidr
                                    + " in "
                                    + some(all.found().stream().map(RouteTable::id).toList())));
        }
        return findings;
    }

    private List<CheckFinding> judged(RouteTable table, boolean createsRoutes) {
        var findings = new ArrayList<CheckFinding>();
        if (scene.networkInterface() instanceof ApiResult.Done<NetworkInterface>(var eni)
                && !table.vpcId().equals(eni.vpcId())) {
            findings.add(
                    failure(
                            Code.MISPLACED,
                            table.id()
                                    + " belongs to "
                                    + table.vpcId()
                                    + ", where no route can point to "
                                    + eni.id()
                                    + " in "
                                    + eni.vpcId(),
                            "specify only route tables of this node's VPC"));
            return findings;
        }
        Optional<RouteTable.Route> route = table.routeTo(cidr);
        if (route.isEmpty()) {
            if (!createsRoutes) {
                findings.add(fail(noRoute(table)));
            }
            return findings;
        }
        suspicion(table, route.get()).ifPresent(problem -> findings.add(warn(problem)));
        return findings;
    }

    private AwsProblem noRoute(RouteTable table) {
        return routes.noRoute(table.id())
                .withRemedy(
                        "create it once: aws ec2 create-route --route-table-id "
                                + table.id()
                                + " --destination-cidr-block "
                                + cidr
                                + " --network-interface-id ENI; or run pgwatchdog setup --edit-aws; or set"
                                + " aws_create_missing_route = on");
    }

    private Optional<AwsProblem> suspicion(RouteTable table, RouteTable.Route route) {
        String where = "the route of " + table.id() + " to " + cidr + " points to " + route.text();
        if (route.blackhole()) {
            return Optional.of(
                    new AwsProblem(
                            Code.CHANGED,
                            where,
                            "clients cannot reach the virtual IP through this table until a leader takes"
                                    + " over: start the cluster, or run pgwatchdog switchover"));
        }
        if (route.interfaceId().isEmpty() || !scene.isOfClusterInterface(route.interfaceId())) {
            return Optional.of(
                    new AwsProblem(
                            Code.CHANGED,
                            where + ", which is not a node of this cluster",
                            "find out whether another cluster uses the same virtual IP"));
        }
        return Optional.empty();
    }

    private Tables read() {
        TableQuery query = routes.query(scene.vpc());
        List<ApiResult<List<RouteTable>>> answers = List.of(routes.look(scene, query));
        // One unknown id makes a request for several tables fail, so each is read separately then.
        if (answers.getFirst().failedWith(FaultKind.NOT_FOUND)
                && query instanceof TableQuery.ByIds(var ids)
                && ids.size() > 1) {
            answers =
                    Task.each(
                            "doctor-table",
                            ids,
                            AwsCheckContext.REQUESTS_AT_ONCE_MAX,
                            id -> routes.look(scene, id));
        }
        return new Tables(
                answers.stream().flatMap(one -> one.answer().orElse(List.of()).stream()).toList(),
                answers.stream().flatMap(one -> one.failure().stream()).toList());
    }
}
