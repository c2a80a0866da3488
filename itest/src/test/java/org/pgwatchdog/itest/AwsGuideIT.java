package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.awsstandin.AwsStandIn;
import org.pgwatchdog.awsstandin.api.CallLog;
import org.pgwatchdog.itest.aws.AwsIds;
import org.pgwatchdog.itest.aws.StandInVpc;
import org.pgwatchdog.itest.cluster.BuiltPackages;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.net.Layout;
import org.pgwatchdog.itest.net.TestHosts;
import org.pgwatchdog.itest.systemd.DebianRelease;
import org.pgwatchdog.itest.systemd.ManualPage;
import org.pgwatchdog.itest.systemd.OperatorHosts;

/// The set-up of `docs/aws/aws.md`, typed word for word on three new Debian hosts in the stand-in for AWS. Only the ids are
/// filled in, and the endpoints added.
@Tag("night")
@RequiresSystemd
@RunsDatabases
class AwsGuideIT {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final List<Integer> ALL = List.of(0, 1, 2);
    private static final String CONF = "/etc/pgwatchdog/pgwatchdog.conf";

    /// The exit code of the aws command when it has accepted its words, and the service has refused the call.
    private static final int REFUSED_BY_SERVICE = 254;

    private static final Map<String, String> IDS =
            Map.of(
                    " rtb-…",
                    " " + AwsIds.MAIN_TABLE,
                    " i-…",
                    " " + AwsIds.instance(0),
                    "eipalloc-…",
                    AwsIds.EIP,
                    "Z…",
                    AwsIds.ZONE,
                    "10.0.1.50",
                    Layout.ONE_ZONE.vip());

    private final ManualPage page = new ManualPage("aws/aws.md");
    @TempDir Path desk;
    private OperatorHosts hosts;
    private StandInVpc vpc;

    @AfterEach
    void close() {
        if (vpc != null) {
            vpc.close();
        }
        if (hosts != null) {
            hosts.close();
        }
    }

    @Test
    void newClusterInThreeZonesByRouteAndByName() throws IOException {
        install(Layout.ZONES);
        ALL.forEach(hosts::createDatabase);
        ALL.forEach(host -> vpc.byHand().sourceDestCheck(host, true));
        List.of(AwsIds.CLIENT_TABLE, AwsIds.SPARE_TABLE).forEach(vpc.byHand()::unroute);
        String setup =
                new ManualPage("../README.md")
                        .linesAfter("**A new cluster**")
                        .get(1)
                        .replace("--vip 192.0.2.10", options("### Route tables", 2));
        assertThatOnlyAnInstanceCallsAws(setup);

        for (int host : List.of(0, 1)) {
            String start = setup(host, setup);
            hosts.shell(host, page.blockAfter("Before the start"));
            hosts.shell(host, start);
        }
        hosts.awaitStatus(
                0, "service by two nodes", status -> status.contains("served: a writable primary"));
        hosts.shell(
                2, setup(2, "pgwatchdog setup --join --nodes pg1,pg2,pg3 --edit-aws --authkey"));
        assertThat(vpc.writesOf(2))
                .map(CallLog.Entry::action)
                .containsExactly("ec2:ModifyNetworkInterfaceAttribute");
        hosts.awaitBackends(0, "up primary", "up standby", "up standby");
        hosts.shell(0, "runuser -u postgres -- psql -c \"CREATE USER app PASSWORD 'secret'\"");

        handOver(leader ->
                vpc.leadsTo(AwsIds.CLIENT_TABLE).equals(Optional.of(leader))
                        && vpc.leadsTo(AwsIds.MAIN_TABLE).equals(Optional.of(leader)));
        assertThat(setup(0, setup)).startsWith("nothing");
        awaitWrites(Layout.ZONES.vip(), StandInVpc.PRIMARY_ADDRESS);
        commandsThatTheStandInLacksAreWellFormed();

        for (int host : ALL) {
            String restart = setup(host, "pgwatchdog setup " + options("### Route 53", 2));
            assertThat(restart).startsWith("systemctl restart pgwatchdog");
            hosts.shell(host, restart);
        }
        handOver(leader -> vpc.recorded().equals(List.of(Layout.ZONES.addressOf(leader))));
        awaitWrites(AwsIds.RECORD, "primary.example.internal");
    }

    /// The stand-in also has the default address of the metadata service in this network, so a call would succeed.
    private void assertThatOnlyAnInstanceCallsAws(String setup) {
        assertThat(hosts.shell(0, "sed -i /_imds/d " + CONF + "; ! echo key | " + setup))
                .contains("not configuring a running EC2 instance");
        hosts.machine(0).write(CONF, StandInVpc.configuration());
    }

    @Test
    void existingPoolsInOneZoneBySecondaryAddressAndByElasticIp() throws IOException {
        install(Layout.ONE_ZONE);
        hosts.typeOnAll("first-day.sh", "database", "pool");
        use("### Secondary private address");
        handOver(leader -> vpc.interfaceHolder(Layout.ONE_ZONE.vip()).equals(Optional.of(leader)));
        ALL.forEach(hosts::awaitWrites);

        use("### Elastic IP");
        handOver(leader -> vpc.holderOfPublicAddress().equals(Optional.of(leader)));
    }

