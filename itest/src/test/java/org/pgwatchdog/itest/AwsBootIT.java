package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.pgwatchdog.itest.aws.Moto;
import org.pgwatchdog.itest.aws.MotoStack;
import org.pgwatchdog.itest.aws.StackNode;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.net.Safety;
import org.pgwatchdog.itest.systemd.ManualPage;

/// The stack of the tutorial in moto, and the decisions of the boot procedure on its node 0, whose peers never run.
@RequiresSystemd
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(Steps.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class AwsBootIT {
    /// The test starts each further attempt itself.
    private static final String ONE_ATTEMPT =
            """
            mkdir /etc/systemd/system/pgwatchdog-stack.service.d
            printf '[Service]\\nRestart=no\\n' >/etc/systemd/system/pgwatchdog-stack.service.d/test.conf
            """;

    private static final String FILES = "/srv/pgwatchdog/files";
    private static final String NOT_FORMATTED = "SAFETY: a used volume is never formatted";

    private MotoStack stack;
    private StackNode node;
    private int logLength;

    @BeforeAll
    void createStack() throws IOException {
        stack = new MotoStack();
        stack.create(Path.of("/"));
        node = stack.node(0);
    }

    @AfterAll
    void removeStack() {
        stack.close();
    }

    @Test
    @Order(1)
    void theSecurityGroupOpensTheDocumentedPorts() throws IOException {
        String required =
                Files.readString(Path.of("../docs/operate/ports.md"))
                        .replaceFirst("(?s).*## Required ports(.*?)\n## .*", "$1");
        Moto.Element group =
                stack.moto()
                        .ec2("DescribeSecurityGroups")
                        .all("//item[starts-with(groupName, 'pg-SecurityGroup')]")
                        .getFirst();
        var expected =
                new ArrayList<>(
                        List.of(
                                "tcp 9999-9999 10.0.9.0/24",
                                "tcp 5432-5432 10.0.9.0/24",
                                "tcp 22-22 10.0.9.0/24"));
        Pattern.compile("\\| (TCP|UDP) (\\d+) ")
                .matcher(required)
                .results()
                .forEach(port ->
                        expected.add(
                                "%s %s-%<s %s"
                                        .formatted(
                                                port.group(1),
                                                port.group(2),
                                                group.text("groupId"))));

        List<String> rules = new ArrayList<>();
        for (Moto.Element rule : group.all("ipPermissions/item")) {
            for (String source : rule.texts(".//groupId | .//cidrIp")) {
                rules.add(
                        "%s %s-%s %s"
                                .formatted(
                                        rule.text("ipProtocol"),
                                        rule.text("fromPort"),
                                        rule.text("toPort"),
                                        source));
            }
        }

        assertThat(rules)
                .usingElementComparator(String.CASE_INSENSITIVE_ORDER)
                .containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    @Order(2)
    void aDamagedPackageIsNotInstalled() {
        node.launch(
                ONE_ATTEMPT
                        + "echo '[ ! -e pgwatchdog.deb ] || echo >>pgwatchdog.deb' >>/usr/local/bin/aws");

        assertThat(awaitAttempt()).contains("pgwatchdog.deb: FAILED");
        assertThat(node.machine().path("/usr/lib/pgwatchdog")).doesNotExist();
        node.sh("sed -i '$d' /usr/local/bin/aws");
    }

    @Test
    @Order(3)
    void aVolumeWithOtherDataIsNotFormatted() {
        Command.mustRun("/sbin/mkfs.ext4", "-q", "-L", "other", node.device());

        assertRefused("because it contains other data: ext4 other");
    }

    @Test
    @Order(4)
    void theFirstVolumeCreatesTheClusterAlsoIfItsBootIsInterrupted() {
        node.sh("wipefs -a /dev/nvme1n1");
        assertThat(
                        attemptWith(
                                "pg_createcluster",
                                "mkdir -p /var/lib/postgresql/15/main/base; exit 1"))
                .contains("formatting");
        assertThat(attemptWith("pgwatchdog", "/usr/bin/pgwatchdog \"$@\"; exit 1"))
                .contains("part of a new cluster", "next: ")
                .doesNotContain("formatting");
        assertDaemonCannotStart();

        assertThat(attempt()).contains("part of a new cluster", "has started its services");
        node.sh("systemctl start pgwatchdog; systemctl is-active pgwatchdog");
        assertThat(node.sh("findmnt -no SOURCE /var/lib/pgwatchdog")).contains("/dev/nvme1n1");
        node.sh("systemctl stop pgwatchdog; systemctl stop pgpool2 'postgresql@*'");
    }

    @Test
    @Order(5)
    void theKeyIsOnlyOnTheDataVolume() {
        String key =
                stack.type(
                                "aws ssm get-parameter --name /pgwatchdog/pg/key --with-decryption --query Parameter.Value --output text")
                        .strip();

        assertThat(key)
                .hasSize(64)
                .isEqualTo(node.sh("cat " + FILES + "/etc/pgwatchdog/authkey").strip());
        assertThat(node.userData()).doesNotContain(key).hasSizeLessThan(16_384);
        assertThat(
                        node.sh(
                                "journalctl -o export; cat /var/log/postgresql/*.log /var/lib/pgwatchdog-stack/*"))
                .doesNotContain(key);
    }

    @Test
    @Order(6)
    void theRoleHasThePolicyThatIamPolicyPrints() {
        String role = stack.moto().iam("ListRoles").text("//RoleName");
        String policy =
                stack.moto()
                        .iam("GetRolePolicy", "RoleName=" + role, "PolicyName=pgwatchdog")
                        .text("//PolicyDocument");
        JsonElement granted =
                withoutOrder(
                        JsonParser.parseString(URLDecoder.decode(policy, StandardCharsets.UTF_8)));

        // On a busy machine, the command can miss the metadata, and prints a wider policy.
        Await.until(
                "the policy " + granted,
                Command.PATIENCE,
                () ->
                        Optional.of(
                                        node.machine()
                                                .run("pgwatchdog", "iam-policy")
                                                .orThrow()
                                                .output())
                                .filter(printed ->
                                        !withoutOrder(JsonParser.parseString(printed))
                                                .equals(granted)));
    }

    /// IAM treats the resources of a statement as a set.
    private static JsonElement withoutOrder(JsonElement policy) {
        for (JsonElement statement : policy.getAsJsonObject().getAsJsonArray("Statement")) {
            if (statement.getAsJsonObject().get("Resource") instanceof JsonArray resources) {
                var sorted = new JsonArray();
                resources.asList().stream()
                        .map(JsonElement::getAsString)
                        .distinct()
                        .sorted()
                        .forEach(sorted::add);
                statement.getAsJsonObject().add("Resource", sorted);
            }
        }
        return policy;
    }

    @Test
    @Order(7)
    void theIdentityOfAnotherNodeIsRefused() {
        forgetVolume();
        node.sh("sed -i s/node=0/node=1/ /var/lib/pgwatchdog-stack/node");
        assertThat(attempt()).contains("this instance is not node 1");

        node.sh("ip address add 10.0.2.10/32 dev lo");
        assertThat(attempt()).contains("the files belong to node 0");
        assertDaemonCannotStart();
        node.sh(
                "ip address del 10.0.2.10/32 dev lo; sed -i s/node=1/node=0/ /var/lib/pgwatchdog-stack/node");
    }

    @Tag("night")
    @Test
    @Order(8)
    void theFirstPrimaryCreatesNoSecondClusterWhenItsDataIsGone() {
        node.sh("rm -r " + FILES);

        String log = attempt();

        assertThat(log).as(Safety.ONE_PRIMARY).doesNotContain("part of a new cluster");
        assertThat(log).contains("--join needs a running cluster");
        assertDaemonCannotStart();

        // A stack is in the same state if it has the name of one that was rolled back.
        node.sh(
                "systemctl stop pgwatchdog-stack-signal; cd /var/lib/pgwatchdog-stack; sh ./signal 0");
        assertThat(stack.signals())
                .contains(
                        "LogicalResourceId=Group0", "UniqueId=" + node.instance(), "Status=FAILURE")
                .doesNotContain("SUCCESS");
        assertThat(stack.type(new ManualPage("aws/aws-stack.md").blockAfter("To see the reason:")))
                .contains("was written for another volume");
    }

    @Tag("night")
    @Test
    @Order(9)
    void aUsedVolumeWithoutItsSuperblockIsNotFormatted() {
        forgetVolume();
        node.sh("wipefs -a /dev/nvme1n1");
        assertRefused("because it has been used");

        node.sh("sed -i '1a echo no response >&2; exit 255' /usr/local/bin/aws");
        assertRefused("no response");
    }

    /// Returns the instance to the state after the installation of its packages.
    private void forgetVolume() {
        node.sh(
                "systemctl stop 'postgresql@*'; umount --all-targets /dev/nvme1n1; rm -f /run/pgwatchdog-stack/* /var/lib/pgwatchdog-stack/prepared");
    }

    private void assertRefused(String reason) {
        String checksum = "head -c 1M " + node.device() + " | cksum";
        String before = Command.mustRun("sh", "-c", checksum);
        String log = attempt();
        assertThat(Command.mustRun("sh", "-c", checksum)).as(NOT_FORMATTED).isEqualTo(before);
        assertThat(log).contains(reason);
        assertDaemonCannotStart();
    }

    private void assertDaemonCannotStart() {
        node.sh("systemctl start pgwatchdog");
        assertThat(node.machine().property("pgwatchdog", "ActiveState")).isEqualTo("inactive");
    }

    /// An attempt in which a script takes the place of a program.
    private String attemptWith(String program, String script) {
        String file = "/usr/local/bin/" + program;
        node.machine().write(file, "#!/bin/sh\n" + script + "\n");
        node.sh("chmod 755 " + file);
        String log = attempt();
        node.sh("rm " + file);
        return log;
    }

    private String attempt() {
        node.sh("systemctl restart " + StackNode.UNIT);
        return awaitAttempt();
    }

    /// Returns what the attempt has logged.
    private String awaitAttempt() {
        Await.untilSparingly(
                "the end of the boot procedure",
                MotoStack.STEP,
                () ->
                        Optional.of(node.machine().property(StackNode.UNIT, "SubState"))
                                .filter(state -> !state.matches("exited|failed")));
        String log =
                node.sh("journalctl --sync; journalctl -o cat -t " + StackNode.UNIT)
                        .substring(logLength);
        logLength += log.length();
        return log;
    }
}
