package org.pgwatchdog.itest;

import static org.pgwatchdog.itest.CatalogCluster.Hosts.ALL;
import static org.pgwatchdog.itest.CatalogCluster.Hosts.OTHER_STANDBY;
import static org.pgwatchdog.itest.CatalogCluster.Hosts.PRIMARY;
import static org.pgwatchdog.itest.CatalogCluster.Hosts.STANDBYS;
import static org.pgwatchdog.itest.CatalogCluster.Hosts.SUCCESSOR;
import static org.pgwatchdog.itest.Outcomes.clientsFail;
import static org.pgwatchdog.itest.Outcomes.noPrimary;
import static org.pgwatchdog.itest.Outcomes.noStandby;
import static org.pgwatchdog.itest.Outcomes.promoted;
import static org.pgwatchdog.itest.Outcomes.standbysFollow;

import java.time.LocalDate;
import java.util.List;
import java.util.stream.Stream;
import org.pgwatchdog.itest.CatalogCluster.Hosts;
import org.pgwatchdog.itest.Change.Step;

/// Ordinary changes by an operator, each with the prediction and the outcome that [FailoverPredictionIT] expects. The scripts use
/// the definitions in `operator/changes.sh`.
final class ChangeCatalog {
    private static final Step FULL_DISK_MAY_PANIC =
            cluster -> cluster.machine(SUCCESSOR).host().expectPanic("No space left on device");

    /// Quicker than the loss of the host, for rows in which the old primary's host cannot help with the failover.
    private static final Step CRASH = on(PRIMARY, "systemctl kill -s KILL $UNIT");

    /// The settings and privileges of a role or database apply only to new sessions.
    private static final Step RECONNECT =
            on(
                    ALL,
                    """
                    sql "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE backend_type = 'client backend' AND datname = 'postgres'"
                    """);

    private static final Step WRITE = cluster -> cluster.client().write();
    private static final Step BOOT_PRIMARY = cluster -> cluster.powerOn(PRIMARY);
    private static final String RESTORE_HBA = "restore $CONF/pg_hba.conf; reload";

    private ChangeCatalog() {}

    static Stream<Change> rows() {
        return Stream.of(
                        sessionSettings(),
                        serverSettings(),
                        commitSettings(),
                        roles(),
                        accessRules(),
                        pools(),
                        disks(),
                        services(),
                        restoredPrimaries(),
                        copiedStandbys(),
                        // Last, because the pinned address remains.
                        powerFailures())
                .flatMap(List::stream);
    }

    private static List<Change> powerFailures() {
        Step searchWasAborted =
                on(STANDBYS, "journalctl -b -u pgwatchdog | grep 'which delays its start'");
        return List.of(
                new Change("power-failure-without-primary")
                        .inCi()
                        .failure(
                                on(ALL, "sync -f /"),
                                cluster -> cluster.powerOff(ALL),
                                cluster -> cluster.pinAddressOf(PRIMARY),
                                cluster -> cluster.powerOn(STANDBYS))
                        .outcome(standbysFollow(), searchWasAborted));
    }

    private static List<Change> sessionSettings() {
        return List.of(
                new Change(
                                "serializable-default",
                                on(ALL, "configure 'default_transaction_isolation = serializable'"))
                        .failure(CRASH)
                        .undo(on(ALL, "unconfigure")),
                new Change(
                                "database-with-timeouts",
                                sql("ALTER DATABASE postgres SET statement_timeout = 1"),
                                sql("ALTER DATABASE postgres SET idle_session_timeout = 500"),
                                RECONNECT)
                        .failure(CRASH)
                        .undo(sql("ALTER DATABASE postgres RESET ALL")),
                new Change(
                                "database-read-only",
                                sql(
                                        "ALTER DATABASE postgres SET default_transaction_read_only = on"),
                                RECONNECT)
                        .failure(CRASH)
                        .undo(sql("ALTER DATABASE postgres RESET ALL")));
    }

    private static List<Change> serverSettings() {
        return List.of(
                new Change(
                                "successor-read-only",
                                on(SUCCESSOR, "configure 'default_transaction_read_only = on'"))
                        .inCi()
                        .warns("default_transaction_read_only")
                        .outcome(promoted(OTHER_STANDBY), standbysFollow())
                        .undo(on(SUCCESSOR, "unconfigure")),
                new Change(
                                "successor-differs",
                                on(SUCCESSOR, "configure \"timezone = 'Asia/Tokyo'\""))
                        .warns("Asia/Tokyo")
                        .failure(CRASH)
                        .outcome(promoted(OTHER_STANDBY), standbysFollow())
                        .undo(on(SUCCESSOR, "unconfigure")),
                new Change(
                                "standbys-read-only",
                                on(STANDBYS, "configure 'default_transaction_read_only = on'"))
                        .notPossible(
                                "default_transaction_read_only",
                                clientsFail("read-only transaction"))
                        .failure(CRASH)
                        .remedy(on(STANDBYS, "unconfigure")),
                new Change("misspelled-parameter", on(STANDBYS, "configure 'work_men = 8MB'"))
                        .notPossible("change.conf", noPrimary())
                        .remedy(on(STANDBYS, "unconfigure")));
    }

