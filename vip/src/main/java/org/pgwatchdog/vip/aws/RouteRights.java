package org.pgwatchdog.vip.aws;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.vip.aws.api.ApiFault;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.api.CallTerms;
import org.pgwatchdog.vip.aws.api.FaultKind;
import org.pgwatchdog.vip.aws.api.RouteTarget;
import org.pgwatchdog.vip.aws.api.Unit;

/// Checks whether this node may change the routes, by dry runs of the very call that a takeover makes. That also makes
/// the call faster during a takeover.
///
/// AWS counts dry runs like changes. So only a few tables are tested at a time, and earlier results stay valid for the
/// others. The changes of all tables are built and signed for a takeover, which needs no call to AWS. The first time,
/// the calls are also warmed up ([AwsClients#rehearse]). Thread-safe.
final class RouteRights {
    private final RouteTables routes;
    private final Caller caller;
    private final Map<String, AwsProblem> denied = new ConcurrentHashMap<>();
    private final AtomicBoolean rehearsed = new AtomicBoolean();
    private final AtomicInteger next = new AtomicInteger();

    RouteRights(RouteTables routes, Caller caller) {
        this.routes = routes;
        this.caller = caller;
    }

    /// Tests the next few tables.
    ///
    /// @return one problem for each table, tested now or earlier, that this node may not change
    List<AwsProblem> lacking(List<String> tables, Place here, Deadline deadline) {
        if (!rehearsed.getAndSet(true)) {
            Task.run("aws-rehearsal", caller.clients()::rehearse);
        }
        List<String> turn = turn(tables);
        Task.each(
                "aws-part",
                turn,
                AwsLimits.DRY_RUNS_MAX,
                table -> {
                    attempt(table, here, deadline);
                    return table;
                });
        prepare(tables, here, deadline);
        return tables.stream().flatMap(table -> Stream.ofNullable(denied.get(table))).toList();
    }

    /// Builds and signs what a takeover sends. If that fails, the takeover makes the call from scratch.
    private void prepare(List<String> tables, Place here, Deadline deadline) {
        for (String table :
                tables.subList(0, Math.min(tables.size(), AwsLimits.PREPARED_TABLES_MAX))) {
            Duration left = deadline.remaining();
            if (left.isZero()) {
                return;
            }
            var route = new RouteTarget(table, routes.cidr(), here.interfaceId());
            var _ = caller.clients().routes().prepareReplaceRoute(route, CallTerms.within(left));
        }
    }

    private List<String> turn(List<String> tables) {
        int count = Math.min(tables.size(), AwsLimits.DRY_RUNS_MAX);
        int first = next.getAndAdd(count);
        return IntStream.range(first, first + count)
                .mapToObj(i -> tables.get(Math.floorMod(i, tables.size())))
                .toList();
    }

    private void attempt(String table, Place here, Deadline deadline) {
        Deadline end = deadline.atMost(AwsLimits.DRY_RUN_MAX);
        if (end.passed()) {
            return;
        }
        AwsCalls dryRun = caller.once(CallTerms.within(end.remaining()).asDryRun());
        ApiResult<Unit> answer = routes.replace(dryRun, table, here.interfaceId());
        Optional<ApiFault> fault = answer.failure();
        if (answer.failedWith(FaultKind.DENIED)) {
            denied.put(table, AwsProblem.of(fault.orElseThrow()));
        } else if (fault.isEmpty() || answer.failedWith(FaultKind.DRY_RUN_PASSED)) {
            denied.remove(table);
        }
    }
}
