package org.pgwatchdog.daemon.parameters;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pgwatchdog.bridge.conf.ConfEdit;
import org.pgwatchdog.bridge.conf.SettingsResult;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.peer.ScriptedChannel;
import org.pgwatchdog.replication.fitness.FindingKind;
import org.pgwatchdog.replication.fitness.Role;
import org.pgwatchdog.replication.rules.HostFinding;

class ParameterComparisonTest {
    private static final String CLUSTER =
            """
            hostname0 = '127.0.0.1'
            wd_port0 = 9000
            pgpool_port0 = 9999
            wd_lifecheck_method = 'external'
            wd_authkey = 'hunter2'
            backend_hostname0 = '127.0.0.1'
            backend_port0 = 5432
            manage_replication = on
            replication_max_loss = 1MB
            delegate_ip = '192.0.2.10'
            primary_ip = '192.0.2.9'
            vip_method = 'aws_route_table'
            vip_interface = 'lo'
            aws_route_table_ids = 'rtb-00000001,rtb-00000002'
            """;
    private static final String WRONG = "vip_method = 'address'";

    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    vip_method = 'address' | VIP_PARAMETER_DIFFERS PRIMARY_ADDRESS_PARAMETER_DIFFERS
                    aws_route_table_ids = 'rtb-00000001' | VIP_PARAMETER_DIFFERS PRIMARY_ADDRESS_PARAMETER_DIFFERS
                    delegate_ip = '192.0.2.11' | VIP_PARAMETER_DIFFERS
                    primary_ip = '' | PRIMARY_ADDRESS_PARAMETER_DIFFERS
                    replication_synchronous = on | SAFETY_PARAMETER_DIFFERS
                    aws_route_table_ids = 'rtb-00000001,rtb-00000002,rtb-00000003' | PARAMETER_DIFFERS
                    backend_failover_priority0 = 2 | PARAMETER_DIFFERS
                    aws_route_table_ids = 'rtb-00000002, rtb-00000001' | ""
                    vip_method = ' AWS_Route_Table' | ""
                    replication_max_loss = 1024kB | ""
                    primary_fencing = true | ""
                    vip_check_interval = 5000ms | ""
                    vip_interface = 'eth7' | ""
                    """)
    void onlyTheMinorityGetsFindings(String line, String kinds) throws IOException {
        var comparison =
                new ParameterComparison(Map.of(0, node(line), 1, node(""), 2, node("")), 0);

        assertThat(
                        comparison.findings(0).stream()
                                .map(one -> one.kind().name())
                                .collect(Collectors.joining(" ")))
                .isEqualTo(kinds);
        assertThat(comparison.report().findings()).isEqualTo(comparison.findings(0));
        assertThat(Role.values())
                .as("a rolling change moves no role")
                .allMatch(role -> role.outage(comparison.findings(0)).isEmpty());
        assertThat(comparison.wrongMethod(0).isPresent())
                .as("both addresses are affected")
                .isEqualTo(comparison.findings(0).size() == 2);
        assertThat(comparison.forNewHost().values()).isEqualTo(node("").values());
    }

    @Test
    void preferredNodeDecidesATieAndAWitnessDoesNotCount() throws IOException {
        NodeParameters witness =
                node(
                        WRONG
                                + "\nlocal_pgpool = off\nwd_priority = 0\nmanage_replication = off\nprimary_ip = ''");
        var comparison =
                new ParameterComparison(Map.of(0, node(WRONG), 1, node(""), 2, witness), 1);

        assertThat(comparison.differences())
                .extracting(ParameterDifference::cause)
                .containsExactly(
                        "vip_method is 'address' on node 0, but 'aws_route_table' on node 1");
    }

    @Test
    void commandsAndTheMethodAddressCanBeMixed() throws IOException {
        var comparison =
                new ParameterComparison(
                        Map.of(0, node(WRONG), 1, node("vip_method = 'command'")), 0);

        assertThat(comparison.findings(1))
                .extracting(HostFinding::kind)
                .containsExactly(FindingKind.PARAMETER_DIFFERS);
    }

    @Test
    void everyPublishedValueCanBeWrittenAgain() throws IOException {
        Map<String, String> values =
                node("leader_deadtime = 6.5\nreplication_slot_limit = '25%'").values();
        String lines =
                values.entrySet().stream()
                        .map(one -> one.getKey() + " = " + ConfEdit.written(one.getValue()))
                        .collect(Collectors.joining("\n"));

        assertThat(node(lines).values()).isEqualTo(values);
    }

    @Test
    void secretsAreNeitherSentNorShown() throws IOException {
        NodeParameters own =
                node(
                        "replication_password = hunter3\nreplication_options = 'sslpassword=hunter4'\non_event_command = hunter5\naws_role_arn = 'arn:aws:iam::123456789012:role/routes'\naws_role_external_id = private");
        var channel = new ScriptedChannel();
        var _ = new ParameterExchange(channel.connect(), () -> own, () -> {});

        assertThat(channel.receive("parameters fetch"))
                .contains("\"private\"")
                .doesNotContain("hunter");
        channel.allowPlaintext();
        assertThat(channel.receive("parameters fetch"))
                .contains("aws_route_table")
                .doesNotContain("\"private\"");
        assertThat(new ParameterComparison(Map.of(0, own, 1, node("")), 1).report().toString())
                .contains("aws_role_external_id on node 0 differs")
                .doesNotContain("private");
    }

    @Test
    void peersAreAskedOnlyAfterAChangeAndAreRememberedWhenLost() throws IOException {
        NodeParameters own = node("");
        List<NodeId> peer = List.of(ScriptedChannel.PEER);
        var channel = new ScriptedChannel();
        var exchange = new ParameterExchange(channel.connect(), () -> own, () -> {});
        channel.failWith(new IOException("timeout"));
        assertThat(exchange.refresh(own, peer)).isEmpty();
        channel.replyWith(
                _ -> "parameters {\"values\":{\"vip_method\":\"address\"},\"written\":[]}");

        assertThat(exchange.refresh(own, peer))
                .containsOnlyKeys(1)
                .isEqualTo(exchange.refresh(own, peer));
        channel.receive("parameters exchange");
        assertThat(exchange.refresh(own, peer)).isEqualTo(exchange.refresh(own, List.of()));
        assertThat(channel.sent())
                .extracting(ScriptedChannel.Sent::text)
                .containsExactly("parameters exchange", "parameters exchange", "parameters fetch");

        channel.replyWith(_ -> "{\"failure\":{}}");
        assertThat(exchange.refresh(own, peer)).as("after a downgrade").isEmpty();
    }

    private NodeParameters node(String lines) throws IOException {
        SettingsResult result =
                WatchdogSettings.load(
                        List.of(
                                Files.writeString(directory.resolve("pgpool.conf"), CLUSTER),
                                Files.writeString(
                                        directory.resolve("pgwatchdog.conf"), lines + "\n")),
                        OptionalInt.of(0));
        assertThat(result).isInstanceOf(SettingsResult.Loaded.class);
        return NodeParameters.of(((SettingsResult.Loaded) result).settings());
    }
}
