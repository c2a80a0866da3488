package org.pgwatchdog.database;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.command.Account;
import org.pgwatchdog.command.files.FileMetadata;
import org.pgwatchdog.database.fence.Permit;
import org.pgwatchdog.database.fence.PermitFile;
import org.pgwatchdog.database.fence.ServerList;
import org.pgwatchdog.database.files.Disk;
import org.pgwatchdog.database.files.HostFiles;
import org.pgwatchdog.database.files.StartOverrides;
import org.pgwatchdog.database.files.StopNote;
import org.pgwatchdog.database.process.Postmaster;
import org.pgwatchdog.database.process.PreallocatedCalls;
import org.pgwatchdog.database.process.ProcessStat;
import org.pgwatchdog.database.timeline.TimelineFiles;
import org.pgwatchdog.session.testing.PostgresServer;

/// What `primary-fence.sh` does without a pgwatchdog.
@Tag("slow")
class PrimaryFenceScriptTest {
    private static final long SECOND = 1_000_000_000L;

    @TempDir Path state;
    @TempDir Path data;

    private final PreallocatedCalls clock = new PreallocatedCalls(0);
    private ServerList list;

    @BeforeEach
    void makeDataDirectory() throws IOException {
        Files.writeString(data.resolve("PG_VERSION"), "15\n");
        list = ServerList.open(state);
        if (Account.isProcessRoot()) {
            Files.setAttribute(data, "unix:uid", Account.named("nobody").orElseThrow().uid());
            Files.setAttribute(state, "unix:mode", 0755);
        }
    }

    /// The owner of the directory above can make the path a link to a directory such as `/tmp`.
    @Test
    void rootDoesNothingInADirectoryOfRoot() throws Exception {
        assumeTrue(Account.isProcessRoot(), "the script must run as root");
        list.add(new DataDirectory(data), ServerList.Last.REPLACED);
        Files.setAttribute(data, "unix:uid", 0);

        beforeStart();

        assertThat(new DataDirectory(data).isMarkedStandby()).isFalse();
    }

    @Test
    void anUnverifiedRestoreDoesNotStart() throws Exception {
        Files.writeString(state.resolve("backend-1.restoring"), data.toRealPath() + "\n");

        beforeStart(1);
    }

