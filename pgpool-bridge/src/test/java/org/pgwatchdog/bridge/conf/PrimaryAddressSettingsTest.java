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
                    wd_priority = 0                      | a node whose Pgpool-II is down
                    aws_primary_route53_record = 'a.b'   | vip_method does not have 'aws_route53'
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

    @Test
    void addressHasItsOwnPrefixAndNoEscalationCommands() throws IOException {
        String lines = "vip_prefix_length = 24\nwd_escalation_command = 'true'\n";
        WatchdogSettings.Vip same =
                ConfFiles.loaded(directory, ON + lines).forPrimaryAddress().orElseThrow().vip();
        WatchdogSettings.Vip other =
                ConfFiles.loaded(directory, CLUSTER + lines + "primary_ip = 'fd00::9'\n")
                        .forPrimaryAddress()
                        .orElseThrow()
                        .vip();

        assertThat(same.delegateIp()).contains("192.0.2.9");
        assertThat(same.escalationCommand()).isEmpty();
        assertThat(same.prefixLength()).isEqualTo(24);
        assertThat(other.prefixLength()).isEqualTo(128);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    aws_primary_eip_allocation_id = ''                    | vip_method has 'aws_eip'
                    aws_primary_eip_allocation_id = 'eipalloc-0a12345678' | is the same as aws_eip_allocation_id
                    aws_primary_eip_private_ip = ''                       | can have only one Elastic IP
                    aws_primary_eip_private_ip = '10.0.1.11'              | is the same as aws_eip_private_ip
                    aws_eip_private_ip = ''                               | the Elastic IP of the virtual IP
                    aws_primary_route53_record = 'DB.example.internal.'   | is the same as aws_route53_record
                    aws_route53_address = '203.0.113.1'                   | because aws_route53_address is set
                    """)
    void addressesMustNotShareAResourceAtAws(String line, String problem) throws IOException {
        String aws =
                """
                vip_method = 'aws_eip,aws_route53'
                aws_eip_allocation_id = 'eipalloc-0a12345678'
                aws_eip_private_ip = '10.0.1.11'
                aws_primary_eip_allocation_id = 'eipalloc-0b12345678'
                aws_primary_eip_private_ip = '10.0.1.21'
                aws_route53_zone_id = 'Z0123456789'
                aws_route53_record = 'db.example.internal'
                aws_primary_route53_record = 'primary.example.internal'
                """;

        assertThat(ConfFiles.loaded(directory, CLUSTER + aws).primaryAddressName())
                .contains("primary.example.internal");
        assertThat(ConfFiles.problems(directory, CLUSTER + aws + line + "\n"))
                .singleElement()
                .asString()
                .contains(problem);
    }
}
