package org.pgwatchdog.itest;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/// The README's cluster with a writing client, for tests that type the procedures of the manual. Each test continues with the
/// cluster that the previous one has left.
@RequiresSystemd
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class ProcedureScenario {
    InstalledCluster cluster;
    WritingClient client;

    @BeforeAll
    final void createCluster() throws IOException {
        cluster = new InstalledCluster(3, spareAddresses());
        cluster.createAsInTheReadme();
        client = new WritingClient(cluster);
    }

    @AfterEach
    final void clusterIsSound() {
        client.assertClusterIsSound();
    }

    @AfterAll
    final void removeCluster() {
        if (client != null) {
            client.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    /// How many addresses the network has for hosts that a test installs later.
    int spareAddresses() {
        return 0;
    }

    final void typeOnAll(String page, String words) {
        cluster.backends().forEach(id -> cluster.type(id, page, words));
    }

    final List<Integer> standbys() {
        int primary = cluster.primary();
        return cluster.backends().stream().filter(id -> id != primary).toList();
    }

    /// Waits until a query returns this result.
    final void awaitResult(int id, String query, String expected) {
        cluster.await(
                query,
                () ->
                        Optional.of(cluster.machine(id).runAs("postgres", "psql", "-XAtc", query))
                                .filter(result -> !result.output().strip().equals(expected))
                                .map(result -> result.output() + result.errors()));
    }
}
