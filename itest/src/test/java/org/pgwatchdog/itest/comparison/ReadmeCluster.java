package org.pgwatchdog.itest.comparison;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.itest.systemd.ManualPage;
import org.pgwatchdog.itest.systemd.SystemdHost;

/// The cluster that the README's commands create.
///
/// @param deb the Debian package of pgwatchdog
/// @param isSynchronous if false, `setup` gets the option `--asynchronous`
record ReadmeCluster(Path deb, boolean isSynchronous) implements Product {
    private static final String SETUP = "pgwatchdog setup ";
    private static final String PRIMARY_ADDRESS = "10.77.0.99";

    @Override
    public void install(Site site, int host) {
        site.machine(host).copy(deb, "/root/pgwatchdog_measured.deb", "0644");
        // Each host gets a database of its own, on the default port even if this machine uses that
        // port.
        site.shell(
                host,
                "v=$(ls /usr/lib/postgresql); pg_dropcluster $v main; pg_createcluster $v main; systemctl daemon-reload");
        site.workload().ifPresent(mixed -> mixed.configureDebianServer(site.machine(host)));
        // Debian's packages enable these units, but a test host begins without any.
        site.shell(host, "systemctl enable --now postgresql pgpool2");
        for (String line : new ManualPage("../README.md").linesAfter("**A new cluster**")) {
            String command =
                    line.replace("192.0.2.10", site.network().vip())
                            .replace(SETUP, isSynchronous ? SETUP : SETUP + "--asynchronous ");
            site.shell(host, "cd /root; echo 'the key of this cluster' | { " + command + "; }");
        }
        site.workload().ifPresent(mixed -> mixed.admitToDebianServer(site.machine(host)));
    }

    @Override
    public Optional<String> problem(SystemdHost primary) {
        String status = primary.run("pgwatchdog", "status").output();
        long up = status.lines().filter(line -> line.matches(".*:5432 +up .*")).count();
        long nodes =
                status.lines().filter(line -> line.matches(".*:9000 +(LEADER|STANDBY) .*")).count();
        return up == Site.ALL.size() && nodes == up && status.contains("Failover: ready")
                ? Optional.empty()
                : Optional.of(status);
    }

    @Override
    public String switchover(int successor) {
        return "pgwatchdog database switchover --to " + successor;
    }

    @Override
    public Optional<String> openAllWays(Site site) {
        String addAddress =
                new ManualPage("connect/primary-address.md")
                        .blockAfter("Then run these commands on each host")
                        .replace("192.0.2.9", PRIMARY_ADDRESS);
        String addPassword =
                "echo %s:TEXT%s >>/etc/pgpool2/pool_passwd; systemctl reload pgpool2\n"
                        .formatted(Site.APP, Site.PASSWORD);
        // The cluster is not healthy while the hosts have different passwords.
        for (int host : Site.ALL) {
            site.shell(host, addPassword);
        }
        for (int host : Site.ALL) {
            site.shell(host, addAddress);
            site.awaitHealth();
        }
        // An earlier row may have separated the roles.
        int primary = site.awaitHealth();
        if (site.vipHolder() != primary) {
            site.shell(site.vipHolder(), "pgwatchdog switchover --to " + primary);
            site.awaitHealth();
        }
        return Optional.of(PRIMARY_ADDRESS);
    }

    @Override
    public List<String> units() {
        return List.of("pgwatchdog");
    }
}
