package org.pgwatchdog.database.programs;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pgwatchdog.database.DataDirectory;

class CollectedLogTest {
    private static final String START =
            "LOG:  starting PostgreSQL 17.2 on x86_64-pc-linux-gnu, compiled by gcc 12.2.0, 64-bit\n";

    private final CollectedLog log = new CollectedLog(new DataDirectory(Path.of("/nonexistent")));

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2026-01-05 10:00:00.000 UTC [7] FATAL:  could not load server certificate",
                "2026-01-05 10:00:00.000 UTC,,,7,,5f.7,2,,2026-01-05 10:00:00 UTC,,0,FATAL,F0000,\"could not load server certificate\",,,,,,,,,\"\",\"postmaster\",,0",
                "{\"pid\":7,\"error_severity\":\"FATAL\",\"state_code\":\"F0000\",\"message\":\"could not load server certificate\",\"query_id\":0}"
            })
    void errorIsFoundInEachLogFormat(String line) {
        assertThat(
                        log.lastErrorIn(
                                START + line + "\nFATAL:  the database system is shutting down\n"))
                .contains("could not load server certificate");
    }

    @Test
    void errorOfAnEarlierStartIsIgnored() {
        assertThat(log.lastErrorIn("PANIC:  could not write to file\n" + START)).isEmpty();
    }
}
