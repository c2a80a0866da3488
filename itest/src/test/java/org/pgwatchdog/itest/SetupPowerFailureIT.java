package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.itest.systemd.ManualPage;

/// A host loses power as soon as the README's `setup` has reported success.
@RequiresSystemd
class SetupPowerFailureIT {
    private static final String FILES =
            """
            set -- /etc/pgpool2 /etc/pgwatchdog /etc/postgresql /etc/systemd/system /var/lib/pgwatchdog \
                /var/lib/postgresql/*/main/pgwatchdog*
            { find "$@" -printf '%p %u:%g %m %l\\n'; find "$@" -type f -exec md5sum {} +; } | sort
            """;

    @Test
    void allFilesAndTheirBackupsAreOnTheDisk() throws IOException {
        try (var cluster = InstalledCluster.withDisks(1)) {
            cluster.expect(List.of(0), 0);
            cluster.createDatabase(0);
            String address = cluster.sh(0, "getent hosts pg1").replaceFirst("(?s)\\d+\\s.*", "");
            cluster.sh(0, "printf '%1$s201 pg2\\n%1$s202 pg3\\n' >>/etc/hosts".formatted(address));
            // Otherwise the next boot would wait for a quorum.
            cluster.sh(
                    0,
                    "echo manual | tee /etc/postgresql/*/main/start.conf; rm /etc/systemd/system/*.wants/pgpool2.service");
            cluster.machine(0).sync();
            List<String> commands = new ManualPage("../README.md").linesAfter("**A new cluster**");
            cluster.type(0, String.join("\n", commands.subList(0, commands.size() - 1)));
            String written = cluster.sh(0, FILES + "echo text >/root/unsynced");

            cluster.lose(0);
            cluster.powerOn(0);

            assertThat(cluster.sh(0, "cat /root/unsynced || :")).as("an unsynced file").isEmpty();
            assertThat(cluster.sh(0, FILES))
                    .isEqualTo(written)
                    .contains("pgpool.conf.before-pgwatchdog", "pg_hba.conf.before-pgwatchdog");
        }
    }
}
