package org.pgwatchdog.bridge.conf;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class VipSectionTest {
    @TempDir Path directory;

    @Test
    void whatAnotherFileOverridesHasNoEffectAndThatIsTold() throws IOException {
        Path pools =
                ConfFiles.write(
                        directory,
                        "pgpool.conf",
                        ConfFiles.THREE_NODES
                                + "delegate_ip = '20.0.0.50'\nvip_method = 'aws_route_table'\n"
                                + "failover_command = '/etc/failover.sh'\n");
        Path own =
                ConfFiles.write(
                        directory,
                        "own.conf",
                        "delegate_ip = '20.0.0.50'\nvip_method = 'address'\nvip_interface = 'eth0'\n"
                                + "failover_command = ''\n");
        var loaded =
                (SettingsResult.Loaded)
                        WatchdogSettings.load(List.of(pools, own), OptionalInt.of(0));
        assertThat(ConfFiles.shown(directory, loaded.warnings()))
                .filteredOn(line -> line.contains("has no effect"))
                .containsExactly(
                        "pgpool.conf:14: vip_method = 'aws_route_table': has no effect, because"
                                + " own.conf:2 overrides it; valid: one of the two lines");
    }

    @ParameterizedTest
    @ValueSource(strings = {"aws_route_table", "aws_secondary_ip"})
    void anIpv6AddressIsRefusedWhereOnlyIpv4CanBeLed(String method) throws IOException {
        assertThat(
                        ConfFiles.problems(
                                directory,
                                "delegate_ip = 'fd00::50'\nvip_method = '"
                                        + method
                                        + "'\naws_vpc_id = 'vpc-01234567'"))
                .containsExactly(
                        "pgpool.conf:13: delegate_ip = 'fd00::50': is an IPv6 address, which '"
                                + method
                                + "' does not support; valid: an IPv4 address");
    }

    @ParameterizedTest
    @CsvSource({
        "aws_vpc_id,vpc-01234567,2",
        "aws_route_table_ids,rtb-01234567,0",
        "aws_route_table_tag,pgpool=main,0"
    })
    void routesThatShowWhichTablesAreMeantAreNeitherCreatedNorDeleted(
            String key, String tables, int warnings) throws IOException {
        var loaded =
                (SettingsResult.Loaded)
                        ConfFiles.load(
                                directory,
                                ConfFiles.THREE_NODES
                                        + "delegate_ip = '20.0.0.50'\n"
                                        + "vip_method = 'aws_route_table'\n"
                                        + "aws_create_missing_route = on\n"
                                        + "aws_delete_route_on_release = on\n"
                                        + key
                                        + " = '"
                                        + tables
                                        + "'\n");
        assertThat(loaded.warnings())
                .filteredOn(one -> one.toString().contains("aws_vpc_id"))
                .hasSize(warnings);
    }

    @ParameterizedTest
    @CsvSource({"10.0.0.2,10.0.0.2:53", "10.0.0.2:5353,10.0.0.2:5353", "[fd00::2],[fd00::2]:53"})
    void aResolverHasThePortOfDnsUnlessTold(String written, String meant) throws IOException {
        assertThat(resolver("aws_route53_resolver = '" + written + "'\n")).contains(meant);
    }

    @Test
    void withoutAResolverOnlyTheHostsIsAsked() throws IOException {
        assertThat(resolver("")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"aws_role", "aws_route53_role"})
    void anExternalIdWithoutItsRoleIsWarnedOf(String role) throws IOException {
        String id = role + "_external_id = 'theirs-1'\n";
        assertThat(loaded(id).warnings())
                .extracting(Object::toString)
                .filteredOn(one -> one.contains("external_id"))
                .singleElement()
                .asString()
                .contains("has no effect without " + role + "_arn");
        var both = loaded(id + role + "_arn = 'arn:aws:iam::123456789012:role/vip'\n");
        assertThat(both.warnings()).noneMatch(one -> one.toString().contains("external_id"));
        AwsSettings.Identity identity = both.settings().aws().identity();
        assertThat(identity.roleExternalId() + identity.route53RoleExternalId())
                .isEqualTo("theirs-1");
    }

    private SettingsResult.Loaded loaded(String lines) throws IOException {
        return (SettingsResult.Loaded) ConfFiles.load(directory, ConfFiles.THREE_NODES + lines);
    }

    private Optional<String> resolver(String line) throws IOException {
        return loaded(line).settings().aws().route53().resolver().map(Endpoint::toString);
    }
}
