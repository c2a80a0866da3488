package org.pgwatchdog.vip.aws;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.vip.aws.AwsProblem.Code;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.api.FaultKind;
import org.pgwatchdog.vip.aws.api.RouteTable;
import org.pgwatchdog.vip.aws.api.RouteTarget;
import org.pgwatchdog.vip.aws.api.TableQuery;
import org.pgwatchdog.vip.aws.api.Unit;

/// The route to the virtual IP in the route tables at AWS: its calls, and what can be wrong with it.
public record RouteTables(RouteTableSettings settings, InetAddress vip) {
    /// The route's destination.
    public String cidr() {
        return Cidr.only(vip);
    }

    /// Selects the configured tables.
    ///
    /// @param ownVpc the VPC of this node
    public TableQuery query(String ownVpc) {
        return settings.query(cidr(), ownVpc);
    }

    public ApiResult<List<RouteTable>> look(AwsCalls aws, TableQuery query) {
        return aws.routes("DescribeRouteTables", (ec2, terms) -> ec2.routeTables(query, terms));
    }

    /// Reads one table alone: a call for several fails for all of them if one id does not exist.
    public ApiResult<List<RouteTable>> look(AwsCalls aws, String table) {
        return look(aws, new TableQuery.ByIds(List.of(table)));
    }

    public ApiResult<Unit> replace(AwsCalls aws, String table, String eni) {
        var route = new RouteTarget(table, cidr(), eni);
        return aws.routes("ReplaceRoute", (ec2, terms) -> ec2.replaceRoute(route, terms));
    }

    public ApiResult<Unit> create(AwsCalls aws, String table, String eni) {
        var route = new RouteTarget(table, cidr(), eni);
        return aws.routes("CreateRoute", (ec2, terms) -> ec2.createRoute(route, terms));
    }

    public ApiResult<Unit> delete(AwsCalls aws, String table) {
        return aws.routes("DeleteRoute", (ec2, terms) -> ec2.deleteRoute(table, cidr(), terms));
    }

    /// Sets the route of one table. ReplaceRoute comes first, because a takeover normally needs nothing else. CreateRoute
    /// follows only if there is no such route and creating it is allowed.
    TableOutcome point(AwsCalls aws, String table, String eni, boolean mayCreate) {
        for (int round = 1; ; round++) {
            ApiResult<Unit> replaced = replace(aws, table, eni);
            if (!replaced.failedWith(FaultKind.NO_ROUTE)) {
                return TableOutcome.of(table, replaced);
            }
            if (!mayCreate) {
                return TableOutcome.refused(table, noRoute(table));
            }
            ApiResult<Unit> created = create(aws, table, eni);
            if (!created.failedWith(FaultKind.ROUTE_EXISTS)
                    || round == AwsLimits.ROUTE_ROUNDS_MAX) {
                return TableOutcome.of(table, created);
            }
        }
    }

    /// Deletes the route, whatever its target. It is no problem if there is none.
    Optional<AwsProblem> release(AwsCalls aws, String table) {
        return delete(aws, table)
                .failure()
                .filter(fault -> !fault.is(FaultKind.NO_ROUTE))
                .map(AwsProblem::of);
    }

    /// Whether the table's route names this interface, even as a black hole.
    boolean names(RouteTable table, String eni) {
        return table.routeTo(cidr()).filter(route -> route.interfaceId().equals(eni)).isPresent();
    }

    /// The problem that the settings select no table.
    public AwsProblem noTable(String ownVpc) {
        return new AwsProblem(
                Code.MISPLACED,
                "no route table: " + query(ownVpc).text(),
                "create a route to " + cidr() + " in each table that should route the VIP");
    }

    public AwsProblem noRoute(String table) {
        return new AwsProblem(
                Code.MISPLACED,
                table + " has no route to " + cidr(),
                "create it once, or set aws_create_missing_route = on");
    }

    /// The problem of a route that leads elsewhere.
    ///
    /// @param target as [RouteTable.Route#text] writes it
    /// @param who the question to ask, unless the route is a black hole
    static AwsProblem changed(String table, String target, boolean blackhole, String who) {
        return new AwsProblem(
                Code.CHANGED,
                "The routing for the VIP in " + table + " was changed: it points to " + target,
                blackhole
                        ? "check that the interface is attached to a running instance"
                        : "find out " + who + ": another cluster with the same VIP, or a script");
    }
}
