package org.pgwatchdog.daemon.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChangeWarningsTest {
    @ParameterizedTest
    @CsvSource({
        "synchronous_commit, local, on, can lose acknowledged commits",
        "synchronous_commit, off, remote_apply, can lose acknowledged commits",
        "fsync, off, on, corrupt",
        "max_connections, 99, 100, lower num_init_children to 45",
        "max_connections, 300, 101, allows up to 146"
    })
    void namesTheConsequence(String name, String value, String harmless, String warning) {
        var warnings = new ChangeWarnings(46);
        assertThat(warnings.about(name, value).orElseThrow()).contains(warning);
        assertThat(warnings.about(name, harmless)).isEmpty();
    }
}