    private static List<Change> commitSettings() {
        return List.of(
                new Change(
                                "database-commits-locally",
                                sql("ALTER DATABASE app SET synchronous_commit = local"))
                        .mayLoseCommits("synchronous_commit = local .*database app")
                        .undo(sql("ALTER DATABASE app RESET ALL")),
                new Change(
                                "role-with-remote-write",
                                sql("ALTER ROLE app SET synchronous_commit = remote_write"))
                        .warns("remote_write .*role app")
                        .failure(CRASH)
                        .undo(sql("ALTER ROLE app RESET ALL")),
                new Change("fsync-off", on(STANDBYS, "configure 'fsync = off'"))
                        .warns("fsync = off")
                        .failure(CRASH)
                        .undo(on(STANDBYS, "unconfigure")));
    }

    private static List<Change> roles() {
        String validUntil = "ALTER ROLE pgwatchdog VALID UNTIL '%s'";
        return List.of(
                new Change("role-expired", sql(validUntil.formatted("2020-01-01")))
                        .notPossible(
                                "password authentication failed|expired on", noStandby("password"))
                        .failure(CRASH)
                        .remedy(sql(validUntil.formatted("infinity")), standbysFollow()),
                new Change(
                                "connect-revoked",
                                sql("REVOKE CONNECT ON DATABASE postgres FROM PUBLIC"),
                                RECONNECT)
                        .failure(CRASH)
                        .undo(sql("GRANT CONNECT ON DATABASE postgres TO PUBLIC")),
                new Change(
                                "role-expires-soon",
                                sql(validUntil.formatted(LocalDate.now().plusDays(10))))
                        .warns("pgwatchdog.* expires on")
                        .failure(CRASH)
                        .undo(sql(validUntil.formatted("infinity"))),
                new Change("replication-revoked", sql("ALTER ROLE pgwatchdog NOREPLICATION"))
                        .notPossible("replication role", noStandby("replication role"))
                        .failure(CRASH)
                        .remedy(sql("ALTER ROLE pgwatchdog REPLICATION"), standbysFollow()));
    }

    private static List<Change> accessRules() {
        return List.of(
                // Pgpool-II 4.3 passes on the refusal without its text.
                new Change("hba-rejects-application", reject(STANDBYS, "app app"))
                        .inCi()
                        .notPossible(
                                "pg_hba.conf.* user app",
                                clientsFail("pg_hba.conf rejects|9999 failed:\\s*$"))
                        .failure(CRASH)
                        .remedy(on(STANDBYS, RESTORE_HBA)),
                new Change("hba-rejects-check-role", reject(STANDBYS, "all $(check_role)"))
                        .warns("sr_check_user.*pg_hba.conf")
                        .failure(CRASH)
                        .undo(on(STANDBYS, RESTORE_HBA)),
                new Change("successor-rejects-replication", reject(SUCCESSOR, "replication all"))
                        .warns("pg_hba.conf rejects replication")
                        .failure(CRASH)
                        .outcome(promoted(OTHER_STANDBY), standbysFollow())
                        .undo(on(SUCCESSOR, RESTORE_HBA)));
    }

    private static List<Change> pools() {
        Step trust = CatalogCluster::trustCertificates;
        return List.of(
                new Change(
                                "pool-rejects-application",
                                on(
                                        STANDBYS,
                                        "prepend $POOL/pool_hba.conf 'host app app all reject'; systemctl reload pgpool2"))
                        .notPossible("pool_hba.conf.* user app", clientsFail("authentication"))
                        .remedy(
                                on(
                                        STANDBYS,
                                        "restore $POOL/pool_hba.conf; systemctl reload pgpool2")),
                new Change(
                                "one-certificate-expired",
                                on(OTHER_STANDBY, "sign_certificate -1"),
                                trust)
                        .warns("certificate .* expired on")
                        .undo(on(OTHER_STANDBY, "sign_certificate 365"), trust),
                new Change("certificate-expired", on(STANDBYS, "sign_certificate -1"), trust)
                        .notPossible(
                                "certificate .* expired on",
                                clientsFail("certificate verify failed"))
                        .remedy(on(STANDBYS, "sign_certificate 365"), trust));
    }

