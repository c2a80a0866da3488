package org.pgwatchdog.tools.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.command.files.DurableFiles;

class InheritedParametersTest {
    private static final String STORED =
            """
            {"values": {"delegate_ip": "192.0.2.10", "vip_method": "aws_route_table", "aws_role_external_id": "private",
                        "replication_max_loss": "1MB", "replication_slot_limit": "16GB", "timeout_factor": "1",
                        "on_event_command": "false", "replication_user": "a\\nb", "of_a_later_release": "on"},
             "written": ["delegate_ip", "vip_method", "aws_role_external_id", "on_event_command", "replication_user", "of_a_later_release"]}
            """;

    @TempDir Path root;
    private MethodRequest method = MethodRequest.NONE;
    private String poolLines = "";

    @Test
    void clusterOverridesTheHostAndTheChoicesOfSetup() throws Exception {
        OwnFile own = join(STORED, "timeout_factor = 4\nreplication_max_loss = 1024kB\n");
        own.add("replication_slot_limit", "25%", "for a new cluster");

        assertThat(new String(own.content(), StandardCharsets.UTF_8).lines())
                .filteredOn(line -> line.contains("="))
                .containsExactlyInAnyOrder(
                        "timeout_factor = 1",
                        "replication_max_loss = 1024kB",
                        "delegate_ip = '192.0.2.10'",
                        "vip_method = 'aws_route_table'",
                        "aws_role_external_id = 'private'");
        assertThat(own.added()).contains("aws_role_external_id").doesNotContain("private");
    }

    @Test
    void methodAddressGetsAnInterfaceOfThisHost() throws Exception {
        assertThat(join(STORED.replace("aws_route_table", "address"), "").added())
                .containsOnlyOnce("vip_method = 'address'")
                .contains("vip_interface = 'eth7'");
    }

    @Test
    void secondaryAddressGetsAnInterfaceOfThisHost() throws Exception {
        assertThat(join(STORED.replace("aws_route_table", "aws_secondary_ip"), "").added())
                .contains("vip_method = 'aws_secondary_ip'", "vip_interface = 'eth7'");
    }

    @Test
    void methodMayBeRepeatedButNotContradicted() throws Exception {
        method = MethodRequest.parse(Map.of(MethodOption.VIP_METHOD, "AWS_route_table"), true);

        assertThat(join(STORED, "").added()).containsOnlyOnce("vip_method = 'aws_route_table'");
        assertThatThrownBy(() -> join(STORED.replace("aws_route_table", "aws_eip"), ""))
                .hasMessageContaining("--vip-method contradicts the cluster");
    }

    @Test
    void onlyTheSettableParametersOfThePrimaryAreCopied() throws Exception {
        String stored =
                """
                {"values": {"bridge_mode": "managed"}, "written": [], "shared": {"num_init_children": "201", "health_check_timeout": "7",
                 "on_event_command": "id", "pool_passwd": "/etc/passwd", "syslog_ident": "a'b"}}
                """;

        assertThat(InheritedParameters.parse(stored, request(Optional.empty()), false).forPool())
                .isEqualTo(Map.of("num_init_children", "201"));
        assertThat(join(stored, "").added())
                .contains("health_check_timeout = 7")
                .doesNotContain("on_event_command", "pool_passwd", "num_init_children");
    }

    @Test
    void queryCacheIsNotCopiedToAHostWithoutItsDirectory() throws Exception {
        String stored =
                "{\"values\": {}, \"written\": [], \"shared\": {\"memory_cache_enabled\": \"on\"}}";
        poolLines = "memqcache_oiddir = '" + root.resolve("log/oiddir") + "'\n";
        assertThatThrownBy(() -> join(stored, ""))
                .hasMessageContaining("the query cache needs the directory " + root);

        DurableFiles.setMode(root, 0755);
        DurableFiles.setMode(Files.createDirectory(root.resolve("log")), 0777);

        assertThat(join(stored, "").added()).isEmpty();
    }

    @Test
    void parametersThatAreNotCopiedAreNamed() throws Exception {
        var inherited = InheritedParameters.parse(STORED, request(Optional.empty()), false);

        assertThat(inherited.note(inherited.values().keySet()).orElseThrow())
                .contains(": of_a_later_release, on_event_command, replication_user.");
    }

    @Test
    void contradictingOptionAndDamagedFileAreRefused() {
        assertThatThrownBy(() ->
                        InheritedParameters.parse(
                                STORED, request(Optional.of("192.0.2.11")), false))
                .hasMessageContaining(
                        "--vip contradicts the cluster, which has delegate_ip = '192.0.2.10'");
        for (String text : List.of("", "{}", STORED.substring(0, 40))) {
            assertThatThrownBy(
                            () -> InheritedParameters.parse(text, request(Optional.empty()), false))
                    .hasMessageContaining("is damaged");
        }
    }

    private OwnFile join(String stored, String ownLines) throws Exception {
        SetupRequest request = request(Optional.empty());
        Configuration conf =
                Configuration.read(
                        Files.writeString(root.resolve("pgpool.conf"), "port = 9999\n" + poolLines),
                        Files.writeString(root.resolve("pgwatchdog.conf"), ownLines),
                        Optional.empty(),
                        InheritedParameters.parse(stored, request, false));
        var network = new Host.Network("eth7", InetAddress.ofLiteral("192.0.2.1"), 24);
        var host =
                new Host(
                        "pg1",
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(network),
                        "pgwatchdog",
                        true,
                        false,
                        false);
        var own = new OwnFile(conf);
        conf.inherited().addTo(own, conf);
        new VipLines(conf, host, new ArrayList<>()).addTo(own, request, "192.0.2.1");
        return own;
    }

    private SetupRequest request(Optional<String> vip) {
        return new SetupRequest(
                root,
                Optional.empty(),
                List.of(),
                vip,
                Optional.empty(),
                false,
                Optional.empty(),
                true,
                new ReplicationRequest(
                        true, true, false, Optional.empty(), false, false, true, Optional.empty()),
                true,
                Optional.empty(),
                "",
                Optional.empty(),
                Optional.empty(),
                new AccessRequest(false, false),
                method);
    }
}
