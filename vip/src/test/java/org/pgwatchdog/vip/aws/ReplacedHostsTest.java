package org.pgwatchdog.vip.aws;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pgwatchdog.vip.aws.DriftScene.LIMIT;
import static org.pgwatchdog.vip.aws.DriftScene.SUBNET;
import static org.pgwatchdog.vip.aws.DriftScene.TABLE;
import static org.pgwatchdog.vip.aws.DriftScene.eni;
import static org.pgwatchdog.vip.aws.DriftScene.instance;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.awsstandin.world.NetworkInterface;
import org.pgwatchdog.vip.VipLease;
import org.pgwatchdog.vip.VipOutcome;

/// Hosts and network interfaces that were replaced, at a stand-in for AWS.
@Tag("slow")
class ReplacedHostsTest {
    private static final Duration LEASE = Duration.ofSeconds(2);

    private final DriftScene scene = new DriftScene();

    @AfterEach
    void close() {
        scene.close();
    }

    private static VipLease lease(long term) {
        return new VipLease.Remaining(LEASE, Duration.ZERO, term);
    }

    /// Renews the lease while the acquire runs, as the other nodes do for a leader of theirs.
    private static VipOutcome acquireSupported(AwsVirtualIp vip, long term) {
        Thread others =
                Thread.ofVirtual()
                        .start(() -> {
                            try {
                                while (true) {
                                    Thread.sleep(Duration.ofMillis(100));
                                    vip.renew(lease(term));
                                }
                            } catch (InterruptedException _) {
                                Thread.currentThread().interrupt();
                            }
                        });
        try {
            return vip.acquire(LIMIT, lease(term));
        } finally {
            others.interrupt();
        }
    }

    private String record() {
        return scene.aws.world().hostedZones().get(DriftScene.ZONE).toString();
    }

    @Test
    void theFirstTermsOfANewClusterReplaceTheRecordOfTheFormerOne() {
        AwsVirtualIp former = scene.swappedRecord(2);
        assertThat(acquireSupported(former, 42).succeeded()).isTrue();
        assertThat(record()).contains("term=42");

        VipOutcome outcome = acquireSupported(scene.swappedRecord(1), 1);
        assertThat(outcome.succeeded()).as(outcome.detail()).isTrue();
        assertThat(record()).contains("term=1 owner=node1").doesNotContain("term=42");
    }

    @Test
    void aFormerLeaderWhoseLeaseNobodyRenewsLeavesTheRecordToALaterTerm() {
        assertThat(acquireSupported(scene.swappedRecord(2), 42).succeeded()).isTrue();
        VipOutcome outcome = scene.swappedRecord(1).acquire(LIMIT, lease(41));
        assertThat(outcome.succeeded()).as(outcome.detail()).isFalse();
        assertThat(record()).contains("term=42 owner=node2");
    }

    @Test
    void anIsolatedSiteLeavesTheRecordToTheSiteWhoseQuorumWasForced() {
        assertThat(acquireSupported(scene.swappedRecord(2), 1_001_000_000_001L).succeeded())
                .isTrue();
        VipOutcome outcome = acquireSupported(scene.swappedRecord(1), 1_000_000_007L);
        assertThat(outcome.succeeded()).as(outcome.detail()).isFalse();
        assertThat(record()).contains("term=1001000000001 owner=node2");
    }

    @Test
    void theAddressGoesToTheInterfaceThatHasReplacedTheFormerOne(@TempDir Path device)
            throws IOException {
        attach("eni-000000000000000aa", "0a:00:00:00:00:aa", "10.0.1.71");
        Files.writeString(device.resolve("address"), "0a:00:00:00:00:aa\n");
        AwsVirtualIp vip = scene.routes(1, TABLE, Duration.ofSeconds(8), device.toString());
        assertThat(vip.acquire(LIMIT).succeeded()).isTrue();
        assertThat(scene.route(TABLE)).isEqualTo("eni-000000000000000aa");

        scene.aws.change(world -> world.interfaces().remove("eni-000000000000000aa"));
        attach("eni-000000000000000bb", "0a:00:00:00:00:bb", "10.0.1.72");
        Files.writeString(device.resolve("address"), "0a:00:00:00:00:bb\n");
        new DriftBeats(vip).beat();
        assertThat(scene.route(TABLE)).as("repaired").isEqualTo("eni-000000000000000bb");
        assertThat(vip.prepare(LIMIT)).isEmpty();
        assertThat(scene.route(TABLE)).isNotEqualTo(eni(1));
    }

    private void attach(String id, String mac, String ip) {
        scene.aws.change(world ->
                world.interfaces()
                        .put(
                                id,
                                new NetworkInterface(
                                        id,
                                        SUBNET,
                                        mac,
                                        List.of(ip),
                                        true,
                                        Optional.of(
                                                new NetworkInterface.Attachment(
                                                        "eni-attach-1", instance(1), 1)),
                                        Map.of())));
    }
}
