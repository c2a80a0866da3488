package org.pgwatchdog.tools.doctor.host;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pgwatchdog.bridge.engine.BackendRole;
import org.pgwatchdog.bridge.health.BackendSighting;
import org.pgwatchdog.bridge.health.WalReceiver;
import org.pgwatchdog.tools.client.Status;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.tools.doctor.check.Result;

class BackendStatusCheckTest {
    private static final long WRITTEN = 200;
    private static final WalReceiver STREAMING = new WalReceiver("streaming", "");

    private boolean managed;

    @ParameterizedTest
    @CsvSource({
        "primary, down, STANDBY, 200",
        "primary, down, STANDBY, 100",
        "primary, up, STANDBY, 100",
        "primary, down, PRIMARY, 100",
        "standby, down, PRIMARY, 100"
    })
    void managedClusterGetsNoAdviceToBypassPgwatchdog(
            String role, String status, BackendRole actual, long position) {
        managed = true;

        assertThat(
                        finding("up", role, status, sighting(1, actual, position, Optional.empty()))
                                .remedy())
                .contains("pgwatchdog status")
                .doesNotContain("pg_ctl", "pcp_", "pg_rewind", "auto_failback");
    }

    @Test
    void attachedBackendsAreFine() {
        assertThat(finding("up", "primary", "waiting", BackendRole.STANDBY).result())
                .isEqualTo(Result.OK);
    }

    @Test
    void deadBackendIsLeftToTheOtherCheck() {
        assertThat(finding("up", "primary", "down", BackendRole.UNKNOWN).result())
                .isEqualTo(Result.OK);
    }

    @Test
    void standbyThatIsLeftOutIsNamedWithTheCommand() {
        CheckFinding found = finding("up", "primary", "down", BackendRole.STANDBY);

        assertThat(found.result()).isEqualTo(Result.WARN);
        assertThat(found.remedy()).contains("pcp_attach_node -n 1", "auto_failback");
    }

    /// Its replication slot is gone, for instance.
    @Test
    void attachedStandbyThatReceivesNothingServesOldRows() {
        CheckFinding found = finding("up", "primary", "waiting", standby(100, Optional.empty()));

        assertThat(found.result()).isEqualTo(Result.WARN);
        assertThat(found.text()).contains("backend 1 receives no WAL", "stale data");
        assertThat(found.remedy()).contains("pcp_detach_node -n 1", "pcp_recovery_node -n 1");
    }

    @Test
    void detachedStandbyThatReceivesNothingIsNotToBeAttached() {
        CheckFinding found = finding("up", "primary", "down", standby(100, Optional.empty()));

        assertThat(found.remedy())
                .contains("stop PostgreSQL there, then run pcp_recovery_node -n 1")
                .doesNotContain("pcp_attach_node");
    }

    /// A standby may live on archived files alone.
    @Test
    void standbyThatHasEverythingNeedsNoReceiver() {
        assertThat(finding("up", "primary", "waiting", standby(WRITTEN, Optional.empty())).result())
                .isEqualTo(Result.OK);
    }

    @Test
    void secondPrimaryIsToBecomeAStandbyFirst() {
        CheckFinding found = finding("up", "primary", "down", BackendRole.PRIMARY);

        assertThat(found.result()).isEqualTo(Result.WARN);
        assertThat(found.text()).contains("backend 1 is a second primary");
    }

    /// A failover still searches for it, or this node has no leader who would tell.
    @Test
    void livingPrimaryThatTheClusterDoesNotKnowKeepsTheOthersFromPromotion() {
        CheckFinding found = finding("waiting", "standby", "waiting", BackendRole.STANDBY);

        assertThat(found.result()).isEqualTo(Result.FAIL);
        assertThat(found.text()).contains("backend 0 is a primary");
        assertThat(found.remedy())
                .contains("do not promote another server")
                .doesNotContain("pg_ctl");
    }

    @Test
    void detachedPrimaryWithoutAnotherIsWhyNobodyWrites() {
        CheckFinding found = finding("up", "standby", "down", BackendRole.PRIMARY);

        assertThat(found.result()).isEqualTo(Result.FAIL);
        assertThat(found.text()).contains("backend 1 is the only primary");
    }

    @Test
    void noPrimaryAtAllIsAFailure() {
        assertThat(finding("up", "standby", "down", BackendRole.UNKNOWN).result())
                .isEqualTo(Result.FAIL);
    }

    private CheckFinding finding(String status, String role, String other, BackendRole otherRole) {
        return finding(status, role, other, sighting(1, otherRole, 100, Optional.of(STREAMING)));
    }

    private static BackendSighting standby(long replayed, Optional<WalReceiver> receiver) {
        return sighting(1, BackendRole.STANDBY, replayed, receiver);
    }

    private static BackendSighting sighting(
            int id, BackendRole role, long position, Optional<WalReceiver> receiver) {
        return new BackendSighting(
                id,
                role,
                150_000,
                OptionalLong.of(position),
                List.of(),
                receiver,
                Optional.empty());
    }

    private CheckFinding finding(
            String status, String role, String other, BackendSighting otherSighting) {
        String document =
                "{\"backends\":[{\"id\":0,\"status\":\"%s\",\"role\":\"%s\"},{\"id\":1,\"status\":\"%s\",\"role\":\"standby\"}]}"
                        .formatted(status, role, other);
        List<CheckFinding> found =
                BackendStatusCheck.findings(
                        Optional.of(Status.of(JsonParser.parseString(document))),
                        Map.of(
                                0,
                                sighting(0, BackendRole.PRIMARY, WRITTEN, Optional.empty()),
                                1,
                                otherSighting),
                        new BackendRemedies(managed));
        return found.getFirst();
    }
}
