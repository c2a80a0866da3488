package org.pgwatchdog.vip.aws;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pgwatchdog.vip.aws.AwsProblem.Code;
import org.pgwatchdog.vip.aws.AwsSteps.Scene;
import org.pgwatchdog.vip.aws.StepReport.Entry;
import org.pgwatchdog.vip.aws.api.ApiFault;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.api.FaultKind;
import org.pgwatchdog.vip.aws.api.RouteTable;
import org.pgwatchdog.vip.aws.api.TableQuery;
import org.pgwatchdog.vip.drift.MonitorKind;

/// The steps of [AwsSteps] with route tables. Each table is handled separately and gives one entry or problem.
final class RouteSteps {
    private final RouteTableSettings settings;
    private final RouteTables routes;
    private final String cidr;
    private final Scene scene;

    RouteSteps(RouteTableSettings settings, InetAddress vip, Scene scene) {
        this.settings = settings;
        this.routes = new RouteTables(settings, vip);
        this.cidr = routes.cidr();
        this.scene = scene;
    }

    StepReport replace() {
        ApiResult<List<RouteTable>> read = read();
        // If AWS rejects the read, tables that are given by id can still be set.
        if (read instanceof ApiResult.Failed<?>(ApiFault fault)
                && (settings.tableIds().isEmpty()
                        || !fault.is(FaultKind.NOT_FOUND, FaultKind.DENIED, FaultKind.INVALID))) {
            return StepReport.failed(AwsProblem.of(fault));
        }
        List<RouteTable> tables = read.answer().orElse(List.of());
        if (tables.isEmpty() && settings.tableIds().isEmpty()) {
            return none(noTable());
        }
        List<AwsProblem> inside = inside(tables);
        if (!inside.isEmpty()) {
            return new StepReport(List.of(), inside);
        }
        return pointed(
                settings.tableIds().isEmpty()
                        ? tables.stream().map(RouteTable::id).toList()
                        : settings.tableIds());
    }

    private StepReport pointed(List<String> ids) {
        var exactly =
                new RouteTableSettings(
                        ids, "", Optional.empty(), settings.createMissing(), false, false);
        Map<String, TableOutcome> outcomes =
                new RouteTablePart(new RouteTables(exactly, routes.vip()), scene.caller())
                        .point(ids, scene.here(), scene.deadline(), scene.permit());
        var entries = new ArrayList<Entry>();
        var problems = new ArrayList<AwsProblem>();
        for (TableOutcome outcome : outcomes.values()) {
            outcome.problem().ifPresent(problems::add);
            if (outcome.set()) {
                String note = outcome.proven() ? "" : " (not read back)";
                entries.add(
                        entry(outcome.tableId(), scene.here().interfaceId(), note)
                                .with("proven", outcome.proven()));
            }
        }
        return new StepReport(entries, problems);
    }

    StepReport show() {
        return StepReport.after(
                read(),
                tables ->
                        tables.isEmpty()
                                ? none(noTable())
                                : new StepReport(
                                        tables.stream().map(this::shown).toList(), List.of()));
    }

    private Entry shown(RouteTable table) {
        Optional<RouteTable.Route> route = table.routeTo(cidr);
        String state =
                route.map(found -> found.blackhole() ? "blackhole" : "active").orElse("missing");
        return entry(table, table.main() ? " (main table)" : "")
                .with("vpc", table.vpcId())
                .with("main", table.main())
                .with("instance", route.map(RouteTable.Route::instanceId).orElse(""))
                .with("state", state);
    }

    StepReport check() {
        var gone =
                new AwsProblem(
                        Code.CHANGED,
                        "The routing for the VIP was changed: none of " + query().text(),
                        noTable().remedy());
        return StepReport.after(read(), tables -> tables.isEmpty() ? none(gone) : checked(tables));
    }

    private StepReport checked(List<RouteTable> tables) {
        var entries = new ArrayList<Entry>();
        var problems = new ArrayList<AwsProblem>();
        for (RouteTable table : tables) {
            TableOutcome seen =
                    TableOutcome.accepted(table.id())
                            .seen(table, cidr, scene.here())
                            .unsettledIsChanged();
            seen.problem().ifPresentOrElse(problems::add, () -> entries.add(shown(table)));
        }
        problems.addAll(inside(tables));
        problems.addAll(sourceDestCheck());
        return new StepReport(entries, problems);
    }

    private List<AwsProblem> sourceDestCheck() {
        var eni = new Eni(scene.here().interfaceId());
        return AwsProblem.in(
                eni.look(scene.aws()),
                found -> found.sourceDestCheck() ? List.of(eni.dropsPackets()) : List.of());
    }

    StepReport delete() {
        return StepReport.after(read(), tables -> StepReport.each(tables, this::deleted));
    }

    private StepReport deleted(RouteTable table) {
        if (!routes.names(table, scene.here().interfaceId())) {
            return StepReport.done(entry(table, " (left unchanged)").with("deleted", false));
        }
        return routes.release(scene.aws(), table.id())
                .map(StepReport::failed)
                .orElse(StepReport.done(entry(table, " (deleted)").with("deleted", true)));
    }

    private Entry entry(RouteTable table, String note) {
        return entry(
                table.id(),
                table.routeTo(cidr).map(RouteTable.Route::text).orElse("no route"),
                note);
    }

    private Entry entry(String table, String target, String note) {
        return Entry.of(table + " " + cidr + " -> " + target + note)
                .with("method", MonitorKind.ROUTE.method())
                .with("table", table)
                .with("destination", cidr)
                .with("target", target);
    }

    private ApiResult<List<RouteTable>> read() {
        return routes.look(scene.aws(), query());
    }

    private TableQuery query() {
        return routes.query(scene.here().vpcId());
    }

    private AwsProblem noTable() {
        return routes.noTable(scene.here().vpcId());
    }

    /// The problems of the address in the VPCs of these tables.
    private List<AwsProblem> inside(List<RouteTable> tables) {
        return tables.stream()
                .map(RouteTable::vpcId)
                .distinct()
                .flatMap(vpc -> VpcRanges.inside(routes.vip(), scene.aws(), vpc).stream())
                .toList();
    }

    /// The report that no table matches the settings. Names a better reason if there is one: the VPC does not exist,
    /// or the address lies inside it, so that AWS allows no route to it.
    private StepReport none(AwsProblem plain) {
        if (!(query() instanceof TableQuery.HoldingRoute(var vpc, var _))) {
            return StepReport.failed(plain);
        }
        return StepReport.failed(
                VpcRanges.look(scene.aws(), vpc)
                        .fold(
                                ranges ->
                                        VpcRanges.inside(routes.vip(), ranges, vpc).stream()
                                                .findFirst()
                                                .orElse(plain),
                                fault ->
                                        fault.is(FaultKind.NOT_FOUND)
                                                ? AwsProblem.of(fault)
                                                : plain));
    }
}
