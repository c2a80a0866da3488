package org.pgwatchdog.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The least policies, word for word: `src/test/resources/iam-policy/NAME.json`. After a change on purpose
/// they are written anew with `-Diam-policy.rewrite=true`, and read before they are committed.
@Tag("slow")
class IamPolicyCommandTest {
    private static final Path GOLDEN = Path.of("src/test/resources/iam-policy");
    private static final String TABLES =
            "vip_method = 'aws_route_table'\ndelegate_ip = '20.0.0.50'\n";
    private static final String WITNESS =
            "hostname1 = 'b'\nwd_port1 = 9000\npgpool_port1 = 9999\nheartbeat_hostname1 = 'b'\n"
                    + "witness_store = 's3://votes/billing'\n";
    private static final List<String> HERE =
            List.of("--region", "ap-northeast-1", "--account", "123456789012");

    @TempDir Path folder;

    @ParameterizedTest
    @MethodSource("sampled")
    void ofTheSamples(String name) throws IOException {
        compare(name, run(AwsSamples.install(name, folder), HERE));
    }

    static Stream<String> sampled() {
        return AwsSamples.names().stream().filter(name -> name.startsWith("aws_"));
    }

    @Test
    void ofAWitnessStoreAlone() throws IOException {
        compare("witness-store", run(conf(WITNESS), HERE));
    }

    @Test
    void ofAWitnessStoreWithACustomerManagedKey() throws IOException {
        String key =
                "arn:aws:kms:ap-northeast-1:123456789012:key/1234abcd-12ab-34cd-56ef-1234567890ab";
        compare("witness-store-kms", run(conf(WITNESS), withKey(key)));

        StandInCommands.Result alias = run(conf(WITNESS), withKey(key.replace(":key/", ":alias/")));
        assertThat(alias.code()).isEqualTo(2);
        assertThat(alias.err()).contains("not an alias");
        StandInCommands.Result noBucket = run(conf(""), withKey(key));
        assertThat(noBucket.code()).isEqualTo(2);
        assertThat(noBucket.err()).contains("witness_store to be an S3 bucket");
    }

    private static List<String> withKey(String key) {
        return Stream.concat(HERE.stream(), Stream.of("--witness-kms-key", key)).toList();
    }

    @Test
    void ofNamedTablesWithAllThatMayBeChanged() throws IOException {
        compare(
                "named-tables",
                run(
                        conf(
                                TABLES
                                        + """
                                        aws_route_table_ids = 'rtb-0a12345678,rtb-0b12345678'
                                        aws_create_missing_route = on
                                        aws_delete_route_on_release = on
                                        """),
                        HERE));
    }

    @Test
    void ofTaggedTablesInChina() throws IOException {
        compare(
                "tagged-tables",
                run(
                        conf(TABLES + "aws_route_table_tag = 'cluster=db'\n"),
                        List.of("--region", "cn-north-1", "--account", "123456789012")));
    }

    @Test
    void ofTablesOfAnotherAccountAreTwo() throws IOException {
        Path file =
                conf(
                        TABLES
                                + """
                                aws_route_table_ids = 'rtb-0a12345678'
                                aws_role_arn = 'arn:aws:iam::210987654321:role/routes'
                                """);
        StandInCommands.Result node = run(file, HERE);
        compare("role-node", node);
        assertThat(node.err()).contains("see --of-role");
        List<String> ofRole = new ArrayList<>(HERE);
        ofRole.add("--of-role");
        compare("role-role", run(file, ofRole));
    }

    @Test
    void ofARecordOfAnotherAccountAreTwo() throws IOException {
        String arn = "arn:aws:iam::210987654321:role/dns";
        Path file =
                conf(
                        "vip_method = 'aws_route53'\naws_route53_zone_id = 'Z0123456789'\n"
                                + "aws_route53_record = 'db.example.internal.'\n"
                                + "aws_route53_role_arn = '"
                                + arn
                                + "'\n");
        StandInCommands.Result node = run(file, HERE);
        assertThat(node.out())
                .contains("\"sts:AssumeRole\"", arn)
                .doesNotContain("ChangeResourceRecordSets");
        assertThat(node.err()).contains("see --of-route53-role");
        List<String> ofRole = new ArrayList<>(HERE);
        ofRole.add("--of-route53-role");
        assertThat(run(file, ofRole).out())
                .contains("\"route53:ChangeResourceRecordSets\"", "hostedzone/Z0123456789")
                .doesNotContain("sts:", "ec2:");
    }

    @Test
    void aRecordThatIsSwappedOrDeletedNeedsOtherActions() throws IOException {
        String dns =
                "vip_method = 'aws_route53'\naws_route53_zone_id = 'Z0123456789'\n"
                        + "aws_route53_record = 'DB.Example.internal.'\n";
        assertThat(run(conf(dns), HERE).out())
                .contains("\"route53:ChangeResourceRecordSetsActions\": \"UPSERT\"")
                .contains("\"db.example.internal\"")
                .doesNotContain("TXT");
        assertThat(run(conf(dns + "aws_route53_delete_on_release = on\n"), HERE).out())
                .containsPattern("\"DELETE\",\\s+\"UPSERT\"");
        assertThat(run(conf(dns + "aws_route53_address = 'fd00::5'\n"), HERE).out())
                .contains("\"AAAA\"");
    }

