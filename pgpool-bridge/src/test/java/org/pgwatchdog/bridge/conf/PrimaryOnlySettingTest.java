package org.pgwatchdog.bridge.conf;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrimaryOnlySettingTest {
    private static final String CLUSTER =
            """
            manage_replication = on
            bridge_mode = 'managed'
            bridge_pcp_user = 'admin'
            load_balance_mode = off
            wd_authkey = 'key'
            backend_hostname0 = 'server1'
            backend_port0 = 5432
            health_check_period = 1
            health_check_user = 'check'
            """;

    private static final String ON = CLUSTER + "bridge_primary_only = on\n";

    @TempDir Path directory;

    @Test
    void isOffUnlessItIsSet() throws IOException {
        assertThat(ConfFiles.loaded(directory, CLUSTER).poolUsesPrimaryOnly()).isFalse();
        assertThat(ConfFiles.loaded(directory, ON).poolUsesPrimaryOnly()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "off, false, false",
        "true, true, false",
        "ON, true, false",
        "At_Promotion, false, true"
    })
    void theLeaderFollowsThePrimaryInOneOfTwoWays(String value, boolean always, boolean atPromotion)
            throws IOException {
        WatchdogSettings settings =
                ConfFiles.loaded(directory, ON + "leader_follows_primary = " + value + "\n");

        assertThat(settings.bridge().leaderFollowsPrimary()).isEqualTo(always);
        assertThat(settings.leaderFollowsAtPromotion()).isEqualTo(atPromotion);
    }

    @Test
    void isNeededToFollowThePrimaryAtItsPromotion() throws IOException {
        var loaded =
                (SettingsResult.Loaded)
                        ConfFiles.load(
                                directory,
                                ConfFiles.THREE_NODES
                                        + CLUSTER
                                        + "leader_follows_primary = 'at_promotion'\n");

        assertThat(loaded.settings().leaderFollowsAtPromotion()).isFalse();
        assertThat(ConfFiles.shown(directory, loaded.warnings()))
                .anyMatch(text -> text.contains("bridge_primary_only is not in effect"));
    }

    @ParameterizedTest
    @CsvSource({
        "load_balance_mode = on, load_balance_mode is on",
        "manage_replication = off, manage_replication is off",
        "bridge_mode = relay, bridge_mode is not",
        "wd_lifecheck_method = query, wd_lifecheck_method is"
    })
    void warnsIfItHasNoEffect(String line, String reason) throws IOException {
        var loaded =
                (SettingsResult.Loaded)
                        ConfFiles.load(directory, ConfFiles.THREE_NODES + ON + line + "\n");

        assertThat(loaded.settings().poolUsesPrimaryOnly()).isFalse();
        assertThat(ConfFiles.shown(directory, loaded.warnings()))
                .anyMatch(text -> text.contains("has no effect, because " + reason));
    }
}
