package org.pgwatchdog.testrunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

class ShardsTest {
    @Test
    void longClassesAreBalanced() {
        var shards = new Shards(2, Map.of("A", 900, "B", 300, "C", 300, "D", 300));

        assertThat(Stream.of("A", "B", "C", "D").map(shards::of)).containsExactly(1, 2, 2, 2);
    }

    @Test
    void everyClassAndTestIsInExactlyOneShard() {
        List<String> all = discover(1, 1).toList();

        assertThat(all).hasSizeGreaterThan(5);
        assertThat(IntStream.rangeClosed(1, 3).boxed().flatMap(shard -> discover(shard, 3)))
                .containsExactlyInAnyOrderElementsOf(all);
    }

    private static Stream<String> discover(int shard, int count) {
        LauncherConfig config =
                LauncherConfig.builder()
                        .enablePostDiscoveryFilterAutoRegistration(false)
                        .addPostDiscoveryFilters(new ShardFilter(shard, count))
                        .build();
        TestPlan plan =
                LauncherFactory.create(config)
                        .discover(
                                LauncherDiscoveryRequestBuilder.request()
                                        .selectors(
                                                selectClass(ShardsTest.class),
                                                selectClass(TestSummaryTest.class))
                                        .build());
        return plan.getRoots().stream()
                .flatMap(root -> plan.getDescendants(root).stream())
                .map(TestIdentifier::getUniqueId);
    }
}
