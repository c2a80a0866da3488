package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.itest.systemd.DebianRelease;

/// The same duties beside Pgpool-II 4.6, whose PCP can empty the query cache and rotate the log.
@Tag("night")
class NewPoolDutiesIT extends PoolDutiesIT {
    private static final String COUNT_LOGS = "ls /var/log/postgresql/pool | wc -l";

    @Override
    void install() throws IOException {
        cluster = InstalledCluster.of(DebianRelease.TRIXIE, 3);
        cluster.backends().forEach(cluster::createDatabase);
        cluster.followReadme(cluster.backends());
        cluster.awaitCluster(0);
    }

    @Override
    String emptying() {
        return "the query cache of Pgpool-II has been emptied";
    }

    @Test
    @Order(5)
    void aRotationForTheClusterBeginsANewLogOnEveryHost() {
        for (int host : cluster.backends()) {
            cluster.sh(
                    host,
                    """
                    install -d -o postgres /var/log/postgresql/pool
                    printf '%s\\n' 'logging_collector = on' "log_directory = '/var/log/postgresql/pool'" >>/etc/pgpool2/pgpool.conf
                    systemctl restart pgpool2
                    """);
            cluster.awaitOutput(host, COUNT_LOGS, "1\n");
            cluster.awaitCluster(0);
        }

        assertThat(pcp(0, "pcp_log_rotate --scope=cluster")).contains("Command Successful");

        for (int host : cluster.backends()) {
            cluster.awaitOutput(host, COUNT_LOGS, "2\n");
            cluster.sh(host, "sed -i '/^logging_collector = on/d' /etc/pgpool2/pgpool.conf");
        }
    }
}
