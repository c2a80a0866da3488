package org.pgwatchdog.replication.parameters;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HarmfulValuesTest {
    private static HarmfulValues ofServerWith(Map<String, String> settings) {
        return new HarmfulValues(name -> settings.getOrDefault(name, ""), 3);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "port",
                "primary_conninfo",
                "synchronous_standby_names",
                "data_directory",
                "include",
                "ssl_cert_file"
            })
    void someParametersCannotBeSetOnAllServers(String name) {
        assertThat(HarmfulValues.objectionToParameter(name))
                .hasValueSatisfying(reason -> assertThat(reason).startsWith(name));
    }

    @ParameterizedTest
    @CsvSource({
        "wal_level, minimal, logical",
        "wal_log_hints, off, on",
        "max_wal_senders, 4, 5",
        "max_connections, 9, 10",
        "superuser_reserved_connections, 94, 93",
        "shared_buffers, 1000000000, 16384"
    })
    void valueThatWouldBreakTheClusterIsRefused(String name, String harmful, String harmless)
            throws IOException {
        HarmfulValues values =
                ofServerWith(
                        Map.of(
                                "data_checksums",
                                "off",
                                "max_connections",
                                "100",
                                "superuser_reserved_connections",
                                "3"));
        assertThat(values.objectionTo(name, harmful)).isPresent();
        assertThat(values.objectionTo(name, harmless)).isEmpty();
    }

    @Test
    void serverThatAnotherToolManagesIsLeftAlone() throws IOException {
        assertThat(
                        ofServerWith(Map.of("allow_alter_system", "off"))
                                .objectionTo("work_mem", "8192"))
                .isPresent();
    }
}