    private static List<Change> disks() {
        return List.of(
                new Change(
                                "state-disk-read-only",
                                on(OTHER_STANDBY, "mount --bind -o ro $STATE $STATE"))
                        .notPossible("too few nodes could store", noPrimary())
                        .remedy(on(OTHER_STANDBY, "umount --lazy $STATE")),
                new Change(
                                "state-disk-full",
                                whileStopped(OTHER_STANDBY, "pgwatchdog", "mount_volume $STATE"),
                                on(OTHER_STANDBY, "fill_volume $STATE"))
                        .undo(whileStopped(OTHER_STANDBY, "pgwatchdog", "unmount_volume $STATE")),
                new Change(
                                "data-disk-full",
                                whileStopped(SUCCESSOR, "$UNIT", "mount_volume $DATA"),
                                CatalogCluster::awaitStreaming,
                                FULL_DISK_MAY_PANIC,
                                on(SUCCESSOR, "fill_volume $DATA"))
                        .warns("is on a full disk")
                        .outcome(promoted(OTHER_STANDBY))
                        .undo(
                                on(SUCCESSOR, "rm $DATA/filler; mount -o remount,size=2g $DATA"),
                                CatalogCluster::awaitStreaming,
                                whileStopped(SUCCESSOR, "$UNIT", "unmount_volume $DATA")),
                new Change(
                                "wal-disk-full",
                                whileStopped(SUCCESSOR, "$UNIT", "mount_volume $DATA/pg_wal"),
                                FULL_DISK_MAY_PANIC,
                                on(SUCCESSOR, "fill_volume $DATA/pg_wal"))
                        .warns("disk-full")
                        .failure(CRASH)
                        .outcome(promoted(OTHER_STANDBY))
                        .undo(
                                on(
                                        SUCCESSOR,
                                        "rm $DATA/pg_wal/filler; mount -o remount,size=2g $DATA/pg_wal"),
                                CatalogCluster::awaitStreaming,
                                whileStopped(SUCCESSOR, "$UNIT", "unmount_volume $DATA/pg_wal")));
    }

    private static List<Change> services() {
        return List.of(
                new Change("pools-disabled", on(STANDBYS, "systemctl disable pgpool2"))
                        .warns("not-enabled.*pgpool2")
                        .undo(on(STANDBYS, "systemctl enable pgpool2")),
                new Change("standby-stopped", on(SUCCESSOR, "systemctl stop $UNIT"))
                        .outcome(promoted(OTHER_STANDBY))
                        .undo(on(SUCCESSOR, "systemctl start $UNIT")),
                new Change("node-stopped", on(OTHER_STANDBY, "systemctl stop pgwatchdog"))
                        .notPossible("no quorum", noPrimary())
                        .remedy(on(OTHER_STANDBY, "systemctl start pgwatchdog")),
                new Change("pools-stopped", on(STANDBYS, "systemctl stop pgpool2"))
                        .notPossible("leader.*Pgpool-II", noPrimary())
                        .remedy(on(STANDBYS, "systemctl start pgpool2")));
    }

    private static List<Change> restoredPrimaries() {
        Step setBack = on(PRIMARY, "replace_data /var/tmp/backup /var/tmp/current");
        return List.of(
                new Change(
                                "lone-primary-restored",
                                on(PRIMARY, "take_backup"),
                                WRITE,
                                on(STANDBYS, "systemctl stop $UNIT"),
                                WRITE,
                                // A restore is detected only when the WAL bound in the record has
                                // passed the backup.
                                on(PRIMARY, "cat $STATE/*.record >/tmp/record"),
                                WRITE,
                                await(PRIMARY, "! cmp $STATE/*.record /tmp/record"))
                        .notPossible("standby", noPrimary())
                        .failure(setBack, on(STANDBYS, "systemctl start $UNIT"))
                        .remedy(
                                on(
                                        PRIMARY,
                                        "replace_data /var/tmp/current /var/tmp/backup; rm -r /var/tmp/backup")));
    }

    private static List<Change> copiedStandbys() {
        return List.of(
                new Change(
                                "standby-cloned",
                                on(SUCCESSOR, "start_clone"),
                                on(STANDBYS, "systemctl stop $UNIT"),
                                await(
                                        SUCCESSOR,
                                        "export PGPORT=5433; holds \"status = 'streaming' FROM pg_stat_wal_receiver\""),
                                on(SUCCESSOR, "systemctl start $UNIT"))
                        .notPossible("synchronous", noPrimary())
                        .remedy(
                                on(SUCCESSOR, "systemctl stop clone; rm -r /var/tmp/backup"),
                                on(OTHER_STANDBY, "systemctl start $UNIT"),
                                BOOT_PRIMARY),
                new Change(
                        "standby-restored",
                        on(SUCCESSOR, "take_backup"),
                        WRITE,
                        whileStopped(SUCCESSOR, "$UNIT", "rm -r $DATA; mv /var/tmp/backup $DATA")));
    }

    private static Step on(Hosts hosts, String script) {
        return cluster -> cluster.sh(hosts, script);
    }

    private static Step await(Hosts hosts, String script) {
        return cluster -> cluster.await(hosts, script);
    }

    private static Step sql(String statement) {
        return cluster -> cluster.sql(statement);
    }

    private static Step whileStopped(Hosts hosts, String unit, String script) {
        return on(hosts, "systemctl stop %1$s; %2$s; systemctl start %1$s".formatted(unit, script));
    }

    private static Step reject(Hosts hosts, String databaseAndUser) {
        return on(
                hosts,
                "prepend $CONF/pg_hba.conf \"host " + databaseAndUser + " all reject\"; reload");
    }
}
