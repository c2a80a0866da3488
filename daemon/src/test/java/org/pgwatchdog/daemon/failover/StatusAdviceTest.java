package org.pgwatchdog.daemon.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.Forecast;
import org.pgwatchdog.replication.rules.MaintenanceMode;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Report.State;
import org.pgwatchdog.replication.rules.Trouble;

class StatusAdviceTest {
    private static final ClusterView LED = new ClusterView(true, false, 0, Set.of(0, 1));
    private static final ClusterView VACANT = new ClusterView(true, false, -1, Set.of(1));
    private static final Report EMPTY =
            Report.of(1, State.EMPTY)
                    .with(Trouble.needsCopy(Trouble.Code.NO_DATABASE, 1, "it is empty"));

    @Test
    void theAbsentServerIsNamedWithOrWithoutTheReasonOfTheLeader() {
        StatusAdvice advice = advice(State.UNKNOWN, VACANT);

        assertThat(advice.vacancy(() -> Optional.of("no standby answers")))
                .hasValue("if possible, start backend 0 (the last primary); no standby answers");
        assertThat(advice.vacancy(Optional::empty).orElseThrow()).contains("start backend 0");
    }

    @Test
    void aNodeWithoutALeaderNamesTheMissingNodes() {
        assertThat(
                        advice(State.UNKNOWN, ClusterView.OUT_OF_TOUCH, NodeId.of(0), NodeId.of(2))
                                .vacancy(Optional::empty)
                                .orElseThrow())
                .endsWith("on node 0 and node 2");
        assertThat(advice(State.PRIMARY, ClusterView.OUT_OF_TOUCH).vacancy(Optional::empty))
                .isEmpty();
    }

    @Test
    void aLateReportOfThePrimaryIsNoVacancy() {
        assertThat(advice(State.UNKNOWN, LED).vacancy(Optional::empty)).isEmpty();
    }

    @Test
    void aBaseBackupMustWaitForAPrimary() {
        assertThat(advice(State.UNKNOWN, VACANT).adapt(EMPTY).trouble().remedy())
                .contains("database copy 1", "must wait");
        assertThat(advice(State.PRIMARY, LED).adapt(EMPTY)).isEqualTo(EMPTY);
    }

    @Test
    void theAdvisedEndOfMaintenanceModeWouldBeAccepted() {
        var blocked = new Forecast(0, -1, 0, false, MaintenanceMode.OBSTACLE, List.of());

        assertThat(inMaintenance(State.PRIMARY, LED).adapt(blocked).obstacle())
                .startsWith("maintenance mode is on")
                .endsWith("maintenance off");
        assertThat(inMaintenance(State.STOPPED, VACANT).adapt(blocked).obstacle())
                .endsWith("maintenance off --force");
        assertThat(inMaintenance(State.PRIMARY, LED, NodeId.of(2)).adapt(blocked).obstacle())
                .contains("start node 2")
                .endsWith("maintenance off --force");
    }

    private static StatusAdvice advice(State first, ClusterView view, NodeId... missing) {
        return new StatusAdvice(
                List.of(Report.of(0, first), EMPTY), view, 0, List.of(missing), false);
    }

    private static StatusAdvice inMaintenance(State first, ClusterView view, NodeId... missing) {
        return new StatusAdvice(
                List.of(Report.of(0, first), EMPTY), view, 0, List.of(missing), true);
    }
}
