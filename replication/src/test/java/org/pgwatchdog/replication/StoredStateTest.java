package org.pgwatchdog.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.replication.ConfigurationChange.Kind;
import org.pgwatchdog.replication.configuration.ServerResult;

/// Values that conflict with what is in the data directory. PostgreSQL itself confirms each refusal by failing to start.
@Tag("slow")
final class StoredStateTest {
    @Test
    void valuesThatConflictWithTheDataDirectoryAreRefused() throws Exception {
        try (Trio trio =
                new Trio(
                        "wal_level = logical",
                        "max_prepared_transactions = 5",
                        "log_directory = 'no/such'")) {
            assertThat(validate(trio, "wal_level", "replica").isAccepted()).isTrue();
            trio.sql(0, "SELECT pg_create_logical_replication_slot('cdc', 'pgoutput')");
            assertRefused(trio, "wal_level", "replica", "slot \"cdc\"");

            trio.sql(
                    0,
                    "SELECT pg_create_physical_replication_slot('s' || n) FROM generate_series(1, 5) n");
            assertRefused(
                    trio, "max_replication_slots", "5", "6 for the existing replication slots");
            assertThat(validate(trio, "max_replication_slots", "6").isAccepted()).isTrue();

            trio.sql(
                    0,
                    "SELECT pg_replication_origin_create('o' || n) FROM generate_series(1, 7) n; SELECT pg_replication_origin_advance(roname, '0/1') FROM pg_replication_origin; CHECKPOINT");
            String limit =
                    trio.server(0).data().version() < 18
                            ? "max_replication_slots"
                            : "max_active_replication_origins";
            assertRefused(trio, limit, "6", "7 for the existing replication origins");

            trio.sql(0, "BEGIN; INSERT INTO written VALUES (1); PREPARE TRANSACTION 'open'");
            assertRefused(trio, "max_prepared_transactions", "0", "prepared transactions");
            assertRefused(trio, "logging_collector", "on", "log_directory");

            trio.sql(0, "ALTER SYSTEM SET wal_level = replica");
            trio.startNode(0);
            trio.until(
                    "the refusal of a restart",
                    () ->
                            trio.leader()
                                    .carryOut(Order.of(Order.Kind.SETTINGS, 0))
                                    .failure()
                                    .cause()
                                    .contains("slot \"cdc\""));
        }
    }

    private static void assertRefused(Trio trio, String name, String value, String reason)
            throws Exception {
        ServerResult result = validate(trio, name, value);
        assertThat(result.isAccepted()).as(name).isFalse();
        assertThat(result.outcome().details().getFirst()).contains(reason);

        trio.stop(0, "fast");
        assertThat(
                        trio.sh(
                                "pg_ctl -D d0 -w -l log0 -o '-c %s=%s' start >/dev/null 2>&1 || echo failed"
                                        .formatted(name, value)))
                .as(name)
                .isEqualTo("failed");
        trio.start(0);
    }

    private static ServerResult validate(Trio trio, String name, String value) {
        return new ServerConfigurator(0, trio.server(0), new ClusterLogins(trio.plan(), List.of()))
                .change(ConfigurationChange.of(Kind.SET, name, value), false);
    }
}
