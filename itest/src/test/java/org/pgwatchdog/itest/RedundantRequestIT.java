package org.pgwatchdog.itest;

import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;
import org.pgwatchdog.itest.cluster.ClusterNode;
import org.pgwatchdog.itest.net.Await;

/// A native leader announces the start of a redundant request, but not its end. The result of the preceding request
/// must nevertheless reach all pools.
@Tag("night")
@RequiresHosts
@ParameterizedClass(name = "{0}")
@MethodSource("ledByNative")
class RedundantRequestIT extends DatabaseScenario {
    static Stream<DatabaseVariant> ledByNative() {
        return Stream.of(DatabaseVariant.parse("NNJ-relay"));
    }

    @Scenario
    void aBackendThatIsAttachedTwiceReachesAllPools() {
        ClusterNode leader = cluster.leader();
        int primary = trio.primary().id();
        int first = trio.standbys().getFirst().id();
        int second = trio.standbys().getLast().id();
        order(leader, "pcp_detach_node", "-n" + first);
        awaitPools(cluster.nodes(), primary, allBut(first), ORDER);
        order(leader, "pcp_detach_node", "-n" + second);
        awaitPools(cluster.nodes(), primary, Set.of(primary), ORDER);
        // The leader queues both requests for the second standby while it attaches the first one.
        trio.operator().behave("case $0 in *failback.sh) sleep 5 ;; esac");
        order(leader, "pcp_attach_node", "-n" + first);
        Await.untilTrue(
                "the failback command",
                ORDER,
                () -> !failoverLog().of("failback", first).isEmpty());
        int logged = leader.log().length();

        order(leader, "pcp_attach_node", "-n" + second);
        order(leader, "pcp_attach_node", "-n" + second);

        Await.untilTrue(
                "the refusal of the redundant request",
                ORDER,
                () -> leader.log().substring(logged).contains("is invalid for failback"));
        awaitPools(cluster.nodes(), primary, ALL, ORDER);
    }
}
