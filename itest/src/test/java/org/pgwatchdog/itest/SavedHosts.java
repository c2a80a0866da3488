package org.pgwatchdog.itest;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.pgwatchdog.itest.cluster.BuiltPackages;
import org.pgwatchdog.itest.systemd.ManualPage;

/// The hosts of the README's cluster, as they are before its last command starts the services. The first cluster of a run saves
/// them, and later clusters restore them instead of installing the package and running `setup` again.
final class SavedHosts {
    private static final String SCRIPT =
            "sh /checkout/itest/src/test/resources/systemd/saved-host.sh %s "
                    + BuiltPackages.ON_HOSTS
                    + "/saved-hosts %d";

    private static final AtomicBoolean CLAIMED = new AtomicBoolean();
    private static volatile boolean saved;

    private SavedHosts() {}

    /// Types all commands of the README on newly booted hosts.
    static void install(InstalledCluster cluster) {
        boolean saves = CLAIMED.compareAndSet(false, true);
        List<String> commands = commands();
        for (int id : cluster.backends()) {
            cluster.createDatabase(id);
            cluster.type(id, String.join("\n", commands.subList(0, commands.size() - 1)));
            if (saves) {
                cluster.sh(id, SCRIPT.formatted("save", id));
            }
            cluster.type(id, commands.getLast());
        }
        if (saves) {
            saved = true;
        }
    }

    /// Has the same result, except that the hosts cannot be rebooted and the package cannot be removed.
    static void restoreOrInstall(InstalledCluster cluster) {
        if (!saved) {
            install(cluster);
            return;
        }
        cluster.backends().forEach(id -> cluster.sh(id, SCRIPT.formatted("restore", id)));
        cluster.backends().forEach(id -> cluster.type(id, commands().getLast()));
    }

    private static List<String> commands() {
        return new ManualPage("../README.md").linesAfter("**A new cluster**");
    }
}