    /// It has no transit gateways, reservations and roles: the aws command must at least accept the words.
    private void commandsThatTheStandInLacksAreWellFormed() throws IOException {
        Files.writeString(desk.resolve("policy.json"), hosts.shell(0, "pgwatchdog iam-policy"));
        String others =
                page.codeAfter("The gateway leads the address to that VPC:")
                        + "\n"
                        + page.codeAfter("once for each of its tables:")
                        + "\n"
                        + page.blockAfter("Reserve the address")
                        + page.blockAfter("A new role gets it").replace("\\\n", "");
        List<String> commands = others.lines().filter(line -> line.startsWith("aws ")).toList();
        assertThat(commands).hasSize(8);
        for (String command : commands) {
            Command typed = aws(command);
            assertThat(typed.exit()).as("%s", typed).isIn(0, REFUSED_BY_SERVICE);
        }
    }

    private void install(Layout layout) throws IOException {
        hosts = OperatorHosts.boot(DebianRelease.BOOKWORM, layout);
        vpc = StandInVpc.withPrimaryAddress(hosts.network());
        hosts.addNames();
        String install =
                new ManualPage("start/install.md")
                        .linesAfter("On each host with a Pgpool-II")
                        .getFirst();
        for (int host : ALL) {
            hosts.machine(host)
                    .write("/etc/resolv.conf", "nameserver " + TestHosts.SERVICES + "\n");
            hosts.shell(
                    host, "systemctl start pgpool2; cd " + BuiltPackages.ON_HOSTS + "\n" + install);
            hosts.machine(host).write(CONF, StandInVpc.configuration());
        }
    }

    /// The options of a method. Their second line has the primary address.
    private String options(String heading, int lines) {
        return page.linesAfter(heading).stream()
                .limit(lines)
                .map(line -> filled(line.replaceFirst("#.*", "")))
                .collect(Collectors.joining(" "));
    }

    /// Returns the next command, which must be the last line.
    private String setup(int host, String command) {
        String last =
                hosts.shell(host, "echo '" + InstalledCluster.KEY + "' | " + command)
                        .lines()
                        .toList()
                        .getLast();
        assertThat(last).startsWith("next: ");
        return last.substring("next: ".length());
    }

    private void use(String heading) {
        String command = "pgwatchdog setup --edit-pgpool " + options(heading, 1);
        List<String> next = ALL.stream().map(host -> setup(host, command)).toList();
        ALL.forEach(host -> hosts.shell(host, next.get(host)));
    }

    private void awaitWrites(String pool, String primary) {
        for (String server : List.of(pool + ":9999", primary + ":5432")) {
            String url = "postgresql://app:secret@" + server + "/postgres?connect_timeout=5";
            Await.until(
                    "writes at " + server,
                    PATIENCE,
                    () ->
                            Optional.of(
                                            hosts.network()
                                                    .client()
                                                    .run(
                                                            PATIENCE,
                                                            "psql",
                                                            url,
                                                            "-Xc",
                                                            "CREATE TEMP TABLE written ()"))
                                    .filter(done -> !done.succeeded())
                                    .map(Command::errors));
        }
    }

    /// @param leadsTo whether AWS leads clients to that host
    private void handOver(IntPredicate leadsTo) {
        hosts.awaitStatus(
                0,
                "a leader and two standbys",
                status -> status.contains(" LEADER ") && status.split(" STANDBY ").length > 2);
        Await.untilTrue(
                "the way to a leader", PATIENCE, () -> ALL.stream().anyMatch(leadsTo::test));
        int first =
                Integer.parseInt(
                        hosts.status(0).replaceFirst("(?ms).*^(\\d) [^\n]* LEADER .*", "$1"));
        Await.untilTrue("the way to the leader", PATIENCE, () -> leadsTo.test(first));
        int next = (first + 1) % ALL.size();

        hosts.shell(first, "pgwatchdog switchover --to " + next);

        Await.untilTrue("the way to the next leader", PATIENCE, () -> leadsTo.test(next));
        hosts.shell(next, "pgwatchdog status; pgwatchdog doctor");
    }

    /// Types a command on the operator's own machine, which has the aws command and a key.
    private Command aws(String command) {
        String shell =
                """
                cd %s
                export HOME=$PWD AWS_EC2_METADATA_DISABLED=true AWS_DEFAULT_REGION=%s AWS_ACCESS_KEY_ID=%s AWS_SECRET_ACCESS_KEY=%s
                aws() { /usr/bin/aws --no-cli-pager --endpoint-url %s "$@"; }
                """
                        .formatted(
                                desk,
                                AwsIds.REGION,
                                AwsStandIn.TEST_KEY_ID,
                                AwsStandIn.TEST_SECRET,
                                StandInVpc.ec2Url());
        Command typed = hosts.network().client().run(PATIENCE, "sh", "-c", shell + filled(command));
        System.out.printf("itest: $ %s%n%s%s", filled(command), typed.output(), typed.errors());
        return typed;
    }

    private static String filled(String text) {
        String filled = text;
        for (Map.Entry<String, String> id : IDS.entrySet()) {
            filled = filled.replace(id.getKey(), id.getValue());
        }
        return filled.replace("…", "0123456789abcdef0");
    }
}
