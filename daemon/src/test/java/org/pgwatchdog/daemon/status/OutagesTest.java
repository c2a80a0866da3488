package org.pgwatchdog.daemon.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.WatchdogState;
import org.pgwatchdog.daemon.Samples;
import org.pgwatchdog.daemon.failover.ReplicationStatus;

class OutagesTest {
    private static final Optional<String> NONE = Optional.empty();
    private static final Optional<String> BLOCKED = Optional.of("blocked");

    private final ClientService unknown = ClientService.unknown("no login");
    private final ClientService served = ClientService.served("a primary answers");
    private final Outages leader =
            new Outages(Samples.snapshot(WatchdogState.LEADER), ReplicationStatus.NONE);
    private final Outages alone =
            new Outages(Samples.snapshot(WatchdogState.STANDBY), ReplicationStatus.NONE);
    private final Outages vacant =
            new Outages(
                    leader.cluster(), new ReplicationStatus(List.of(), Optional.of("no standby")));

    @Test
    void evidenceReplacesAnUnknownResult() {
        assertThat(leader.atVirtualIp(unknown, NONE)).isEqualTo(unknown);
        assertThat(
                        List.of(
                                leader.atVirtualIp(unknown, BLOCKED),
                                alone.atVirtualIp(unknown, NONE),
                                vacant.atVirtualIp(unknown, NONE)))
                .extracting(ClientService::state)
                .containsOnly(ClientService.State.NOT_SERVED);
    }

    @Test
    void onlyALoginFromAnotherHostDisprovesTheEvidence() {
        assertThat(leader.atVirtualIp(served, BLOCKED).detail()).isEqualTo("blocked");
        assertThat(alone.atVirtualIp(served, BLOCKED)).isEqualTo(served);
    }

    @Test
    void aSilentNodeMayStillServeAtThePrimaryAddress() {
        assertThat(leader.atPrimaryAddress(address("unknown"), NONE)).isEmpty();
        assertThat(vacant.atPrimaryAddress(address("unknown"), NONE)).isPresent();
        assertThat(leader.atPrimaryAddress(address("absent"), NONE)).isPresent();
        assertThat(leader.atPrimaryAddress(address("held"), NONE)).isEmpty();
        assertThat(leader.atPrimaryAddress(address("held"), BLOCKED)).isEqualTo(BLOCKED);
    }

    private static PrimaryAddressReport address(String state) {
        NodeId other = NodeId.of(1);
        return new PrimaryAddressReport(
                "192.0.2.9",
                "address",
                false,
                Optional.of(other).filter(_ -> state.equals("held")),
                NONE,
                List.of(new PrimaryAddressReport.Node(other, state, "")),
                List.of(),
                List.of(),
                NONE);
    }
}
