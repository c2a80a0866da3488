package org.pgwatchdog.testrunner;

import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/// Selects the test classes of the shard with the number `test.shard`, out of `test.shards`. Both properties default to 1.
public final class ShardFilter implements PostDiscoveryFilter {
    private final int selected;
    private final Shards shards;

    public ShardFilter() {
        this(Integer.getInteger("test.shard", 1), Integer.getInteger("test.shards", 1));
    }

    ShardFilter(int selected, int count) {
        this.selected = selected;
        this.shards = new Shards(count, ExpectedTimes.ofThisRun());
    }

    @Override
    public FilterResult apply(TestDescriptor test) {
        return test.getParent()
                .filter(parent -> !parent.isRoot())
                .map(this::apply)
                .orElseGet(() -> FilterResult.includedIf(shards.of(name(test)) == selected));
    }

    private static String name(TestDescriptor topLevel) {
        return topLevel.getSource().orElse(null) instanceof ClassSource source
                ? source.getJavaClass().getSimpleName()
                : topLevel.getDisplayName();
    }
}
