package org.pgwatchdog.tools.doctor.host;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.daemon.failover.ReplicationWiring;
import org.pgwatchdog.daemon.wiring.UserFiles;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.replication.Prerequisites;

/// The [Prerequisites] of this host's servers. The checks of one run share them, because creating one starts `psql`. Thread-safe.
final class LocalPrerequisites {
    private final WatchdogSettings settings;
    private final Map<Integer, Prerequisites> known = new HashMap<>();

    LocalPrerequisites(WatchdogSettings settings) {
        this.settings = settings;
    }

    synchronized Prerequisites of(int backend, LocalServer server) throws IOException {
        Prerequisites needs = known.get(backend);
        if (needs == null) {
            needs =
                    new Prerequisites(
                            ReplicationWiring.planOf(settings, UserFiles.keyFile()),
                            backend,
                            server);
            known.put(backend, needs);
        }
        return needs;
    }
}
