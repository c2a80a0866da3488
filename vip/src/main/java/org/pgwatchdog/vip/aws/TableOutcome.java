package org.pgwatchdog.vip.aws;

import java.util.Optional;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.api.RouteTable;
import org.pgwatchdog.vip.aws.api.Unit;

/// The result of changing one route table.
///
/// @param state how far it got
/// @param problem why the route is not set, or has changed since
/// @param last the problem of what was read instead of this node's route
/// @param foreign whether that leads elsewhere, so that somebody else has set it
record TableOutcome(
        String tableId,
        State state,
        Optional<AwsProblem> problem,
        Optional<AwsProblem> last,
        boolean foreign) {
    enum State {
        /// AWS accepted the change.
        ACCEPTED,
        /// AWS accepted the change, and a read has shown it.
        PROVEN,
        /// AWS accepted the change, and somebody else has changed the route since.
        OVERTURNED,
        /// Unknown, because there was no answer.
        UNKNOWN,
        /// AWS refused the change.
        REFUSED
    }

    private TableOutcome(String tableId, State state, Optional<AwsProblem> problem) {
        this(tableId, state, problem, Optional.empty(), false);
    }

    static TableOutcome accepted(String tableId) {
        return new TableOutcome(tableId, State.ACCEPTED, Optional.empty());
    }

    /// The result of the call that sets the route.
    static TableOutcome of(String tableId, ApiResult<Unit> result) {
        return result.fold(
                _ -> accepted(tableId),
                fault ->
                        new TableOutcome(
                                tableId,
                                fault.outcomeUnknown() ? State.UNKNOWN : State.REFUSED,
                                Optional.of(AwsProblem.of(fault))));
    }

    static TableOutcome refused(String tableId, AwsProblem problem) {
        return new TableOutcome(tableId, State.REFUSED, Optional.of(problem));
    }

    boolean set() {
        return state == State.ACCEPTED || state == State.PROVEN;
    }

    boolean proven() {
        return state == State.PROVEN;
    }

    boolean overturned() {
        return state == State.OVERTURNED;
    }

    /// Whether the route may be set, so that it makes sense to read it.
    boolean maybeSet() {
        return state != State.REFUSED;
    }

    /// Whether another read cannot change the result.
    boolean settled() {
        return state == State.PROVEN || state == State.REFUSED || state == State.OVERTURNED;
    }

    /// The result after the table was read.
    TableOutcome seen(RouteTable table, String cidr, Place here) {
        Optional<RouteTable.Route> route = table.routeTo(cidr);
        if (route.filter(each -> each.leadsTo(here.interfaceId())).isPresent()) {
            return new TableOutcome(tableId, State.PROVEN, Optional.empty());
        }
        if (state == State.REFUSED) {
            return this;
        }
        AwsProblem changed =
                RouteTables.changed(
                        tableId,
                        route.map(RouteTable.Route::text).orElse("no route at all"),
                        route.filter(RouteTable.Route::blackhole).isPresent(),
                        "what else sets it");
        return new TableOutcome(
                tableId,
                state == State.PROVEN ? State.ACCEPTED : state,
                problem,
                Optional.of(changed),
                route.filter(each -> each.target().equals(here.interfaceId())).isEmpty());
    }

    /// The result when the time for reads is over: a table that still leads elsewhere was changed by somebody else.
    TableOutcome unsettledIsChanged() {
        if (settled() || last.isEmpty()) {
            return this;
        }
        return state == State.ACCEPTED && foreign
                ? new TableOutcome(tableId, State.OVERTURNED, last, last, true)
                : refused(tableId, last.get());
    }
}
