package org.pgwatchdog.vip.aws;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.api.FaultKind;
import org.pgwatchdog.vip.aws.api.RouteTable;
import org.pgwatchdog.vip.aws.api.TableQuery;
import org.pgwatchdog.vip.drift.Finding;
import org.pgwatchdog.vip.drift.Mended;
import org.pgwatchdog.vip.drift.MonitorId;
import org.pgwatchdog.vip.drift.MonitorKind;
import org.pgwatchdog.vip.drift.Sighting;

/// Makes route tables lead to the virtual IP (`aws_route_table`).
///
/// An acquire changes the known tables at once and in parallel, and then reads all tables that the settings select.
/// That finds new tables and proves the change. Each table is handled separately: the virtual IP counts as raised if at
/// least one table leads here, and the others are reported. A table that accepted the change and leads elsewhere when
/// it is read counts, too: somebody else has changed it, and the monitor counts how often its repair is undone. A
/// missing route is created if this node has seen the route in that table before.
///
/// A release leaves the routes for the successor to replace, unless `aws_delete_route_on_release` is on: then it
/// deletes routes that lead here. AWS has no conditional delete, so the successor may replace the route between the
/// check and the deletion.
final class RouteTablePart extends AwsPart {
    private static final MonitorId ALL = MonitorId.of(MonitorKind.ROUTE);

    private final RouteTableSettings settings;
    private final RouteTables routes;
    private final String cidr;
    private final RouteWatch watch;
    private final RouteConditions conditions;
    private final RouteRights rights;
    private volatile List<String> known = List.of();

    /// A part that ignores through which interface this host answers.
    RouteTablePart(RouteTables routes, Caller caller) {
        this(routes, caller, (_, _) -> Optional.empty());
    }

    /// @param answers finds the interface through which this host answers
    RouteTablePart(RouteTables routes, Caller caller, AnswerInterface answers) {
        super(MonitorKind.ROUTE, caller);
        this.routes = routes;
        this.settings = routes.settings();
        this.cidr = routes.cidr();
        this.watch = new RouteWatch(routes, caller);
        this.conditions = new RouteConditions(routes, caller, answers);
        this.rights = new RouteRights(routes, caller);
    }

    @Override
    PartOutcome acquire(Place here, Deadline deadline, WritePermit permit) {
        List<AwsProblem> misplaced = misplaced(here);
        if (!misplaced.isEmpty()) {
            return PartOutcome.failed(misplaced.getFirst());
        }
        List<String> first = settings.tableIds().isEmpty() ? known : settings.tableIds();
        if (!first.isEmpty()) {
            return summary(here, point(first, here, deadline, permit).values());
        }
        return PartOutcome.after(
                read(here, deadline),
                tables ->
                        tables.isEmpty()
                                ? PartOutcome.failed(routes.noTable(here.vpcId()))
                                : summary(
                                        here, point(ids(tables), here, deadline, permit).values()));
    }

    /// Points these tables, and all others that the settings select, at this node. Returns the result of each.
    Map<String, TableOutcome> point(
            Collection<String> tables, Place here, Deadline deadline, WritePermit permit) {
        Map<String, TableOutcome> outcomes = new LinkedHashMap<>();
        set(tables, here, deadline, permit, outcomes);
        prove(here, deadline, permit, outcomes);
        return outcomes;
    }

    private void set(
            Collection<String> tables,
            Place here,
            Deadline deadline,
            WritePermit permit,
            Map<String, TableOutcome> outcomes) {
        Task.each(
                        "aws-part",
                        List.copyOf(tables),
                        AwsLimits.PARALLEL_TABLES_MAX,
                        table -> watch.point(table, here, changes, deadline, permit))
                .forEach(outcome -> outcomes.put(outcome.tableId(), outcome));
    }

    /// Reads the tables until they show the change, or the time for that is up.
    private void prove(
            Place here, Deadline deadline, WritePermit permit, Map<String, TableOutcome> outcomes) {
        Deadline end = deadline.atMost(AwsLimits.READ_BACK_MAX);
        for (int round = 1; ; round++) {
            TableQuery query = toProve(here, outcomes);
            if (query instanceof TableQuery.ByIds
                    && outcomes.values().stream().noneMatch(TableOutcome::maybeSet)) {
                return;
            }
            ApiResult<List<RouteTable>> read = routes.look(caller.until(end), query);
            if (!(read instanceof ApiResult.Done<List<RouteTable>>(var tables))) {
                return;
            }
            List<String> added =
                    ids(tables).stream().filter(id -> !outcomes.containsKey(id)).toList();
            tables.forEach(table ->
                    outcomes.computeIfPresent(
                            table.id(), (_, before) -> before.seen(table, cidr, here)));
            remember(here, tables);
            if (!added.isEmpty()) {
                set(added, here, deadline, permit, outcomes);
            } else if (outcomes.values().stream().allMatch(TableOutcome::settled)) {
                return;
            }
            if (!end.pause(AwsLimits.PAUSE_MAX.dividedBy(8 >> Math.min(round - 1, 3)))) {
                outcomes.replaceAll((_, outcome) -> outcome.unsettledIsChanged());
                return;
            }
        }
    }

    private TableQuery toProve(Place here, Map<String, TableOutcome> outcomes) {
        TableQuery query = query(here);
        if (!(query instanceof TableQuery.ByIds(var all))) {
            return query;
        }
        List<String> set =
                outcomes.values().stream()
                        .filter(TableOutcome::maybeSet)
                        .map(TableOutcome::tableId)
                        .toList();
        // The call fails for all tables if one id does not exist.
        return new TableQuery.ByIds(set.isEmpty() ? all : set);
    }

