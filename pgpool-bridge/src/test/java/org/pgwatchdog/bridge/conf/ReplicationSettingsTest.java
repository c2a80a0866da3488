package org.pgwatchdog.bridge.conf;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicationSettingsTest {
    private static final String ON =
            """
            manage_replication = on
            wd_authkey = 'key'
            bridge_pcp_user = 'admin'
            backend_hostname0 = 'server1'
            backend_port0 = 5432
            backend_hostname1 = 'server2'
            backend_port1 = 5432
            """;

    @TempDir Path directory;

    @Test
    void withoutTheLineNothingIsManagedOrFenced() throws IOException {
        WatchdogSettings settings = ConfFiles.loaded(directory, "");

        assertThat(settings.replication().managed()).isFalse();
        assertThat(settings.bridge().primaryFencing()).isFalse();
    }

    @Test
    void theLineIncludesFencingUnlessThatIsSwitchedOff() throws IOException {
        WatchdogSettings settings =
                ConfFiles.loaded(directory, ON + "replication_slot_limit = 2GB\n");

        assertThat(settings.replication().managed()).isTrue();
        assertThat(settings.replication().slotLimit()).isEqualTo(2L << 30);
        assertThat(settings.bridge().primaryFencing()).isTrue();
        assertThat(
                        ConfFiles.loaded(directory, ON + "primary_fencing = off\n")
                                .bridge()
                                .primaryFencing())
                .isFalse();
    }

    @Test
    void slotSettingsAreRead() throws IOException {
        WatchdogSettings settings =
                ConfFiles.loaded(
                        directory,
                        ON
                                + "replication_slot_limit = '25%'\nreplication_permanent_slots = ' a, b ,a,'\n");

        assertThat(settings.slotLimitPercent()).isEqualTo(25);
        assertThat(settings.replication().slotLimit()).isEqualTo(16L << 30);
        assertThat(settings.permanentSlots()).containsExactly("a", "b");
        assertThat(settings.slotsOnStandbys()).isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    wd_authkey = ''                                | any host could request the promotion of a standby
                    bridge_mode = 'off'                            | no failure would be detected
                    backend_clustering_mode = 'native_replication' | needs backend_clustering_mode
                    backend_flag0 = 'ALWAYS_PRIMARY'               | ALWAYS_PRIMARY in backend_flag0
                    backend_application_name0 = 'Backend1'         | is also the name of another backend
                    replication_user = ''                          | is empty
                    replication_options = 'password=secret'        | no address, user or password
                    replication_options = 'sslmode=require host=x' | no address, user or password
                    """)
    void whatKeepsItFromWorkingIsNamed(String line, String words) throws IOException {
        assertThat(ConfFiles.problems(directory, ON + line + "\n"))
                .anyMatch(problem -> problem.contains(words));
    }
}
