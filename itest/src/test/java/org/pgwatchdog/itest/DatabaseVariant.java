package org.pgwatchdog.itest;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.pgwatchdog.itest.cluster.BridgeMode;
import org.pgwatchdog.itest.cluster.ClusterPlan;
import org.pgwatchdog.itest.cluster.Mix;
import org.pgwatchdog.itest.cluster.NodeKind;

/// Who is in a cluster with replicated databases, how its Java nodes bridge, and who leads.
///
/// The leader does not belong to the plan: one cluster serves both kinds of leader in turn.
record DatabaseVariant(Mix mix, BridgeMode mode, NodeKind leader) {

    private static final List<String> WITH_JAVA = List.of("NNJ-relay", "JJJ-relay", "JJJ-managed");

    /// Leaves out `JJJ-relay` for time alone: its cluster is that of `JJJ-managed`, its bridge that of
    /// `NNJ-relay`.
    private static final String USUAL = "NNJ-relay,JJJ-managed";

    /// The variants of this run, the usual ones if the property `itest.databases` does not say otherwise, for
    /// example `NNN`; each led by its first kind.
    static Stream<DatabaseVariant> ofThisRun() {
        return names(USUAL).map(DatabaseVariant::parse);
    }

    /// The names of those with Java nodes that this run leaves out.
    static List<String> leftOut() {
        List<String> ran = names(USUAL).toList();
        return WITH_JAVA.stream().filter(name -> !ran.contains(name)).toList();
    }

    private static Stream<String> names(String usual) {
        return Arrays.stream(System.getProperty("itest.databases", usual).split(","))
                .map(String::strip);
    }

    /// The variants of this run, led by a node of ours if they have any; by night once by every kind.
    static Stream<DatabaseVariant> byLeader() {
        return TestEnvironment.isNight()
                ? ledByEitherKind()
                : ofThisRun()
                        .map(variant ->
                                variant.mix.has(NodeKind.JAVA) ? variant.ledByOurs() : variant);
    }

    /// By day the first of [#byLeader], for scenarios in which the leader does the same whatever the mix and mode.
    static Stream<DatabaseVariant> firstByDay() {
        return firstUnlessNight(byLeader());
    }

    /// The first variant of this run; at night, all.
    static Stream<DatabaseVariant> firstOfThisRun() {
        return firstUnlessNight(ofThisRun());
    }

    /// The first of [#withJava]; at night, all.
    static Stream<DatabaseVariant> firstWithJava() {
        return firstUnlessNight(withJava());
    }

    private static Stream<DatabaseVariant> firstUnlessNight(Stream<DatabaseVariant> variants) {
        return TestEnvironment.isNight() ? variants : variants.limit(1);
    }

    /// The variants of this run without natives; by night all.
    static Stream<DatabaseVariant> withoutNatives() {
        return ofThisRun()
                .filter(variant -> TestEnvironment.isNight() || !variant.mix.has(NodeKind.NATIVE));
    }

    private DatabaseVariant ledByOurs() {
        return new DatabaseVariant(mix, mode, NodeKind.JAVA);
    }

    private static Stream<DatabaseVariant> ledByEitherKind() {
        return ledByEitherKind(USUAL);
    }

    /// The variants that this run names, else these, each once for every kind that can lead it.
    static Stream<DatabaseVariant> ledByEitherKind(String usual) {
        return names(usual)
                .map(DatabaseVariant::parse)
                .flatMap(variant ->
                        Stream.of(NodeKind.values())
                                .filter(variant.mix::has)
                                .map(kind -> new DatabaseVariant(variant.mix, variant.mode, kind)));
    }

    /// The variants of this run that have a Java node.
    static Stream<DatabaseVariant> withJava() {
        return ofThisRun()
                .filter(variant -> variant.mix.has(NodeKind.JAVA))
                .map(DatabaseVariant::ledByOurs);
    }

    ClusterPlan plan() {
        return ClusterPlan.of(mix.name(), mix.kinds(), mix.kinds().getLast()).withTrio(mode);
    }

    /// Nodes of ours alone: in relay mode, which they have in no other scenario by day; by night in both modes.
    static Stream<DatabaseVariant> ofOursAlone() {
        return Stream.of(parse("JJJ-relay"), parse("JJJ-managed"))
                .limit(TestEnvironment.isNight() ? 2 : 1);
    }

    /// A variant by its name, led by its first kind.
    static DatabaseVariant parse(String text) {
        String[] parts = text.split("-", 2);
        Mix mix = Mix.valueOf(parts[0]);
        BridgeMode mode =
                parts.length == 1
                        ? BridgeMode.NONE
                        : BridgeMode.valueOf(parts[1].toUpperCase(Locale.ROOT));
        if (mix.has(NodeKind.JAVA) == (mode == BridgeMode.NONE)) {
            throw new IllegalArgumentException(
                    "itest.databases: '"
                            + text
                            + "' is neither NNN nor like NNJ-relay, JJJ-managed");
        }
        return new DatabaseVariant(mix, mode, mix.kinds().getFirst());
    }

    @Override
    public String toString() {
        return mode == BridgeMode.NONE ? mix.name() : mix + "-" + mode + " led by " + leader;
    }
}
