package org.pgwatchdog.itest;

import java.util.List;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Command;

/// Fifty writing transactions a second at the virtual IP, as the user of a [WritingClient].
final class BackgroundLoad implements AutoCloseable {
    private final Thread thread;
    private volatile boolean closed;

    BackgroundLoad(InstalledCluster hosts) {
        hosts.sql(hosts.primary(), "CREATE TABLE filler (pad text); GRANT ALL ON filler TO app");
        String script =
                "echo 'INSERT INTO filler VALUES (random())' | timeout 15 /usr/lib/postgresql/15/bin/pgbench -n -c 2 -R 50 -T 5 -f - 'host=%s port=9999 user=app password=secret dbname=postgres' || sleep 1"
                        .formatted(hosts.network().vip());
        thread =
                Thread.ofPlatform()
                        .daemon()
                        .start(() -> {
                            while (!closed) {
                                var _ =
                                        Command.run(
                                                InstalledCluster.STEP,
                                                hosts.network()
                                                        .client()
                                                        .inHere(List.of("sh", "-c", script)));
                            }
                        });
    }

    @Override
    public void close() {
        closed = true;
        Await.untilTrue("the end of the load", InstalledCluster.STEP, () -> !thread.isAlive());
    }
}
