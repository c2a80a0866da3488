package org.pgwatchdog.tools.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.tools.setup.ClusterSurvey.Response;
import org.pgwatchdog.tools.setup.ClusterSurvey.Server;

class ClusterSurveyTest {
    private static final Server PRIMARY = new Server("pg2", Response.PRIMARY, "");
    private static final Server STANDBY = new Server("pg3", Response.STANDBY, "");
    private static final Server REFUSING =
            new Server("pg4", Response.REFUSAL, "no pg_hba.conf entry");
    private static final Server DOWN = new Server("pg5", Response.NONE, "timeout");

    @Test
    void hostJoinsThePrimaryAlthoughAnotherHostIsDown() throws SetupRefusal {
        ClusterSurvey survey = survey(STANDBY, DOWN, PRIMARY);

        assertThat(survey.primary()).isEqualTo("pg2");
        assertThat(survey.notes()).singleElement().asString().contains("pg5 (timeout)");
    }

    @Test
    void hostDoesNotJoinBeforeEveryRunningServerAcceptsIt() {
        assertThatThrownBy(survey(PRIMARY, REFUSING)::primary)
                .hasMessageContaining("pg4 (no pg_hba.conf entry)");
    }

    @Test
    void hostJoinsWhileAnotherNewHostWaitsForItsBaseBackup() throws SetupRefusal {
        Server empty = new Server("pg1", Response.WRONG_PASSWORD, "password authentication failed");

        assertThat(survey(empty, PRIMARY).primary()).isEqualTo("pg2");
        assertThatThrownBy(survey(empty, DOWN)::primary).hasMessageContaining("Check the key");
    }

    @Test
    void hostDoesNotJoinWithoutExactlyOnePrimary() {
        assertThatThrownBy(survey(STANDBY, DOWN)::primary)
                .hasMessageContaining(
                        "none was found on the other hosts: pg3 (standby), pg5 (timeout)");
        assertThatThrownBy(survey(PRIMARY, new Server("pg3", Response.PRIMARY, ""))::primary)
                .hasMessageContaining("more than one");
    }

    @Test
    void anyServerOfTheClusterPreventsANewPrimary() {
        assertThatThrownBy(survey(DOWN, STANDBY)::requireNoCluster)
                .hasMessageContaining("already exists on pg3");
        assertThatThrownBy(survey(PRIMARY)::requireNoCluster).hasMessageContaining("use --join");
        assertThatCode(survey(DOWN, REFUSING)::requireNoCluster).doesNotThrowAnyException();
    }

    private static ClusterSurvey survey(Server... servers) {
        return new ClusterSurvey(List.of(servers));
    }
}