    @Test
    void accountAndRegionAreThoseOfTheInstance() throws IOException {
        try (var commands = new StandInCommands()) {
            StandInCommands.Result found =
                    run(
                            conf(
                                    TABLES
                                            + "aws_route_table_ids = 'rtb-0a12345678'\n"
                                            + commands.conf()),
                            List.of());
            assertThat(found.out())
                    .contains("arn:aws:ec2:ap-northeast-1:123456789012:route-table/rtb-0a12345678");
            assertThat(found.err()).isEmpty();
        }
    }

    @Test
    void interfacesOfOtherNetworksStayOutOfReach() throws IOException {
        try (var commands = new StandInCommands()) {
            assertThat(
                            run(
                                            conf(
                                                    TABLES
                                                            + "aws_route_table_ids = 'rtb-0a12345678'\n"
                                                            + commands.conf()),
                                            List.of())
                                    .out())
                    .containsPattern("\"ec2:Attribute\": \"SourceDestCheck\"")
                    .containsPattern(
                            "\"ec2:Vpc\": \"arn:aws:ec2:ap-northeast-1:\\*:vpc/vpc-[0-9a-f]+\"");
            assertThat(
                            run(
                                            conf(
                                                    "vip_method = 'aws_secondary_ip'\ndelegate_ip = '10.0.1.50'\n"
                                                            + commands.conf()),
                                            List.of())
                                    .out())
                    .containsPattern(
                            "\"ec2:Subnet\": \"arn:aws:ec2:ap-northeast-1:\\*:subnet/subnet-[0-9a-f]+\"");
        }
    }

    @Test
    void whatCannotBeFoundOutIsLeftOpenAndSaid() throws IOException {
        StandInCommands.Result unknown =
                run(
                        conf(
                                TABLES
                                        + "aws_route_table_ids = 'rtb-0a12345678'\n"
                                        + "aws_endpoint_url_imds = 'http://127.0.0.1:1'\n"),
                        List.of());
        assertThat(unknown.code()).isZero();
        assertThat(unknown.out()).contains("arn:aws:ec2:*:*:route-table/rtb-0a12345678");
        assertThat(unknown.err()).contains("replace '*' with the region and the account");
    }

    @Test
    void primaryAddressAddsItsElasticIpAndItsRecord() throws IOException {
        String lines =
                """
                wd_authkey = 'key'
                manage_replication = on
                backend_hostname0 = 'a'
                backend_port0 = 5432
                vip_method = 'aws_eip,aws_route53'
                aws_eip_allocation_id = 'eipalloc-0a12345678'
                aws_eip_private_ip = '10.0.1.11'
                aws_primary_eip_allocation_id = 'eipalloc-0b12345678'
                aws_primary_eip_private_ip = '10.0.1.21'
                aws_route53_zone_id = 'Z0123456789'
                aws_route53_record = 'db.example.internal'
                aws_primary_route53_record = 'primary.example.internal'
                """;

        StandInCommands.Result result = run(conf(lines), HERE);

        assertThat(result.out())
                .as(result.err())
                .contains(
                        "eipalloc-0a12345678",
                        "eipalloc-0b12345678",
                        "\"db.example.internal",
                        "\"primary.example.internal");
        assertThat(result.out().lines().filter(line -> line.contains("\"Sid\"")))
                .doesNotHaveDuplicates();
    }

    @Test
    void withoutAnAwsMethodThereIsNothingToAllow() throws IOException {
        StandInCommands.Result none = run(conf(""), List.of());
        assertThat(none.code()).isEqualTo(2);
        assertThat(none.err()).contains("no permissions are needed");
        assertThat(
                        run(conf(TABLES + "aws_vpc_id = 'vpc-0a12345678'\n"), List.of("--of-role"))
                                .err())
                .contains("aws_role_arn is not set");
    }

    private static void compare(String name, StandInCommands.Result result) throws IOException {
        assertThat(result.code()).as(result.toString()).isZero();
        Path golden = GOLDEN.resolve(name + ".json");
        if (Boolean.getBoolean("iam-policy.rewrite")) {
            Files.createDirectories(GOLDEN);
            Files.writeString(golden, result.out());
        }
        assertThat(result.out()).isEqualTo(Files.readString(golden));
    }

    private Path conf(String lines) throws IOException {
        return Files.writeString(folder.resolve("pgpool.conf"), StandInCommands.ONE_NODE + lines);
    }

    private static StandInCommands.Result run(Path file, List<String> more) {
        var words = new ArrayList<>(List.of("iam-policy", "-f", file.toString(), "--node-id", "0"));
        words.addAll(more);
        return StandInCommands.plain(words);
    }
}
