package org.pgwatchdog.tools.doctor.host;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.tools.client.Status;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.tools.doctor.check.Result;

class ReleasesCheckTest {
    @Test
    void aNodeOfAReleaseWithTroubleIsNamedWithTheRemedy() {
        List<CheckFinding> found =
                findings(
                        "{\"nodes\":[{\"id\":0,\"releaseTrouble\":null},"
                                + "{\"id\":1,\"releaseTrouble\":\"it is old\",\"releaseTroubleRemedy\":\"upgrade it\"}]}");
        assertThat(found).hasSize(1);
        assertThat(found.getFirst().result()).isEqualTo(Result.WARN);
        assertThat(found.getFirst().text()).isEqualTo("node 1: it is old");
        assertThat(found.getFirst().remedy()).isEqualTo("upgrade it");
    }

    @Test
    void othersAreFineAndWithoutADaemonNothingIsSaid() {
        // A daemon of an older version knows of no trouble.
        assertThat(findings("{\"nodes\":[{\"id\":0}]}").getFirst().result()).isEqualTo(Result.OK);
        assertThat(ReleasesCheck.findings(Optional.empty()).getFirst().result())
                .isEqualTo(Result.SKIPPED);
    }

    @Test
    void keysAmongThreeNodesOf34AreTrouble() {
        assertThat(ReleasesCheck.old(3, true).result()).isEqualTo(Result.WARN);
        assertThat(ReleasesCheck.old(2, true).result()).isEqualTo(Result.OK);
        assertThat(ReleasesCheck.old(3, false).result()).isEqualTo(Result.OK);
    }

    @Test
    void missingLinesAreNamedWhereNativesOf42ReadThemOtherwise() {
        Map<String, String> missing = Map.of("failover_require_consensus", "off");

        assertThat(ReleasesCheck.defaults(missing, with("native", "4.2.24"), () -> false))
                .hasValueSatisfying(found ->
                        assertThat(found.remedy()).contains("failover_require_consensus = off"));
        assertThat(ReleasesCheck.defaults(missing, Optional.empty(), () -> true)).isPresent();
        assertThat(ReleasesCheck.defaults(Map.of(), with("native", "4.2.24"), () -> true))
                .isEmpty();
        assertThat(ReleasesCheck.defaults(missing, with("native", "4.3.5"), () -> true)).isEmpty();
        assertThat(ReleasesCheck.defaults(missing, with("pgwatchdog", "4.2.24"), () -> true))
                .isEmpty();
    }

    private static Optional<Status> with(String kind, String version) {
        return Optional.of(
                Status.of(
                        JsonParser.parseString(
                                "{nodes:[{kind:" + kind + ",version:'" + version + "'}]}")));
    }

    private static List<CheckFinding> findings(String status) {
        return ReleasesCheck.findings(Optional.of(Status.of(JsonParser.parseString(status))));
    }
}
