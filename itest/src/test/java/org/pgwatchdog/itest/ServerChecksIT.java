package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.itest.net.Layout;
import org.pgwatchdog.itest.net.Safety;
import org.pgwatchdog.itest.net.TestHosts;
import org.pgwatchdog.itest.systemd.SystemdHost;
import org.pgwatchdog.itest.workload.Copies;

/// The checks on which other tests rely notice a PANIC of a real server, a damaged index, and a standby with other rows.
@RequiresSystemd
class ServerChecksIT {
    private static final String DATA = "/var/lib/postgresql/15/main";

    /// A checkpoint must update pg_control, and the server cannot recover without that file.
    private static final String PANIC =
            "chmod 0 %s/global/pg_control; ! runuser -u postgres -- psql -Xc CHECKPOINT"
                    .formatted(DATA);

    @Test
    void onlyAnUnexpectedPanicFailsTheTest() throws IOException {
        try (TestHosts hosts = TestHosts.create(Layout.SWITCH, 2, 0)) {
            hosts.host(0).expectPanic("No space left on device");
            hosts.host(1).expectPanic("pg_control");
            for (int id = 0; id < 2; id++) {
                try (SystemdHost machine = startServer(hosts, id)) {
                    machine.run("sh", "-c", PANIC).orThrow();
                }
            }

            String failure = catchThrowableOfType(AssertionError.class, hosts::close).getMessage();

            for (String line : failure.lines().toList()) {
                assertThat(line)
                        .startsWith(Safety.NO_PANIC)
                        .contains(hosts.host(0).name(), "pg_control");
                Path log = Path.of(line.substring(line.lastIndexOf("; see ") + "; see ".length()));
                assertThat(log).content().contains("PANIC");
                Files.delete(log);
            }
        }
    }

    /// The catalog is made to say that an index covers another column.
    @Test
    void rowThatIsMissingFromAnIndexIsADefect() {
        try (TestHosts hosts = TestHosts.create(Layout.SWITCH, 1, 0);
                SystemdHost machine = startServer(hosts, 0)) {
            sql(machine, "CREATE TABLE t AS SELECT 1 a, 2 b; CREATE INDEX i ON t (a)");
            assertThat(Copies.defects(machine, List.of(), "postgres", "public")).isEmpty();

            sql(machine, "UPDATE pg_index SET indkey = '2' WHERE indexrelid = 'i'::regclass");

            assertThat(Copies.defects(machine, List.of(), "postgres", "public"))
                    .singleElement()
                    .asString()
                    .contains("lacks matching index tuple");
        }
    }

    @Test
    void standbyWithAnotherValueIsADefect() {
        String admit =
                """
                cd /etc/postgresql/15/main; echo 'host replication all all trust' >>pg_hba.conf
                echo "listen_addresses = '*'" >>postgresql.conf; systemctl restart postgresql@15-main
                """;
        String copyAndChange =
                """
                cd /; systemctl stop postgresql@15-main; rm -r "$0"
                runuser -u postgres -- pg_basebackup -h "$1" -D "$0" -R -c fast --no-sync
                sed -i s/original/modified/ "$0/$2"; systemctl start postgresql@15-main
                """;
        try (TestHosts hosts = TestHosts.create(Layout.SWITCH, 2, 0);
                SystemdHost primary = startServer(hosts, 0);
                SystemdHost standby = startServer(hosts, 1)) {
            primary.run("sh", "-ec", admit).orThrow();
            sql(primary, "CREATE TABLE t AS SELECT 'original'");
            String file = sql(primary, "SELECT pg_relation_filepath('t')");
            standby.run("sh", "-ec", copyAndChange, DATA, hosts.host(0).address(), file).orThrow();

            assertThat(Copies.defects(primary, List.of(standby), "postgres", "public"))
                    .singleElement()
                    .asString()
                    .startsWith(standby + ": it has\nt|")
                    .doesNotContain("pg_amcheck");
        }
    }

    private static SystemdHost startServer(TestHosts hosts, int id) {
        SystemdHost machine = SystemdHost.boot(hosts.host(id));
        machine.run("sh", "/checkout/itest/src/test/resources/systemd/empty-database.sh", "15")
                .orThrow();
        return machine;
    }

    private static String sql(SystemdHost machine, String statements) {
        return machine.runAs("postgres", "psql", "-XAtc", statements).orThrow().output().strip();
    }
}
