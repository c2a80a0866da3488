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
import org.junit.jupiter.api.extension.ExtendWith;
import org.pgwatchdog.itest.systemd.ManualPage;

/// The README's cluster with a writing client, for tests that type the procedures of the manual. Each test continues with the
/// cluster that the previous one has left.
@RequiresSystemd
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(Steps.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class ProcedureScenario {
    InstalledCluster cluster;
    WritingClient client;
    private boolean wasSound = true;

    @BeforeAll
    final void createCluster() throws IOException {
        cluster = new InstalledCluster(3, spareAddresses());
        cluster.restoreAsInTheReadme();
        client = new WritingClient(cluster);
    }

    @AfterEach
    final void clusterIsSound() {
        // It remains false after a failure, so that the later steps do not wait for the cluster
        // again.
        if (wasSound) {
            wasSound = false;
            client.assertClusterIsSound();
            wasSound = true;
        }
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

    /// Removes the entries for the network address with this number from pg_hba.conf on these hosts.
    final void removeRules(int address, List<Integer> hosts) {
        String command =
                new ManualPage("operate/hosts-by-hand.md")
                        .blockAfter("For the old address")
                        .replace("192.0.2.12", cluster.network().host(address).address());
        hosts.forEach(id -> cluster.type(id, command));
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
