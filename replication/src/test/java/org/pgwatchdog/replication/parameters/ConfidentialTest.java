package org.pgwatchdog.replication.parameters;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfidentialTest {
    @ParameterizedTest
    @CsvSource({
        "pgrst.db_uri, x, true",
        "app.connection_string, x, true",
        "app.target, postgres://u:p@h/d, true",
        "app.target, host=h password = p, true",
        "archive_command, x, true",
        "app.security_level, high, false",
        "app.max_connections, 5, false",
        "password_encryption, md5, false",
        "pgrst.db_uri, '', false"
    })
    void secretIsRecognizedByItsNameOrItsValue(String name, String value, boolean secret) {
        assertThat(Confidential.isSecret(name, value)).isEqualTo(secret);
        assertThat(Confidential.isSecret(name, Confidential.shown(name, value))).isEqualTo(secret);
    }
}
