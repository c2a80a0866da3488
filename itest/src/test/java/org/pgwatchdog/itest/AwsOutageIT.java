package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.pgwatchdog.awsstandin.AwsStandIn;
import org.pgwatchdog.awsstandin.fault.FaultEffect;
import org.pgwatchdog.awsstandin.fault.FaultMatch;
import org.pgwatchdog.awsstandin.imds.Announcement;
import org.pgwatchdog.itest.aws.AwsIds;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.net.Netns;
import org.pgwatchdog.itest.net.Safety;

/// The README's cluster with both addresses as secondary addresses, while the API fails or AWS ends an instance. The client's
/// packets go to the interface to which the stand-in has assigned an address. Each step begins with both roles on one host.
/// In CI, [AwsMethodsIT] has an outage of the API, and `HostEndingDaemonTest` has the notices.
@Tag("night")
@RequiresSystemd
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(Steps.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@RunsDatabases
class AwsOutageIT {
    private static final String ADDRESS = "10.77.0.99";

    private InstalledCluster cluster;
    private AwsStandIn aws;
    private PrimaryAddressWatch watch;
    private int holder;
    private int rows;

    @BeforeAll
    void createCluster() throws IOException {
        if (TestEnvironment.isNight()) {
            cluster = InstalledCluster.withDisks(3);
            cluster.createAsInTheReadme();
        } else {
            cluster = new InstalledCluster(3);
            cluster.restoreAsInTheReadme();
        }
        aws = AwsOnClient.start(cluster, "10.77.0.0/24");
        watch = new PrimaryAddressWatch(cluster.network(), ADDRESS);
        cluster.sql(0, RowWriter.SCHEMA);
        cluster.sql(0, "CREATE TABLE acknowledged (n int); GRANT ALL ON acknowledged TO app");
        for (int id : cluster.backends()) {
            cluster.type(id, "pgwatchdog setup --edit-postgresql --primary-ip " + ADDRESS);
            cluster.sh(
                    id,
                    "cat >>/etc/pgwatchdog/pgwatchdog.conf <<'END'\nvip_method = 'aws_secondary_ip'\n"
                            + AwsOnClient.endpoints(id, AwsOnClient.EC2_PORT)
                            + "END");
            cluster.type(id, "systemctl restart pgwatchdog");
        }
        gatherRoles();
    }

    @AfterEach
    void addressWasNeverOnTwoHosts() {
        assertThat(watch.violations()).as(Safety.ONE_PRIMARY_ADDRESS).isEmpty();
    }

    @AfterAll
    void removeCluster() {
        if (watch != null) {
            watch.close();
        }
        if (aws != null) {
            aws.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    @Order(1)
    void aSpotNoticeMovesBothRoles() {
        bothRolesLeaveAfter(
                new Announcement.Interruption("terminate", Instant.now().plusSeconds(120)));
    }

    /// AWS would carry out a withdrawal, but could not undo it.
    @Test
    @Order(2)
    void bothAddressesExpireWithTheQuorumAndReturnWithoutAnAssignment() {
        aws.denials().deny(FaultMatch.action("ec2:AssignPrivateIpAddresses"));
        // On a busy machine, the watchdog of systemd may end a stopped daemon.
        others().forEach(id -> cluster.machine(id).expectDaemonExit());

        others().forEach(id -> signalDaemon(id, "STOP"));
        Await.untilTrue(
                "the expiry",
                InstalledCluster.STEP,
                () -> watch.holders().isEmpty() && cluster.network().holders().isEmpty());
        others().forEach(id -> signalDaemon(id, "CONT"));

        clientsWriteAtTheHolder();
    }

    @Test
    @Order(3)
    void aKilledDaemonWithdrawsNothing() {
        aws.denials().deny(FaultMatch.action("ec2:AssignPrivateIpAddresses"));
        cluster.machine(holder).expectDaemonExit();

        signalDaemon(holder, "KILL");
        Await.untilTrue(
                "the removal", InstalledCluster.STEP, () -> !watch.holders().contains(holder));

        clientsWriteAtTheHolder();
    }

    @Test
    @Order(4)
    void restartsAndAPowerFailureNeedNeitherTheApiNorMetadata() {
        aws.denials().clear();
        aws.faults().add(FaultMatch.action("*"), new FaultEffect.Hang());

        cluster.type(holder, "systemctl restart pgwatchdog");
        clientsWriteAtTheHolder();

        if (TestEnvironment.isNight()) {
            failPowerOfHolder();
        }

        cluster.sh(
                holder, "systemctl restart postgresql@" + cluster.version(holder) + "-main || :");
        clientsWriteAtTheHolder();
    }

    @Test
    @Order(5)
    void aScheduledEventMovesTheRolesOnlyWhenTheAddressesCanFollow() {
        aws.denials().deny(FaultMatch.action("ec2:*"));
        aws.faults().clear();
        Instant start = Instant.now().plusSeconds(240);
        var event =
                new Announcement.Scheduled(
                        List.of(
                                new Announcement.Scheduled.Event(
                                        "instance-event-1",
                                        "system-reboot",
                                        "active",
                                        start,
                                        start.plusSeconds(3600))));

        aws.metadata().announce(AwsIds.instance(holder), List.of(event));
        cluster.await(
                "the refusal",
                () ->
                        Optional.of(
                                        cluster.sh(
                                                holder,
                                                "journalctl -o cat -u pgwatchdog | grep 'about to stop' || :"))
                                .filter(text -> !text.contains("the primary stays here")));
        clientsWriteAtTheHolder();

        // A node that has returned the primary does not accept it again for five minutes.
        aws.denials().clear();
        others().forEach(id -> cluster.type(id, "systemctl restart pgwatchdog"));
        bothRolesLeaveAfter(event);
    }

    private void failPowerOfHolder() {
        cluster.machine(holder).sync();
        // The watch cannot read a host that is being replaced.
        addressWasNeverOnTwoHosts();
        watch.close();
        cluster.lose(holder);
        watch = new PrimaryAddressWatch(cluster.network(), ADDRESS);
        cluster.awaitSuccessorOf(holder);
        cluster.powerOn(holder);
        clientsWriteAtTheHolder();
    }

    private void bothRolesLeaveAfter(Announcement notice) {
        int ending = holder;
        aws.metadata().announce(AwsIds.instance(ending), List.of(notice));

        cluster.awaitSuccessorOf(ending);
        clientWrites(ADDRESS, 5432, others());
        clientWrites(cluster.network().vip(), 9999, others());

        aws.metadata().announce(AwsIds.instance(ending), List.of());
        gatherRoles();
    }

    private void gatherRoles() {
        holder = cluster.primary();
        cluster.expect(cluster.backends(), others().getFirst());
        cluster.awaitCluster(holder);
        String move = "pgwatchdog switchover --to " + holder + " 2>&1 || :";
        cluster.await(
                "the leader beside the primary",
                () -> {
                    Set<Integer> leaders = cluster.network().holders();
                    return leaders.contains(holder)
                            ? Optional.empty()
                            : Optional.of(
                                    leaders.stream()
                                            .map(id -> cluster.sh(id, move))
                                            .toList()
                                            .toString());
                });
        clientsWriteAtTheHolder();
    }

    /// An address also serves clients during an assignment that is going to fail, so the status must agree.
    private void clientsWriteAtTheHolder() {
        long start = System.nanoTime();
        clientWrites(ADDRESS, 5432, List.of(holder));
        clientWrites(cluster.network().vip(), 9999, List.of(holder));
        System.out.printf(
                "itest: both addresses work after %d ms%n",
                (System.nanoTime() - start) / 1_000_000);
        cluster.awaitCluster(holder);
        cluster.awaitStatus(status -> status.contains(ADDRESS + "  on node " + holder));
        assertThat(cluster.sql(holder, "SELECT count(DISTINCT n) FROM acknowledged"))
                .as("SAFETY: no acknowledged row is lost")
                .isEqualTo(String.valueOf(rows));
    }

    private void clientWrites(String address, int port, List<Integer> expectedHosts) {
        String insert = "INSERT INTO acknowledged VALUES (" + ++rows + ")";
        String login =
                "host=%s port=%d dbname=postgres user=app password=secret connect_timeout=3"
                        .formatted(address, port);
        Netns client = cluster.network().client();
        cluster.await(
                "a commit at " + address,
                () -> {
                    var target =
                            aws.world()
                                    .interfaceWith(AwsIds.VPC, address)
                                    .filter(eni ->
                                            expectedHosts.stream()
                                                    .map(AwsIds::networkInterface)
                                                    .anyMatch(eni.id()::equals));
                    if (target.isEmpty()) {
                        return Optional.of(
                                "AWS has not assigned it to any of the hosts " + expectedHosts);
                    }
                    client.ip(
                            "route",
                            "replace",
                            address + "/32",
                            "via",
                            target.get().primaryAddress());
                    return Optional.of(
                                    client.run(
                                            InstalledCluster.STEP,
                                            "timeout",
                                            "10",
                                            VerifyingClient.PSQL,
                                            "-XAtw",
                                            login,
                                            "-c",
                                            insert))
                            .filter(psql -> !psql.succeeded())
                            .map(Command::errors);
                });
    }

    private List<Integer> others() {
        return cluster.backends().stream().filter(id -> id != holder).toList();
    }

    private void signalDaemon(int id, String signal) {
        cluster.sh(id, "systemctl kill --kill-who=main --signal=" + signal + " pgwatchdog || :");
    }
}
