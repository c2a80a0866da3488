package org.pgwatchdog.testrunner;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// Divides the test classes into shards of about equal time. Every JVM on every machine computes the same division.
final class Shards {
    private final int count;
    private final Map<String, Integer> assigned = new HashMap<>();

    /// @param seconds the times of the long classes, each of which goes to the shard with the least time so far
    Shards(int count, Map<String, Integer> seconds) {
        this.count = count;
        int[] totals = new int[count];
        List<Map.Entry<String, Integer>> longestFirst =
                seconds.entrySet().stream()
                        .sorted(
                                Map.Entry.<String, Integer>comparingByValue()
                                        .reversed()
                                        .thenComparing(Map.Entry::getKey))
                        .toList();
        for (Map.Entry<String, Integer> test : longestFirst) {
            int shortest =
                    IntStream.range(0, count)
                            .boxed()
                            .min(Comparator.comparingInt(shard -> totals[shard]))
                            .orElseThrow();
            totals[shortest] += test.getValue();
            assigned.put(test.getKey(), shortest);
        }
    }

    /// Returns the shard of a class, counted from 1. Classes without a known time are distributed by their names.
    int of(String simpleName) {
        return 1 + assigned.getOrDefault(simpleName, Math.floorMod(simpleName.hashCode(), count));
    }
}
