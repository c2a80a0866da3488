package org.pgwatchdog.daemon.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `RootPrivilegesIT` shows that systemd reads the quoted form as intended.
class FenceDropInTest {
    private static final Path STATE = Path.of("/var/lib/pgwatchdog");

    @TempDir Path directory;
    private Path script;

    @BeforeEach
    void install() throws IOException {
        script = Files.createFile(directory.resolve(FenceDropIn.SCRIPT));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/var/lib/postgresql/15/main", "/srv/daten-ä/pg_1.0"})
    void theUnquotedFormIsValidForAPlainPath(String data) {
        assertThat(dropIn(data).faultOf(unquoted(script, data))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"/srv/a b", "/srv/it's", "/srv/a%n", "/srv/$a", "/srv/a\\b", "/srv/a;b"})
    void otherPathsNeedTheQuotedForm(String data) {
        FenceDropIn dropIn = dropIn(data);
        String quoted = dropIn.text().replace(FenceDropIn.script().toString(), script.toString());

        assertThat(dropIn.faultOf(unquoted(script, data)).orElseThrow()).contains("two arguments");
        assertThat(dropIn.faultOf(quoted)).isEmpty();
    }

    @Test
    void aFileForAnotherDirectoryOrARemovedInstallationHasAFault() {
        assertThat(dropIn("/srv/new").faultOf(unquoted(script, "/srv/old"))).isPresent();
        Path removed = directory.resolve("opt").resolve(FenceDropIn.SCRIPT);
        assertThat(dropIn("/srv/new").faultOf(unquoted(removed, "/srv/new")))
                .contains("it names " + removed + ", which does not exist");
    }

    @Test
    void aPathAddsNoLineToTheFile() {
        assertThat(dropIn("/srv/a\nExecStart=/b\\").text().lines())
                .hasSize(4)
                .noneMatch(line -> line.endsWith("\\"))
                .last()
                .asString()
                .endsWith(" \"/srv/a\\x0aExecStart=/b\\\\\"");
    }

    private static FenceDropIn dropIn(String data) {
        return new FenceDropIn("postgresql.service", STATE, Path.of(data));
    }

    /// The form that earlier releases wrote for every path.
    private static String unquoted(Path script, String data) {
        return "[Service]\nExecStartPre=/bin/sh -c '[ ! -e %1$s ] || exec /bin/sh %1$s start %2$s %3$s'\n"
                .formatted(script, STATE, data);
    }
}
