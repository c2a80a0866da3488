package org.pgwatchdog.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.pgwatchdog.itest.cluster.BuiltPackages;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Safety;
import org.pgwatchdog.itest.systemd.DebianRelease;
import org.pgwatchdog.itest.systemd.ManualPage;
import org.pgwatchdog.itest.systemd.OperatorHosts;

/// `docs/start/install.md`, typed word for word on three new Debian hosts with native watchdogs: one gets the package, one the
/// archive, one the container. Each step works on what the one before left. [PackageIT] has the RPM package.
@Tag("night")
@RequiresSystemd
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(Steps.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Isolated("on an overloaded machine, a restart takes longer than the others wait for the leader")
class InstallGuideIT {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final int PACKAGE = 0;
    private static final int ARCHIVE = 1;
    private static final int CONTAINER = 2;
    private static final List<Integer> ALL = List.of(PACKAGE, ARCHIVE, CONTAINER);

    /// These hosts have their root in an overlay, and no controllers of cgroups.
    private static final String PODMAN_IN_NAMESPACES =
            """
            mkdir -p /var/lib/containers && mount -t tmpfs tmpfs /var/lib/containers
            printf '[containers]\\ncgroups = "disabled"\\npids_limit = 0\\ndefault_ulimits = []\\n' >/etc/containers/containers.conf
            """;

    /// The same package with a lower version, so that the real one is an upgrade.
    private static final String EARLIER_PACKAGE =
            """
            dpkg-deb -R pgwatchdog_*.deb /tmp/earlier
            sed -i 's/^Version: .*/Version: 0.0.1-1/' /tmp/earlier/DEBIAN/control
            mkdir /tmp/download && dpkg-deb -Znone -b /tmp/earlier /tmp/download/pgwatchdog_0.0.1.deb
            """;

    private final ManualPage page = new ManualPage("start/install.md");
    private OperatorHosts hosts;
    private String tag;

    @BeforeAll
    void beginWithNatives() throws IOException {
        BuiltPackages.addArchiveAndImage();
        hosts = OperatorHosts.boot(DebianRelease.BOOKWORM);
        hosts.typeOnAll("first-day.sh", "database", "pool");
    }

    @AfterAll
    void close() {
        if (hosts != null) {
            hosts.close();
        }
    }

    @Test
    @Order(1)
    void packageJoins() {
        type(PACKAGE, EARLIER_PACKAGE);

        type(PACKAGE, "cd /tmp/download\n" + page.blockAfter("On each host with a Pgpool-II"));

        awaitCluster(PACKAGE, 2);
    }

    @Test
    @Order(2)
    void archiveJoins() {
        installArchive();

        awaitCluster(ARCHIVE, 1);
    }

    @Test
    @Order(3)
    void containerJoins() {
        type(CONTAINER, PODMAN_IN_NAMESPACES);
        type(CONTAINER, page.blockAfter("Load the image on each host"));
        tag = type(CONTAINER, "podman images --format '{{.Tag}}' localhost/pgwatchdog").strip();

        typeInTag(page.blockAfter("Let `setup` write the rest"));
        typeInTag(page.blockAfter("Restart pgpool, and start pgwatchdog"));

        awaitCluster(PACKAGE, 0);
        type(CONTAINER, page.codeAfter("after a reboot\n\nThen check"));
    }

    @Test
    @Order(4)
    void eachOfThemServesAsLeader() {
        for (int host : List.of(PACKAGE, ARCHIVE)) {
            assertThat(type(host, "pgwatchdog doctor")).containsPattern("\nprimary-fencing +ok");
            assertThat(type(host, "cat /etc/systemd/system/postgres*.d/pgwatchdog.conf"))
                    .contains(" start /var/lib/pgwatchdog ");
        }
        for (int leader : List.of(CONTAINER, ARCHIVE, PACKAGE)) {
            lead(leader);
        }
    }

    @Test
    @Order(5)
    void eachIsUpgradedAndTheVipStays() {
        long daemon = hosts.machine(PACKAGE).mainPid("pgwatchdog").orElseThrow();

        type(ARCHIVE, page.blockAfter("To upgrade the archive"));
        awaitCluster(ARCHIVE, 0);
        type(CONTAINER, page.codeAfter("To upgrade, load the new image"));
        typeInTag(
                page.blockAfter("Restart pgpool, and start pgwatchdog")
                        .replaceFirst("systemctl.*", ""));
        awaitCluster(PACKAGE, 0);
        type(PACKAGE, page.linesAfter("On each host with a Pgpool-II").getFirst());

        awaitCluster(PACKAGE, 0);
        assertThat(hosts.machine(PACKAGE).mainPid("pgwatchdog").orElseThrow()).isNotEqualTo(daemon);
        assertThat(hosts.network().holders()).as(Safety.ONE_HOLDER).containsExactly(PACKAGE);
    }

    @Test
    @Order(6)
    void archiveGivesWayToThePackage() {
        type(ARCHIVE, page.linesAfter("On each host with a Pgpool-II").getFirst());

        type(ARCHIVE, page.blockAfter("To go on with a package instead"));

        awaitCluster(ARCHIVE, 0);
        assertThat(left(ARCHIVE, "grep -rl /opt/pgwatchdog /etc; ls -d /opt/* /usr/local/bin/*"))
                .isEmpty();
        lead(ARCHIVE);
    }

    @Test
    @Order(7)
    void removedPackageLeavesANative() {
        String said =
                type(
                        ARCHIVE,
                        page.linesAfter("### Removal").getFirst().replace("remove", "remove -y"));
        assertThat(hosts.network().holders()).as(Safety.ONE_HOLDER).doesNotContain(ARCHIVE);

        type(ARCHIVE, said.replaceFirst("(?s).*To go back:([^\n]*).*", "$1"));
        type(ARCHIVE, "systemctl restart pgpool2; apt purge -y pgwatchdog");

        awaitCluster(PACKAGE, 1);
        assertNothingLeft(ARCHIVE);
    }

    @Test
    @Order(8)
    void removedArchiveLeavesANative() {
        installArchive();
        awaitCluster(ARCHIVE, 0);
        lead(ARCHIVE);

        type(ARCHIVE, page.blockAfter("To remove the archive"));

        awaitCluster(PACKAGE, 1);
        assertNothingLeft(ARCHIVE);
    }

    @Test
    @Order(9)
    void removedContainerLeavesANative() {
        lead(CONTAINER);

        type(CONTAINER, page.blockAfter("To remove the container"));

        awaitCluster(PACKAGE, 2);
        assertNothingLeft(CONTAINER);
    }

    private void installArchive() {
        type(ARCHIVE, page.blockAfter("## Other Linux systems"));
        List<String> asAbove = page.linesAfter("On each host with a Pgpool-II");
        asAbove.stream().skip(1).forEach(line -> type(ARCHIVE, line));
    }

    private void assertNothingLeft(int host) {
        String search =
                """
                find /etc /opt /usr/local /usr/bin /usr/lib /var/lib -name '*pgwatchdog*' ! -name '*.before-pgwatchdog*' ! -path '/var/lib/containers/*'
                grep -l pgwatchdog /etc/pgpool2/pgpool.conf /etc/pgpool2/pcp.conf
                systemctl list-units --no-legend 'pgwatchdog*'; pgrep -af 'pgwatchdog-[p]rogram'
                """;
        assertThat(left(host, search)).isEmpty();
    }

    private String left(int host, String search) {
        return hosts.machine(host).run(PATIENCE, "sh", "-c", search).output();
    }

    private void lead(int host) {
        Await.untilTrue("one holder", PATIENCE, () -> hosts.network().holders().size() == 1);
        int leader = hosts.network().holders().iterator().next();
        if (leader != host) {
            String where = leader == CONTAINER ? "podman exec pgwatchdog " : "";
            String command =
                    "%1$spgwatchdog switchover --to %2$d || { %1$spgwatchdog explain last --json; false; }";
            type(leader, command.formatted(where, host));
        }
        Await.untilTrue(
                "the virtual IP on host " + host,
                PATIENCE,
                () -> hosts.network().holders().equals(Set.of(host)));
        ALL.forEach(hosts::awaitWrites);
    }

    /// Waits until that host sees a leader and two standbys, so many of them natives, and clients can write.
    private void awaitCluster(int asked, int natives) {
        hosts.awaitStatus(
                asked,
                "three nodes, " + natives + " of them native",
                status ->
                        count(status, "\\d .* (LEADER|STANDBY) .*") == ALL.size()
                                && count(status, "\\d .* LEADER .*") == 1
                                && count(status, "\\d .* native") == natives);
        hosts.awaitWrites(asked);
    }

    private static long count(String status, String line) {
        return status.lines().filter(one -> one.matches(line)).count();
    }

    private void typeInTag(String lines) {
        type(CONTAINER, lines.replace(":TAG", ":" + tag));
    }

    /// Types in the directory that has the packages.
    private String type(int host, String lines) {
        return hosts.shell(host, "cd " + BuiltPackages.ON_HOSTS + "\n" + lines);
    }
}
