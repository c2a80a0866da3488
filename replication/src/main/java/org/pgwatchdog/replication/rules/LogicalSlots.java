package org.pgwatchdog.replication.rules;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pgwatchdog.replication.rules.Report.State;
import org.pgwatchdog.replication.rules.Trouble.Code;

/// What a change of the primary means for logical replication slots.
///
/// Before PostgreSQL 17, such a slot exists only on the server on which it was created. From 17 on, standbys can keep
/// synchronized copies of the slots that have the property `failover`.
public final class LogicalSlots {
    /// The first version of PostgreSQL with failover slots.
    public static final int FAILOVER_SINCE = 17;

    /// A report lists no more slots than this, which keeps it small.
    public static final int REPORTED_MAX = 200;

    private static final int NAMED_MAX = 5;

    /// One logical replication slot.
    ///
    /// @param synced whether the server has copied it from a primary
    public record Slot(String name, boolean active, boolean failover, boolean synced) {}

    private LogicalSlots() {}

    /// The slots of a primary that this standby would lack after its promotion.
    public static List<String> missingOn(Report standby, Report primary) {
        List<String> copies = names(slotsOf(standby).filter(Slot::synced));
        return names(slotsOf(primary).filter(slot -> !copies.contains(slot.name())));
    }

    /// The warnings about the slots that a change of the primary would lose.
    static List<Forecast.Warning> risks(Report primary, Collection<Report> reports) {
        List<String> plain = names(slotsOf(primary).filter(slot -> !slot.failover()));
        Stream<Forecast.Warning> ofStandbys =
                reports.stream()
                        .filter(one ->
                                one.is(State.STANDBY) && !one.has(Details.Flag.NEVER_PROMOTED))
                        .map(one ->
                                new Forecast.Warning(
                                        one.backend(), notSynchronized(one, primary, plain)));
        return Stream.concat(
                        Stream.of(
                                new Forecast.Warning(primary.backend(), notCopied(primary, plain))),
                        ofStandbys)
                .filter(warning -> !warning.trouble().isNone())
                .toList();
    }

    private static Trouble notCopied(Report primary, List<String> names) {
        return names.isEmpty()
                ? Trouble.NONE
                : new Trouble(
                        Code.LOGICAL_SLOT_AT_RISK,
                        "a switchover or failover would lose its " + describe(names),
                        primary.server().version() >= FAILOVER_SINCE
                                ? "use failover slots (docs/operate/logical-replication.md)"
                                : "before a switchover, let the consumers catch up (docs/operate/logical-replication.md)");
    }

    private static Trouble notSynchronized(Report standby, Report primary, List<String> plain) {
        List<String> names =
                missingOn(standby, primary).stream().filter(name -> !plain.contains(name)).toList();
        return names.isEmpty()
                ? Trouble.NONE
                : new Trouble(
                        Code.LOGICAL_SLOT_AT_RISK,
                        "this standby has no synchronized copy of the " + describe(names),
                        "set sync_replication_slots = on and hot_standby_feedback = on there, and keep the consumer running");
    }

    /// The warning about slots that a standby has kept from its time as the primary. They retain WAL without limit.
    public static Trouble leftBehind(Report own) {
        List<String> names = names(unused(own));
        return names.isEmpty()
                ? Trouble.NONE
                : new Trouble(
                        Code.LOGICAL_SLOT_LEFT,
                        "this standby retains WAL for the unused "
                                + describe(names)
                                + ", which will fill its disk",
                        "move the consumer to the primary, then run SELECT pg_drop_replication_slot('"
                                + names.getFirst()
                                + "') on this standby");
    }

    /// Whether a standby has failover slots of its own. PostgreSQL synchronizes no slot while one of them has the name of a slot
    /// on the primary.
    public static boolean blocksSynchronization(Report own) {
        return unused(own).anyMatch(Slot::failover);
    }

    /// The failover slots of a former primary that the new primary has taken over, and that can therefore be dropped.
    public static List<String> takenOver(Report own, Report primary) {
        List<String> there = names(slotsOf(primary).filter(Slot::failover));
        return primary.is(State.PRIMARY)
                ? names(unused(own).filter(slot -> slot.failover() && there.contains(slot.name())))
                : List.of();
    }

    /// The sentence about the slots that a promotion has lost; empty if there are none.
    public static Optional<String> lost(Report successor, Report former) {
        List<String> kept = names(slotsOf(successor));
        List<String> names = names(slotsOf(former).filter(slot -> !kept.contains(slot.name())));
        return names.isEmpty() || !successor.is(State.PRIMARY)
                ? Optional.empty()
                : Optional.of(
                        "the new primary lacks the "
                                + describe(names)
                                + " of backend "
                                + former.backend()
                                + ", so logical replication has stopped; see docs/operate/logical-replication.md");
    }

    /// The value of `synchronized_standby_slots` for a primary: the slots of all standbys that a failover could
    /// promote. Logical consumers then receive a change only after those standbys, so they are never ahead of a new
    /// primary.
    ///
    /// For example, A is the primary, and B and C may be promoted. If only the slot of B were listed, a consumer could
    /// receive a change that C lacks. After a promotion of C, the consumer would have a row that the cluster does not
    /// have.
    public static String standbySlots(Report primary, ClusterView view, FailoverLimits limits) {
        List<String> existing =
                primary.server().slots().stream()
                        .filter(slot -> !slot.lost())
                        .map(Report.Slot::name)
                        .toList();
        return view.attached().stream()
                .filter(id -> id != primary.backend() && limits.isEligible(id))
                .sorted()
                .map(Slots::of)
                .filter(existing::contains)
                .collect(Collectors.joining(", "));
    }

    /// A former primary that is still isolated may become the primary again.
    private static Stream<Slot> unused(Report own) {
        boolean follows = own.is(State.STANDBY) && !own.has(Details.Flag.ISOLATED);
        return slotsOf(own).filter(slot -> follows && !slot.active() && !slot.synced());
    }

    private static Stream<Slot> slotsOf(Report report) {
        return report.details().logicalSlots().stream();
    }

    private static List<String> names(Stream<Slot> slots) {
        return slots.map(Slot::name).toList();
    }

    private static String describe(List<String> names) {
        int more = names.size() - NAMED_MAX;
        return (names.size() == 1 ? "logical replication slot " : "logical replication slots ")
                + names.stream().limit(NAMED_MAX).collect(Collectors.joining(", "))
                + (more > 0 ? " and " + more + " more" : "");
    }
}
