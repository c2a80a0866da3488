package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.pgwatchdog.itest.net.Safety;

/// A [RowWriter] on an [InstalledCluster], which also checks the state of that cluster.
final class WritingClient extends RowWriter {
    private final InstalledCluster cluster;

    /// Creates its role and its table on the primary, and returns when the first row has been written.
    WritingClient(InstalledCluster cluster) {
        super(cluster.network(), cluster::await);
        this.cluster = cluster;
        cluster.sql(cluster.primary(), SCHEMA);
        start();
    }

    /// Checks what must hold after every procedure: the client writes, the primary has every acknowledged row, all standbys
    /// are in service, and `doctor` is clean.
    void assertClusterIsSound() {
        awaitWrite();
        int primary = cluster.primary();
        cluster.awaitCluster(primary);
        List<String> expected = acknowledged();
        assertThat(cluster.sql(primary, "SELECT n FROM written").lines())
                .as(Safety.ROWS)
                .containsAll(expected);
        cluster.awaitCleanDoctor();
    }
}
