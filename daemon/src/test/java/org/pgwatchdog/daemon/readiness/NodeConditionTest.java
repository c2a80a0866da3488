package org.pgwatchdog.daemon.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.bridge.conf.SettingsResult;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.replication.fitness.FindingKind;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.HostFinding;

final class NodeConditionTest {
    private static final String NODES =
            """
            hostname0 = '192.0.2.11'
            wd_port0 = 9000
            pgpool_port0 = 9999
            hostname1 = '192.0.2.12'
            wd_port1 = 9000
            pgpool_port1 = 9999
            wd_lifecheck_method = 'external'
            """;
    private static final String WITNESS = "local_pgpool = off\nwd_priority = 0\n";
    private static final String CHECKS =
            """
            bridge_mode = 'managed'
            backend_hostname0 = '192.0.2.12'
            backend_port0 = 5432
            health_check_period = 5
            health_check_user = 'checker'
            """;

    @TempDir Path directory;

    @Test
    void aWitnessThatChecksNoBackendSaysThatItAbstains() throws IOException {
        assertThat(kinds(WITNESS)).containsExactly(FindingKind.WITNESS_ABSTAINS);
        assertThat(kinds(WITNESS + CHECKS)).isEmpty();
        assertThat(kinds(WITNESS + "failover_require_consensus = off\n")).isEmpty();
        assertThat(kinds("")).isEmpty();
    }

    @Test
    void aWitnessThatReachesNoStandbySaysThatItAbstains() throws IOException {
        assertThat(kinds(WITNESS + CHECKS, 0, 1)).containsExactly(FindingKind.WITNESS_ABSTAINS);
        assertThat(kinds(WITNESS + CHECKS, 1)).containsExactly(FindingKind.WITNESS_ABSTAINS);
        assertThat(kinds(WITNESS + CHECKS, 0)).isEmpty();
        assertThat(kinds("", 0, 1)).isEmpty();
    }

    /// Backend 0 is the primary, and backend 1 is its standby.
    private List<FindingKind> kinds(String lines, Integer... quarantined) throws IOException {
        Path file = Files.writeString(directory.resolve("pgwatchdog.conf"), NODES + lines);
        SettingsResult result = WatchdogSettings.load(List.of(file), OptionalInt.of(0));
        assertThat(result).isInstanceOf(SettingsResult.Loaded.class);
        var condition =
                new NodeCondition(
                        () -> false,
                        Optional::empty,
                        List::of,
                        Optional::empty,
                        () -> List.of(quarantined));
        var view = new ClusterView(true, false, 0, Set.of(0, 1));
        return condition
                .findings(((SettingsResult.Loaded) result).settings(), Set.of(), view)
                .stream()
                .map(HostFinding::kind)
                .toList();
    }
}
