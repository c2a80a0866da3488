package org.pgwatchdog.bridge.conf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LastGoodConfigurationTest {
    private static final String GOOD =
            ConfFiles.THREE_NODES
                    + "wd_authkey = 'file:key'\nwd_priority = 7\ntimeout_factor = 2\nfailover_command = 'echo \"a\\b\" é %d'\n";
    private static final String TYPO = "bridge_poll_interval = often\n";

    @TempDir Path directory;

    private Path copy;
    private List<Path> files;

    @BeforeEach
    void runOnce() throws IOException {
        copy = directory.resolve("copy");
        ConfFiles.write(directory, "key", "the secret of this cluster");
        ConfFiles.write(directory, "pgpool_node_id", "1");
        files = List.of(ConfFiles.write(directory, "pgpool.conf", GOOD));
        WatchdogSettings.storeLastGood(copy, files, OptionalInt.empty());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                TYPO,
                "timeout_factor = four",
                "bridge_pol_interval = 1",
                "three words here",
                "wd_priority = 9\r\n" + TYPO,
                "include 'absent'"
            })
    void aMistakeLeavesAllSettingsAsTheyWere(String lines) throws IOException {
        var before = (SettingsResult.Loaded) WatchdogSettings.load(files, OptionalInt.empty());

        assertThat(afterAdding(lines).effective().entries())
                .isEqualTo(before.settings().effective().entries());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "hostname2 = 'other'",
                "hostname3 = 'server4'",
                "wd_port0 = 9001",
                "wd_authkey = 'other'",
                "witness_store = '/mnt'",
                "enable_consensus_with_half_votes = on",
                "leader_deadtime = 9",
                "timeout_factor = 3",
                "delegate_ip = '192.0.2.10'",
                "primary_ip = '192.0.2.300'",
                "primary_fencing = on",
                "primary_fencing = yse",
                "primary_fencin = on",
                "witness_store = '/mnt"
            })
    void itIsNotUsedIfTheEditAlsoChangesWhatTheNodesMustAgreeOn(String line) {
        assertThatThrownBy(() -> afterAdding(TYPO + line))
                .hasMessageContaining("also affects " + line.substring(0, line.indexOf(' ')));
    }

    @ParameterizedTest
    @CsvSource({"key, another secret", "pgpool_node_id, 2"})
    void itIsNotUsedWithAnotherIdentity(String file, String text) throws IOException {
        ConfFiles.write(directory, file, text);

        assertThatThrownBy(() -> afterAdding(TYPO)).hasMessageContaining("has changed too");
    }

    @Test
    void theCopyIsPrivateAndADamagedOneIsIgnored() throws IOException {
        assertThat(copy).content().doesNotContain("the secret");
        assertThat(Files.getPosixFilePermissions(copy))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        Files.write(copy, new byte[100]);

        assertThatThrownBy(() -> afterAdding(TYPO)).hasMessageContaining("has not stored one");
    }

    private WatchdogSettings afterAdding(String lines) throws IOException {
        ConfFiles.write(directory, "pgpool.conf", GOOD + lines);
        assertThat(WatchdogSettings.load(files, OptionalInt.empty()))
                .isInstanceOf(SettingsResult.Invalid.class);
        WatchdogSettings.storeLastGood(copy, files, OptionalInt.empty());
        return WatchdogSettings.loadLastGood(copy, files, OptionalInt.empty());
    }
}