    @Test
    void aFormerPrimaryWithoutAPermitStartsAsAStandby() throws Exception {
        list.add(new DataDirectory(data), ServerList.Last.PRIMARY);
        permit(0);

        beforeStart();

        assertThat(new DataDirectory(data).isHeldBack()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {0700, 0750})
    void newFilesFollowTheGroupAccessAndALinkIsKept(int mode) throws Exception {
        Files.setAttribute(data, "unix:mode", mode);
        Path real = Files.writeString(data.resolve("real.conf"), "recovery_target_name = 'x'");
        Files.setAttribute(real, "unix:mode", 0660);
        Files.createSymbolicLink(data.resolve(HostFiles.AUTO), real);
        StandbyStart.setManaged(state, true);
        list.add(new DataDirectory(data), ServerList.Last.REPLACED);

        beforeStart();

        assertThat(real).hasContent("recovery_target_name = 'x'\nrecovery_target_name = ''\n");
        assertThat(FileMetadata.like(real).mode()).isEqualTo(0660);
        for (String name : List.of("standby.signal", StartOverrides.LIST)) {
            assertThat(FileMetadata.like(data.resolve(name)).mode()).isEqualTo(mode & 0666);
        }
    }

    @Test
    void anOverrideThatWasOnlyListedBeforeACrashIsAddedOnce() throws Exception {
        Path auto = Files.writeString(data.resolve(HostFiles.AUTO), "recovery_target_name = 'x'\n");
        Path listed =
                Files.writeString(data.resolve(StartOverrides.LIST), "recovery_target_name = ''\n");
        StandbyStart.setManaged(state, true);
        new DataDirectory(data).markStandby();

        beforeStart();
        beforeStart();

        assertThat(auto).hasContent("recovery_target_name = 'x'\nrecovery_target_name = ''\n");
        assertThat(listed).hasContent("recovery_target_name = ''\n");
    }

    @Test
    void aPlannedRestartNeedsThePermit() throws Exception {
        var marker = new MaintenanceMarker(state);
        list.add(new DataDirectory(data), ServerList.Last.PRIMARY);
        marker.beginRestart("backend-0");
        assertThat(marker.exists()).as("maintenance mode").isFalse();

        permit(clock.sinceBoot() + 60 * SECOND);
        beforeStart();
        assertThat(new DataDirectory(data).isMarkedStandby()).isFalse();

        permit(0);
        beforeStart();
        assertThat(new DataDirectory(data).isHeldBack()).isTrue();
    }

    @Test
    void afterABootInMaintenanceModeAPrimaryStartsOnlyIfTheModeIsConfirmed() throws Exception {
        var marker = new MaintenanceMarker(state);
        var server = new LocalServer(0, data, state);
        Files.setOwner(state, Files.getOwner(data));
        StandbyStart.setManaged(state, true);
        Files.writeString(state.resolve("maintenance"), "an-earlier-boot\n");
        beforeStart(1);
        marker.set(true);
        String otherContainer = Files.readString(state.resolve("maintenance")).strip() + "1";
        Files.writeString(state.resolve("maintenance"), otherContainer);
        beforeStart(1);

        marker.set(true);
        beforeStart();
        assertThat(server.data().isMarkedStandby()).isFalse();

        marker.holdBackDeferred(List.of(server));
        assertThat(server.data().isHeldBack()).isTrue();
        assertThat(server.awaitsRestart()).isTrue();
    }

    /// The permit is of the host: meanwhile another server may have been promoted.
    @Test
    void aPermitThatCameAfterTheLastOneHadEndedDoesNotCount() throws Exception {
        list.add(new DataDirectory(data), ServerList.Last.PRIMARY);
        list.lapse();
        permit(clock.sinceBoot() + 60 * SECOND);

        beforeStart();

        assertThat(new DataDirectory(data).isHeldBack()).isTrue();
    }

    @Test
    void aPrimaryWithAPermitStartsAsOneAgain() throws Exception {
        list.add(new DataDirectory(data), ServerList.Last.PRIMARY);
        permit(clock.sinceBoot() + 60 * SECOND);

        beforeStart();

        assertThat(new DataDirectory(data).isMarkedStandby()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"fast", "immediate"})
    void anOlderCopyOfThePrimaryStartsAsAStandbyDespiteAPermitOrMaintenanceMode(String shutdown)
            throws Exception {
        try (SocketServers servers = new SocketServers()) {
            String stop = "pg_ctl -D d0 -w -m " + shutdown + " stop";
            servers.sh(stop + "; cp -a d0 d1; cp -a d0 d2; cp -a d0 d3");
            servers.start(0);
            String lsn =
                    servers.sql(
                            0,
                            "CREATE TABLE t AS SELECT generate_series(1, 1000); SELECT pg_current_wal_flush_lsn() - '0/0'");
            servers.sh(stop);
            StandbyStart.setManaged(state, true);
            Files.writeString(
                    state.resolve("pgwatchdog-9000.record"),
                    "pgwatchdog record 2\np=1-1.a=1-1.v=1.primary=0.tli=1.standbys=1.replaced=.detached=.count=1.forked=.wal=%s,1,%s,0\n"
                            .formatted(servers.data(0).control().systemId(), lsn));
            permit(Permit.ALWAYS);

            assertThat(isHeldBackAtStart(servers.data(0))).isFalse();
            assertThat(isHeldBackAtStart(servers.data(1))).isTrue();
            data = servers.data(3).path();
            beforeStart();
            assertThat(servers.data(3).isHeldBack()).as("a copy that replaced a standby").isTrue();
            new MaintenanceMarker(state).set(true);
            assertThat(isHeldBackAtStart(servers.data(0))).isFalse();
            assertThat(isHeldBackAtStart(servers.data(2))).isTrue();
        }
    }

    @Test
    void aStandbyThatWasPromotedUnobservedIsHeldBackInAManagedCluster() throws Exception {
        try (SocketServers servers = new SocketServers()) {
            servers.sh("pg_ctl -D d0 -w stop; touch d0/standby.signal");
            servers.start(0);
            servers.sh("pg_ctl -D d0 -w stop; cp -a d0 d1; rm d1/standby.signal");
            servers.start(0);
            servers.sh("pg_ctl -D d0 -w promote; pg_ctl -D d0 -w -m immediate stop");
            list.add(servers.data(0), ServerList.Last.STANDBY);
            list.add(servers.data(1), ServerList.Last.STANDBY);
            permit(clock.sinceBoot() + 60 * SECOND);

            data = servers.data(0).path();
            beforeStart();
            assertThat(servers.data(0).isMarkedStandby())
                    .as("without manage_replication")
                    .isFalse();

            StandbyStart.setManaged(state, true);
            permit(Permit.ALWAYS);
            beforeStart();
            assertThat(servers.data(0).isMarkedStandby()).as("after systemctl stop").isFalse();

            permit(clock.sinceBoot() + 60 * SECOND);
            beforeStart();
            assertThat(servers.data(0).isHeldBack()).isTrue();

            data = servers.data(1).path();
            beforeStart();
            assertThat(servers.data(1).isMarkedStandby())
                    .as("after an operator has removed standby.signal")
                    .isFalse();
        }
    }

    private boolean isHeldBackAtStart(DataDirectory primary) throws Exception {
        data = primary.path();
        list.add(primary, ServerList.Last.PRIMARY);
        beforeStart();
        return primary.isHeldBack();
    }

    @Test
    void aPermitFromBeforeTheBootDoesNotCount() throws Exception {
        list.add(new DataDirectory(data), ServerList.Last.PRIMARY);
        permit(Permit.ALWAYS);
        Path file = state.resolve(PermitFile.NAME);
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length - 1] ^= 1;
        Files.write(file, bytes);

        beforeStart();

        assertThat(new DataDirectory(data).isHeldBack()).isTrue();
    }

