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

/// The set-up of `docs/aws.md`, typed word for word on three new Debian hosts in the stand-in for AWS. Only the ids are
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
                    "rtb-0aaa…",
                    AwsIds.CLIENT_TABLE,
                    "rtb-0bbb…",
                    AwsIds.MAIN_TABLE,
                    " rtb-…",
                    " " + AwsIds.MAIN_TABLE,
                    "eni-…",
                    AwsIds.networkInterface(0),
                    " i-…",
                    " " + AwsIds.instance(0),
                    "eipalloc-…",
                    AwsIds.EIP,
                    "Z…",
                    AwsIds.ZONE,
                    "10.0.1.50",
                    Layout.ONE_ZONE.vip());

    private final ManualPage page = new ManualPage("aws.md");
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
    void inThreeZonesByRouteByElasticIpAndByName() throws IOException {
        install(Layout.ZONES);

        aws(page.codeAfter("(or set `aws_create_missing_route = on`)")).orThrow();
        use("A subnet without a table of its own");
        ALL.forEach(
                host -> hosts.shell(host, page.codeAfter("never sees packets for the address")));
        startAndHandOver(leader ->
                vpc.leadsTo(AwsIds.CLIENT_TABLE).equals(Optional.of(leader))
                        && vpc.leadsTo(AwsIds.MAIN_TABLE).equals(Optional.of(leader)));
        ALL.forEach(hosts::awaitWrites);
        commandsThatTheStandInLacksAreWellFormed();

        use("### Elastic IP");
        startAndHandOver(leader -> vpc.holderOfPublicAddress().equals(Optional.of(leader)));

        use("### Route 53");
        startAndHandOver(leader -> vpc.recorded().equals(List.of(Layout.ZONES.addressOf(leader))));
    }

    @Test
    void inOneZoneBySecondaryAddress() throws IOException {
        install(Layout.ONE_ZONE);

        use("### Secondary private address");

        startAndHandOver(
                leader -> vpc.interfaceHolder(Layout.ONE_ZONE.vip()).equals(Optional.of(leader)));
        ALL.forEach(hosts::awaitWrites);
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

    /// By docs/install.md, but for the start.
    private void install(Layout layout) throws IOException {
        hosts = OperatorHosts.boot(DebianRelease.BOOKWORM, layout);
        vpc = StandInVpc.of(hosts.network());
        hosts.typeOnAll("first-day.sh", "database", "pool");
        List<String> install =
                new ManualPage("install.md").linesAfter("On each host with a Pgpool-II");
        for (int host : ALL) {
            hosts.machine(host)
                    .write("/etc/resolv.conf", "nameserver " + TestHosts.SERVICES + "\n");
            hosts.shell(host, "cd " + BuiltPackages.ON_HOSTS + "\n" + install.getFirst());
            hosts.shell(host, install.get(1) + "\ncp " + CONF + " /root/after-setup");
        }
    }

    /// Stops the nodes, and puts the lines of a method in place of those that `setup` wrote.
    private void use(String heading) {
        String endpoints =
                StandInVpc.endpoints().entrySet().stream()
                        .map(line -> line.getKey() + " = " + line.getValue() + "\n")
                        .collect(Collectors.joining());
        String metadata = "aws_endpoint_url_imds = 'http://" + TestHosts.SERVICES + "'\n";
        for (int host : ALL) {
            String others =
                    hosts.shell(
                            host,
                            "systemctl disable --now -q pgwatchdog; grep -v ^vip_ /root/after-setup");
            hosts.machine(host)
                    .write(
                            "/root/new",
                            others + filled(page.blockAfter(heading)) + endpoints + metadata);
            hosts.shell(host, "cat /root/new >" + CONF + "; systemctl restart pgpool2");
        }
    }

    /// @param leadsTo whether AWS leads clients to that host
    private void startAndHandOver(IntPredicate leadsTo) {
        hosts.shell(0, page.blockAfter("Before the start"));
        ALL.forEach(host -> hosts.shell(host, "systemctl enable --now pgwatchdog"));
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