    private PartOutcome summary(Place here, Collection<TableOutcome> outcomes) {
        long set = outcomes.stream().filter(TableOutcome::set).count();
        boolean overturned = outcomes.stream().anyMatch(TableOutcome::overturned);
        long proven = outcomes.stream().filter(TableOutcome::proven).count();
        List<AwsProblem> problems =
                outcomes.stream().flatMap(outcome -> outcome.problem().stream()).toList();
        if (set == 0 && overturned) {
            return PartOutcome.overturned(problems);
        }
        String evidence =
                set == 0
                        ? ""
                        : set
                                + (set == outcomes.size() ? "" : " of " + outcomes.size())
                                + (outcomes.size() == 1
                                        ? " route table points to "
                                        : " route tables point to ")
                                + here.interfaceId()
                                + (proven == set ? "" : " (" + (set - proven) + " not read back)");
        return new PartOutcome(set > 0, evidence, problems);
    }

    @Override
    PartOutcome withdraw(Place here, Deadline deadline) {
        if (!settings.deleteOnRelease()) {
            return PartOutcome.done("the routes are left for the next leader to replace");
        }
        return PartOutcome.after(read(here, deadline), tables -> delete(tables, here, deadline));
    }

    private PartOutcome delete(List<RouteTable> tables, Place here, Deadline deadline) {
        List<String> ours =
                tables.stream()
                        .filter(table -> routes.names(table, here.interfaceId()))
                        .map(RouteTable::id)
                        .toList();
        if (ours.isEmpty()) {
            return PartOutcome.done("no route points to this node any more");
        }
        List<Optional<AwsProblem>> results =
                Task.each(
                        "aws-part",
                        ours,
                        AwsLimits.PARALLEL_TABLES_MAX,
                        table -> routes.release(caller.until(deadline), table));
        List<AwsProblem> problems = results.stream().flatMap(Optional::stream).toList();
        return new PartOutcome(
                problems.isEmpty(),
                ours.size() - problems.size() + " of this node's routes deleted",
                problems);
    }

    @Override
    Survey survey(Place here, Deadline deadline, boolean thorough) {
        ApiResult<List<RouteTable>> read = read(here, deadline);
        return new Survey(
                sightings(read, here, deadline),
                thorough ? problems(read, here, deadline) : List.of());
    }

    private List<Sighting> sightings(
            ApiResult<List<RouteTable>> read, Place here, Deadline deadline) {
        return switch (read) {
            case ApiResult.Done<List<RouteTable>>(var tables) -> {
                List<String> found = ids(tables);
                List<String> gone =
                        query(here) instanceof TableQuery.HoldingRoute
                                ? known.stream().filter(id -> !found.contains(id)).toList()
                                : List.of();
                yield tables.isEmpty() && gone.isEmpty()
                        ? List.of(new Sighting.Unclear(ALL, routes.noTable(here.vpcId()).finding()))
                        : watch.sightings(tables, gone, here);
            }
            case ApiResult.Failed<List<RouteTable>>(var fault) ->
                    fault.is(FaultKind.NOT_FOUND) && settings.tableIds().size() > 1
                            ? watch.oneByOne(settings.tableIds(), here, deadline)
                            : List.of(Survey.unclear(ALL, fault));
        };
    }

    @Override
    Mended repair(MonitorId what, Place here, Deadline deadline, WritePermit permit) {
        Mended outcome = watch.repair(what.target(), here, deadline, permit);
        if (outcome instanceof Mended.Refused(Finding finding)
                && finding.cause().contains("InvalidRouteTableID.NotFound")) {
            known = known.stream().filter(id -> !id.equals(what.target())).toList();
        }
        return outcome;
    }

    private List<AwsProblem> problems(
            ApiResult<List<RouteTable>> read, Place here, Deadline deadline) {
        var problems = new ArrayList<AwsProblem>();
        if (misplaced(here).isEmpty()) {
            problems.addAll(AwsProblem.in(read, tables -> unfit(tables, here, deadline)));
        }
        problems.addAll(conditions.unmet(here, deadline));
        return problems;
    }

    /// What would keep an acquire from setting these tables.
    private List<AwsProblem> unfit(List<RouteTable> tables, Place here, Deadline deadline) {
        var problems = new ArrayList<AwsProblem>();
        if (tables.isEmpty()) {
            problems.add(routes.noTable(here.vpcId()));
        }
        tables.stream()
                .filter(table -> table.routeTo(cidr).isEmpty() && !watch.mayCreate(table.id()))
                .forEach(table -> problems.add(routes.noRoute(table.id())));
        problems.addAll(rights.lacking(ids(tables), here, deadline));
        return problems;
    }

    /// The problem of an address inside the VPC, as far as the metadata tell: AWS accepts no route to it.
    private List<AwsProblem> misplaced(Place here) {
        return VpcRanges.inside(routes.vip(), here.vpcCidrs(), here.vpcId());
    }

    private ApiResult<List<RouteTable>> read(Place here, Deadline deadline) {
        ApiResult<List<RouteTable>> read = routes.look(caller.until(deadline), query(here));
        read.answer().ifPresent(tables -> remember(here, tables));
        return read;
    }

    private void remember(Place here, List<RouteTable> tables) {
        watch.note(tables);
        if (!(query(here) instanceof TableQuery.ByIds)) {
            known = Stream.concat(known.stream(), ids(tables).stream()).distinct().toList();
        }
    }

    private TableQuery query(Place here) {
        return routes.query(here.vpcId());
    }

    private static List<String> ids(List<RouteTable> tables) {
        return tables.stream().map(RouteTable::id).toList();
    }
}
