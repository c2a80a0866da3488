package org.pgwatchdog.vip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// The cases of [NamespaceCases] that are about what the end of a command proves.
final class ExitStatusCases {
    private static final String UP = "ip addr add $_IP_$/24 dev eth0";
    private static final String DOWN = "ip addr del $_IP_$/24 dev eth0";

    private ExitStatusCases() {}

    /// An `arping` that ends with 1 as several do, a missing one and a hanging one: the address stays, and the
    /// neighbours learn of it all the same.
    static void arpingProvesNothing() throws Exception {
        String mac = NamespaceCases.sh("cat /sys/class/net/eth0/address").strip();
        Path hanging = NamespaceCases.script("arping", "sleep 300");
        String itself =
                "; arping_cmd failed, so pgwatchdog tried the announcement itself: announced";
        for (String arping : List.of("/bin/false -U", "/no/such/arping -U", hanging + " -U")) {
            NamespaceCases.sh(
                    "ip -n peer neigh replace 10.77.0.100 lladdr 02:00:00:00:00:99 dev eth1 nud stale");
            CommandVirtualIp vip =
                    NamespaceCases.command(
                            NamespaceCases.VIP, UP, DOWN, arping, Duration.ofSeconds(2));

            assertThat(vip.acquire(NamespaceCases.LIMIT))
                    .isEqualTo(
                            new VipOutcome.Held(
                                    "10.77.0.100/24 on eth0"
                                            + (arping.contains("arping") ? "" : itself)));

            assertThat(vip.isHeld()).isTrue();
            await().atMost(Duration.ofSeconds(10))
                    .until(() ->
                            NamespaceCases.sh("ip -n peer neigh show to 10.77.0.100")
                                    .contains(mac));
            assertThat(vip.release(NamespaceCases.LIMIT).succeeded()).isTrue();
        }
    }

    /// A host that freezes while `arping_cmd` runs must not keep the address for good.
    static void theAddressIsLimitedBeforeArpingEnds() throws Exception {
        Path slow = NamespaceCases.script("slow-arping", "sleep 5");
        CommandVirtualIp vip =
                NamespaceCases.command(
                        NamespaceCases.VIP, UP, DOWN, slow + " -U", Duration.ofSeconds(10));
        Thread acquire =
                Thread.ofVirtual()
                        .start(() ->
                                vip.acquire(
                                        NamespaceCases.LIMIT,
                                        new VipLease.Remaining(Duration.ofSeconds(30))));

        await().atMost(Duration.ofSeconds(4))
                .until(() ->
                        NamespaceCases.sh("ip -o addr show dev eth0")
                                .matches("(?s).*10\\.77\\.0\\.100/24 .*valid_lft [123]?\\dsec.*"));
        assertThat(acquire.isAlive()).as("arping_cmd is still running").isTrue();
        acquire.join();
    }

    /// Natives take no notice of it either. A script that did not end may have done half of its work.
    static void aScriptThatFailsToLetGoHasLetGo() throws Exception {
        Path script = NamespaceCases.script("eip", "[ $1 = up ]");
        CommandVirtualIp vip =
                NamespaceCases.command(
                        java.net.InetAddress.ofLiteral("203.0.113.7"),
                        script + " up",
                        script + " down",
                        "",
                        NamespaceCases.LIMIT);
        assertThat(vip.acquire(NamespaceCases.LIMIT).succeeded()).isTrue();

        assertThat(vip.release(NamespaceCases.LIMIT))
                .isEqualTo(
                        new VipOutcome.Released(
                                "203.0.113.7 is gone, although if_down_cmd failed"));
        assertThat(vip.isHeld()).isFalse();
    }
}
