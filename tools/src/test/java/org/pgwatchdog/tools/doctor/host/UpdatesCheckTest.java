package org.pgwatchdog.tools.doctor.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class UpdatesCheckTest {
    private static final String ON = "APT::Periodic::Unattended-Upgrade \"1\";\n";
    private static final String EXCLUDE = "Unattended-Upgrade::Package-Blacklist:: \"%s\";\n";
    private static final List<String> PACKAGES = List.of("postgresql-15", "pgpool2");

    @Test
    void unattendedUpgradesAreReportedForThePackagesThatAreNotExcluded() {
        assertThat(UpdatesCheck.unattended("", PACKAGES)).isEmpty();
        assertThat(UpdatesCheck.unattended(ON.replace('1', '0'), PACKAGES)).isEmpty();
        assertThat(
                        UpdatesCheck.unattended(
                                ON + EXCLUDE.formatted("postgresql") + EXCLUDE.formatted("pg.*"),
                                PACKAGES))
                .isEmpty();
        assertThat(
                        UpdatesCheck.unattended(
                                        ON
                                                + EXCLUDE.formatted("postgresql")
                                                + EXCLUDE.formatted("("),
                                        PACKAGES)
                                .orElseThrow()
                                .text())
                .contains("upgrade pgpool2,");
    }
}
