package org.pgwatchdog.bridge.conf;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrimaryAddressSettingsTest {
    private static final String CLUSTER =
            """
            manage_replication = on
            wd_authkey = 'key'
            bridge_pcp_user = 'admin'
            backend_hostname0 = '192.0.2.11'
            backend_port0 = 5432
            backend_hostname1 = 'server2'
            backend_port1 = 5432
            delegate_ip = '192.0.2.10'
            """;

    private static final String ON = CLUSTER + "primary_ip = '192.0.2.9'\n";

    @TempDir Path directory;

    @Test
    void clusterHasNoPrimaryAddressUnlessItIsSet() throws IOException {
        assertThat(ConfFiles.loaded(directory, CLUSTER).primaryIp()).isEmpty();
        assertThat(ConfFiles.loaded(directory, ON).primaryIp()).contains("192.0.2.9");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    manage_replication = off             | requires manage_replication
                    primary_fencing = off                | requires primary_fencing
                    vip_lease = 0                        | could then be on two hosts
                    vip_more_addresses = '192.0.2.9'     | is also an address of the virtual IP
                    backend_hostname1 = '192.0.2.9'      | is the address of a host of the cluster
                    hostname2 = '192.0.2.9'              | is the address of a host of the cluster
                    if_up_cmd = '/usr/local/bin/vip up'  | cannot be used for primary_ip
                    """)
    void settingsThatDoNotGoWithItAreRefused(String line, String problem) throws IOException {
        assertThat(ConfFiles.problems(directory, ON + line + "\n"))
                .singleElement()
                .asString()
                .contains(problem);
    }

    @ParameterizedTest
    @CsvSource({
        "192.0.2.10, is also an address of the virtual IP",
        "::ffff:192.0.2.10, is also an address of the virtual IP",
        "0.0.0.0, cannot be assigned to a host",
        "primary.example.com, is not valid"
    })
    void unusableAddressIsRefused(String address, String problem) throws IOException {
        assertThat(ConfFiles.problems(directory, CLUSTER + "primary_ip = '" + address + "'\n"))
                .singleElement()
                .asString()
                .contains(problem);
    }
}