    @Test
    void aReplacedPrimaryStartsAsAStandbyWhateverThePermit() throws Exception {
        list.add(new DataDirectory(data), ServerList.Last.REPLACED);
        permit(Permit.ALWAYS);

        beforeStart();

        assertThat(new DataDirectory(data).isMarkedStandby()).isTrue();
        assertThat(new DataDirectory(data).isHeldBack()).isFalse();
    }

    @Test
    void withManagedReplicationAFormerPrimaryIsIsolatedUntilItIsReleased() throws Exception {
        String settings = "restore_command = 'cp %f %p'\nrecovery_target_time = '2026-01-01'";
        Files.writeString(data.resolve("postgresql.auto.conf"), settings);
        ByteBuffer inProduction =
                ByteBuffer.allocate(64).order(ByteOrder.nativeOrder()).putInt(16, 6);
        Files.write(
                Files.createDirectory(data.resolve("global")).resolve("pg_control"),
                inProduction.array());
        list.add(new DataDirectory(data), ServerList.Last.REPLACED);
        StartOverrides overrides = new StartOverrides(new DataDirectory(data));
        beforeStart();
        assertThat(overrides.exist()).as("without manage_replication").isFalse();
        StandbyStart.setManaged(state, true);

        beforeStart();
        beforeStart();

        assertThat(overrides.isolates()).isTrue();
        assertThat(data.resolve("postgresql.auto.conf"))
                .hasContent(
                        settings
                                + "\nprimary_conninfo = ''\nrestore_command = ''\nrecovery_target_time = ''\n");
        overrides.removeAll();
        assertThat(data.resolve("postgresql.auto.conf")).hasContent(settings);
    }

