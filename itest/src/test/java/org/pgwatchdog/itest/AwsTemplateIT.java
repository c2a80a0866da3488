package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.itest.aws.MotoStack;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.net.CondaForge;

/// Static checks of the CloudFormation templates and their boot procedure.
@RequiresHosts
class AwsTemplateIT {
    private static final String CLUSTER = "../conf/cloudformation/cluster.yaml";

    /// Runs a program without a network. In conda-forge's builds of cfn-lint 1.x, the command does not start.
    private static void lint(String program, String... arguments) {
        Path linters =
                CondaForge.install(
                        "linters", "cfn-lint=0.71.1", "python=3.11", "setuptools<80", "shellcheck");
        List<String> offline =
                List.of("unshare", "--net", linters.resolve("bin").resolve(program).toString());
        Command result = Command.run(MotoStack.STEP, Command.joined(offline, List.of(arguments)));
        assertThat(result.exit()).as(result.output() + result.errors()).isZero();
    }

    @Test
    void cfnLintAcceptsTheTemplates() {
        lint("cfn-lint", CLUSTER, "../conf/cloudformation/tutorial-network.yaml");
    }

    @Test
    void shellCheckAcceptsTheBootProcedure() {
        lint("shellcheck", "../packaging/deb/aws-boot");
    }

    @Test
    void theEndpointOfTheTutorialIsInNoSubnetOfANode() throws IOException {
        assertThat(Files.readAllLines(Path.of("../conf/cloudformation/tutorial-network.yaml")))
                .filteredOn(line -> line.contains("SubnetIds: "))
                .singleElement()
                .asString()
                .doesNotContain("!Ref Subnet");
    }

    /// moto ignores these properties.
    @Test
    void allNodesAreAlikeAndKeepTheirEncryptedVolumes() throws IOException {
        String[] parts = Files.readString(Path.of(CLUSTER)).split("  # Node \\d\n|Outputs:", -1);

        assertThat(parts[1])
                .contains(
                        "DeletionPolicy: Retain\n",
                        "UpdateReplacePolicy: Retain\n",
                        "Encrypted: true\n",
                        "HttpTokens: required",
                        "SourceDestCheck: false",
                        "TcpEstablishedTimeout: 86400",
                        "CreationPolicy: {ResourceSignal:",
                        "MaxSize: '1'")
                .doesNotContain("UpdatePolicy", "MultiAttachEnabled");
        for (int node = 1; node < 3; node++) {
            assertThat(parts[node + 1])
                    .isEqualTo(parts[1].replaceAll("(?<=[a-z\\[=-])0", String.valueOf(node)));
        }
    }
}
