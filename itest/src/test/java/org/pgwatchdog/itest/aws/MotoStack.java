package org.pgwatchdog.itest.aws;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.pgwatchdog.itest.cluster.BuiltPackages;
import org.pgwatchdog.itest.net.Layout;
import org.pgwatchdog.itest.net.TestHosts;
import org.pgwatchdog.itest.net.WorkingDirectory;
import org.pgwatchdog.itest.systemd.ManualPage;

/// The stacks of the tutorial in docs/aws/aws.md, created in [Moto] by the tutorial's commands. Their instances run when a test launches
/// them.
public final class MotoStack implements AutoCloseable {
    public static final String VIRTUAL_IP = "192.168.255.1";
    public static final String PRIMARY_IP = "192.168.255.2";
    public static final Duration STEP = Duration.ofMinutes(6);

    private final TestHosts network = TestHosts.create(Layout.ZONES, 3, 0);
    private final WorkingDirectory directory = WorkingDirectory.inMemory(network);
    private final List<StackNode> nodes = new ArrayList<>();
    private Moto moto;
    private MotoVpc vpc;

    /// @param image the root directory of the system that stands for Debian's AMI
    public void create(Path image) throws IOException {
        Files.createSymbolicLink(
                directory.directory("checkout").resolve("conf"), Path.of("../conf").toRealPath());
        Path built = BuiltPackages.file(".deb");
        Files.createSymbolicLink(
                directory
                        .directory("checkout/packaging/target/packages")
                        .resolve(built.getFileName()),
                built.toRealPath());
        moto = new Moto(network);
        var page = new ManualPage("aws/aws.md");
        type(
                page.blockAfter("Then create the network:")
                        + page.blockAfter("and create the cluster:"));
        vpc = new MotoVpc(network, moto, List.of(VIRTUAL_IP, PRIMARY_IP));
        for (int id = 0; id < network.hosts().size(); id++) {
            nodes.add(new StackNode(id, moto, vpc, image, directory.directory("node-" + id)));
        }
    }

    /// Types commands on the client, which is also the administrator's machine. All must succeed.
    public String type(String commands) {
        String prelude =
                """
                export AWS_ACCESS_KEY_ID=test AWS_SECRET_ACCESS_KEY=test AWS_DEFAULT_REGION=%s
                export AWS_EC2_METADATA_DISABLED=true AWS_PAGER=
                aws() { /usr/bin/aws --endpoint-url %s --cli-read-timeout 0 "$@"; }
                cd
                """
                        .formatted(Moto.REGION, Moto.URL);
        return network.client()
                .run(
                        STEP.multipliedBy(2),
                        "env",
                        "-i",
                        "PATH=/usr/bin:/bin",
                        "HOME=" + directory.directory("checkout"),
                        "bash",
                        "-ec",
                        prelude + commands)
                .orThrow()
                .output();
    }

    /// The parameters of each call of `SignalResource`, one call on each line.
    public String signals() {
        return type("python3 -c \"import urllib.request as r; print(r.urlopen('%s/signals').read().decode())\""
                        .formatted(Moto.URL))
                .strip();
    }

    /// From now on, traffic follows moto's routes.
    public void followRoutes() {
        vpc.followRoutes();
    }

    public TestHosts network() {
        return network;
    }

    public Moto moto() {
        return moto;
    }

    public StackNode node(int id) {
        return nodes.get(id);
    }

    public List<StackNode> nodes() {
        return List.copyOf(nodes);
    }

    @Override
    public void close() {
        try (directory;
                network;
                var _ = vpc) {
            nodes.forEach(StackNode::close);
        }
    }
}
