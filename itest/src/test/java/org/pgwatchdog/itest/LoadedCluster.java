package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.function.Consumer;
import org.pgwatchdog.itest.net.Safety;
import org.pgwatchdog.itest.workload.MixedClients;
import org.pgwatchdog.itest.workload.MixedWorkload;

/// The README's cluster under the [MixedWorkload], on disks that lose unsynced data. It also has the table of a [SteadyWriter].
final class LoadedCluster implements AutoCloseable {
    private final InstalledCluster hosts = InstalledCluster.withDisks(3);
    private final MixedWorkload workload = new MixedWorkload(hosts.network(), "postgres");

    /// Boots the hosts.
    LoadedCluster() throws IOException {}

    InstalledCluster hosts() {
        return hosts;
    }

    void create() {
        for (int id : hosts.backends()) {
            hosts.createDatabase(id);
            workload.configureDebianServer(hosts.machine(id));
            hosts.sh(id, "systemctl restart postgresql@15-main");
        }
        hosts.followReadme(hosts.backends());
        hosts.awaitCluster(0);
        hosts.machines().forEach(workload::admitToDebianServer);
        hosts.sql(0, RowWriter.SCHEMA);
        workload.install(hosts.machine(0));
    }

    /// Runs the workload during a fault, and then checks its data on all servers.
    ///
    /// @param fault calls its argument, which waits for the right moment, then causes the fault, and returns when the cluster has recovered
    void playRound(Consumer<Runnable> fault) {
        int old = hosts.primary();
        MixedClients clients = workload.start();
        try (clients) {
            fault.accept(
                    () -> System.out.println("itest: fault " + clients.awaitMomentForFault(old)));
        }
        assertThat(workload.finish(clients, hosts.machine(hosts.primary()), hosts.machines()))
                .as(() -> Safety.ROWS + " in a prepared transaction" + hosts.logs())
                .isEmpty();
        hosts.assertEqualCopies(MixedWorkload.SCHEMA);
    }

    @Override
    public void close() {
        try (workload) {
            hosts.close();
        }
    }
}
