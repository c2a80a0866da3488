package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.itest.net.Safety;

/// With asynchronous replication, no cluster record shows that a standby was promoted by mistake.
@RunsDatabases
@Tag("night")
class MistakenPromotionIT extends ProcedureScenario {
    private static final String TIMELINE =
            "runuser -u postgres -- psql -XAtc 'SELECT pg_is_in_recovery(), max(name) FROM pg_ls_waldir()"
                    + " WHERE name LIKE $$%.history$$' 2>/dev/null || true";

    @Test
    @Order(1)
    void theServerIsRestartedAsAStandbyAndDoesNotWinTheNextFailover() {
        setSynchronous("off");
        int old = cluster.primary();
        int mistaken = (old + 1) % 3;
        int other = (old + 2) % 3;
        String before = cluster.sh(mistaken, TIMELINE).strip();

        cluster.sql(mistaken, "SELECT pg_promote(false)");
        cluster.awaitOutput(mistaken, TIMELINE, "(?!\\Q" + before + "\\E\\s*$)t\\|.+history\\s*");
        client.awaitWrite();
        // A clean shutdown sends all WAL to the other standby, so no commit may be lost.
        cluster.sh(old, "systemctl stop postgresql@15-main");
        cluster.awaitSuccessorOf(old);

        assertThat(cluster.primary()).as(Safety.ROWS).isEqualTo(other);
        client.awaitWrite();
        cluster.sh(other, "pgwatchdog database follow " + old);
        cluster.type(other, "pgwatchdog database copy " + mistaken);
        setSynchronous("on");
    }

    private void setSynchronous(String value) {
        cluster.awaitCluster(cluster.primary());
        cluster.sh(0, "pgwatchdog config set replication_synchronous " + value);
        cluster.type(0, "pgwatchdog config restart");
        cluster.awaitCluster(cluster.primary());
    }
}
