package org.pgwatchdog.daemon.reach;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Inet4Address;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pgwatchdog.bridge.conf.SettingsResult;
import org.pgwatchdog.bridge.conf.WatchdogSettings;

/// The replies are simulated, so no frame is sent.
class DuplicateAddressWatchTest {
    private static final Inet4Address VIP = Inet4Address.ofLiteral("203.0.113.10");
    private static final String LEADER = "203.0.113.1";

    private final TestNode node = new TestNode();
    private Set<String> forVip = Set.of();
    private Set<String> forLeader = Set.of();
    private final DuplicateAddressWatch watch =
            new DuplicateAddressWatch(
                    Optional.of(VIP),
                    node.node(),
                    (_, target) -> target.equals(VIP) ? forVip : forLeader);

    @Test
    void onlyALastingDuplicateIsReportedAndSoIsItsEnd() {
        node.leads(0, 1);
        node.holdsVip = true;
        forVip = Set.of("former leader");
        periods(2);
        forVip = Set.of();
        periods(30);
        assertThat(node.told()).isEmpty();
        forVip = Set.of("stranger");
        periods(30);
        assertThat(watch.duplicates()).containsExactly("stranger");
        forVip = Set.of();
        periods(30);
        assertThat(watch.duplicates()).isEmpty();
        assertThat(node.told()).hasSize(2);
        assertThat(node.told().getFirst())
                .startsWith("VIP_DUPLICATE ")
                .contains("203.0.113.10 (MAC address stranger)");
    }

    @Test
    void theInterfacesOfTheLeaderAndProxiesAreNotDuplicates() {
        forVip = Set.of("eth0", "eth1");
        forLeader = Set.of("eth0", "eth1");
        assertThat(watch.others(LEADER, false)).contains(List.of());
        forVip = Set.of("eth0", "eth1", "stranger");
        assertThat(watch.others(LEADER, false)).contains(List.of("stranger"));
        forLeader = Set.of();
        assertThat(watch.others(LEADER, false)).isEmpty();
        forVip = Set.of("proxy");
        forLeader = Set.of("proxy");
        assertThat(watch.others(LEADER, true)).contains(List.of());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "203.0.113.1 | vip_method = 'address' | true",
                "203.0.113.1 | vip_method = 'command' | true",
                "203.0.113.1 | if_up_cmd = '/usr/local/bin/move-address' | false",
                "203.0.113.1 | vip_method = 'address,aws_route_table' | false",
                "127.0.0.1 | vip_method = 'address' | false",
                "localhost | vip_method = 'command' | false"
            })
    void probesAreSentOnlyWhereClientsUseArp(
            String host, String line, boolean probed, @TempDir Path directory) throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve("pgpool.conf"),
                        """
                        hostname0 = '%s'
                        wd_port0 = 9000
                        pgpool_port0 = 9999
                        wd_lifecheck_method = 'external'
                        delegate_ip = '203.0.113.10'
                        vip_interface = 'eth0'
                        aws_route_table_ids = 'rtb-0123456789abcdef0'
                        %s
                        """
                                .formatted(host, line));
        assertThat(WatchdogSettings.load(List.of(file), OptionalInt.of(0)))
                .isInstanceOfSatisfying(
                        SettingsResult.Loaded.class,
                        loaded ->
                                assertThat(
                                                DuplicateAddressWatch.addressOf(loaded.settings())
                                                        .isPresent())
                                        .isEqualTo(probed));
    }

    private void periods(int count) {
        for (int period = 0; period < count; period++) {
            watch.check(node.node().snapshot().orElseThrow());
        }
    }
}