    /// Recycled files follow the last written segment, and an earlier timeline has a full one.
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 5})
    void aStandbyWhoseWalEndsWithAFullSegmentStartsWithoutItsSlot(int written) throws Exception {
        StandbyStart.setManaged(state, true);
        Path auto =
                Files.writeString(
                        data.resolve("postgresql.auto.conf"),
                        "primary_slot_name = 'pgwatchdog_1'\n");
        new DataDirectory(data).markStandby();
        Files.createDirectory(data.resolve("pg_wal"));
        writeSegment(1, 0, 128);
        for (int number = 1; number <= 6; number++) {
            writeSegment(2, number, number < written ? 128 : number == written ? 127 : 0);
        }
        beforeStart();
        assertThat(auto).hasContent("primary_slot_name = 'pgwatchdog_1'");

        writeSegment(2, written, 128);
        StopNote note = new StopNote(state, 1);
        note.write(new DataDirectory(data));
        beforeStart();
        assertThat(auto)
                .as("a restart by pgwatchdog")
                .hasContent("primary_slot_name = 'pgwatchdog_1'");
        note.remove();
        beforeStart();
        beforeStart();

        assertThat(auto)
                .hasContent(
                        "primary_slot_name = 'pgwatchdog_1'\nprimary_slot_name = 'pgwatchdog_awaits_comparison'\nrestore_command = ''");
    }

    @Test
    void soDoesOneWhoseWalEndsWithinARecordFromAnEarlierSegment() throws Exception {
        StandbyStart.setManaged(state, true);
        Files.writeString(data.resolve("PG_VERSION"), "13\n");
        new DataDirectory(data).markStandby();
        Files.createDirectory(data.resolve("pg_wal"));
        writeSegment(1, 0, 128);
        writeSegment(1, 1, 13);
        beforeStart();
        assertThat(data.resolve("postgresql.auto.conf")).doesNotExist();

        writeSegment(1, 1, 12);
        beforeStart();

        assertThat(data.resolve("postgresql.auto.conf"))
                .content()
                .contains(TimelineFiles.MISSING_SLOT);
        assertThat(data.resolve(StartOverrides.LIST)).hasContent(StartOverrides.GUARD_REFUSES);
    }

    /// Writes the page headers of a segment of 1 MB, which begins with the last 98,300 bytes of a record. With the headers, they need 13 pages.
    /// The pages after the written ones have the addresses of an earlier segment.
    private void writeSegment(int timeline, int number, int writtenPages) throws IOException {
        ByteBuffer segment = ByteBuffer.allocate(1 << 20).order(ByteOrder.nativeOrder());
        segment.putInt(16, 98_300).putInt(32, segment.capacity()).putInt(36, 8192);
        for (int page = 0; page < 128; page++) {
            long start =
                    (page < writtenPages ? 1L << 32 : 0) + (0xF0L + number) * segment.capacity();
            segment.putLong(page * 8192 + 8, start + page * 8192L);
        }
        Files.write(
                data.resolve("pg_wal/%08X%08X%08X".formatted(timeline, 1, 0xF0 + number)),
                segment.array());
    }

    @Test
    void aServerThatPgwatchdogWasRestartingStartsAsAStandby() throws Exception {
        new StopNote(state, 1).write(new DataDirectory(data));

        beforeStart();

        assertThat(new DataDirectory(data).isMarkedStandby()).isTrue();
    }

    @Test
    void aServerThatWasNoPrimaryUnderTheFenceIsLeftAlone() throws Exception {
        permit(0);

        beforeStart();

        assertThat(new DataDirectory(data).isMarkedStandby()).isFalse();
    }

    @Test
    void theGuardSuspendsAtTheEndOfThePermitAndEndsWhatIsToStop() throws Exception {
        try (PostgresServer server = PostgresServer.startHere()) {
            long owner = clock.sinceBoot();
            PermitFile.open(state, owner + SECOND, owner);
            GuardProcess guard =
                    GuardProcess.start(
                            GuardProcess.arguments(
                                    state,
                                    owner,
                                    List.of(new DataDirectory(server.dataDirectory()))));
            guard.release();

            assertThat(server.number("SELECT 1")).isEqualTo(1);
            Postmaster postmaster =
                    new DataDirectory(server.dataDirectory()).postmaster().orElseThrow();
            await().pollInterval(10, MILLISECONDS)
                    .atMost(5, SECONDS)
                    .until(() -> stands(postmaster));
            assertThat(clock.sinceBoot()).isLessThan(owner + 2 * SECOND);

            server.stop("fast");
            await().atMost(5, SECONDS).until(() -> !guard.isAlive());
            assertThat(new DataDirectory(server.dataDirectory()).isHeldBack()).isTrue();
        }
    }

    @Test
    void theGuardEndsWhenTheNextFenceHasTakenOver() throws Exception {
        long owner = clock.sinceBoot();
        PermitFile.open(state, owner + 10 * SECOND, owner);
        GuardProcess guard =
                GuardProcess.start(
                        GuardProcess.arguments(state, owner, List.of(new DataDirectory(data))));
        assertThat(guard.isAlive()).isTrue();
        guard.release();
        PermitFile.open(state, owner + 10 * SECOND, owner + 1);

        await().atMost(5, SECONDS).until(() -> !guard.isAlive());
    }

    private static boolean stands(Postmaster postmaster) throws IOException {
        byte[] stat = Files.readAllBytes(Path.of("/proc/" + postmaster.pid() + "/stat"));
        return ProcessStat.state(stat, stat.length) == 'T';
    }

    private void permit(long end) throws IOException {
        PermitFile.open(state, end, 1);
    }

    private void beforeStart() throws Exception {
        beforeStart(0);
    }

    private void beforeStart(int exitCode) throws Exception {
        Path script = state.resolve(GuardProcess.SCRIPT);
        try (var text = GuardProcess.class.getResourceAsStream(GuardProcess.SCRIPT)) {
            Files.copy(text, script, StandardCopyOption.REPLACE_EXISTING);
        }
        // The script continues as the owner of the data directory, who owns these files on a host.
        for (Path directory : List.of(state, data)) {
            for (Path file : Disk.list(directory)) {
                Files.setOwner(file, Files.getOwner(data));
            }
        }
        List<String> words = new ArrayList<>(List.of("/bin/sh", script.toString(), "start"));
        words.addAll(List.of(state.toString(), data.toString()));
        Process process = new ProcessBuilder(words).redirectErrorStream(true).start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(said).isEqualTo(exitCode);
    }
}
