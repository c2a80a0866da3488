package org.pgwatchdog.itest.comparison;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.pgwatchdog.itest.systemd.DebianRelease;
import org.pgwatchdog.itest.systemd.SystemdHost;
import org.pgwatchdog.itest.workload.MixedWorkload;

/// Debian's Patroni with etcd, HAProxy and keepalived. It has `synchronous_mode` and the shortest times that Patroni allows, and
/// uses TLS as the README's cluster does.
public final class PatroniCluster implements Product {
    /// They are installed only in the files of the test hosts.
    private static final String PACKAGES = "patroni,python3-etcd,etcd-server,haproxy,keepalived";

    private static final String CONTROL = "patronictl -c /etc/patroni/config.yml ";

    private static final String ETCD =
            """
            ETCD_NAME=%1$s
            ETCD_LISTEN_PEER_URLS=http://%2$s:2380
            ETCD_INITIAL_ADVERTISE_PEER_URLS=http://%2$s:2380
            ETCD_LISTEN_CLIENT_URLS=http://%2$s:2379
            ETCD_ADVERTISE_CLIENT_URLS=http://%2$s:2379
            ETCD_INITIAL_CLUSTER=%3$s
            """;

    private static final String PATRONI =
            """
            scope: bench
            name: %1$s
            restapi: {listen: '%2$s:8008', connect_address: '%2$s:8008'}
            etcd3: {hosts: '%3$s'}
            watchdog: {mode: 'off'}
            bootstrap:
              dcs:
                ttl: 20
                loop_wait: 1
                retry_timeout: 3
                synchronous_mode: true
                maximum_lag_on_failover: 1048576
                postgresql: {use_pg_rewind: true, parameters: {%5$s}}
            postgresql:
              listen: '*:5432'
              connect_address: '%2$s:5432'
              data_dir: /var/lib/postgresql/%4$s/patroni
              bin_dir: /usr/lib/postgresql/%4$s/bin
              use_unix_socket: true
              parameters:
                unix_socket_directories: /var/run/postgresql
                ssl: 'on'
                ssl_cert_file: /etc/ssl/certs/ssl-cert-snakeoil.pem
                ssl_key_file: /etc/ssl/private/ssl-cert-snakeoil.key
              pg_hba:
                - local all all peer
                - local replication all peer
                - host all all all scram-sha-256
                - host replication all all scram-sha-256
              authentication:
                superuser: {username: postgres, password: bench}
                replication: {username: replicator, password: bench}
            """;

    private static final String HAPROXY =
            """
            defaults
              mode tcp
              timeout connect 4s
              timeout client 30m
              timeout server 30m
            listen primary
              bind *:%d
              option httpchk
              default-server inter 500ms fall 2 rise 1 on-marked-down shutdown-sessions
            %s
            """;

    private static final String KEEPALIVED =
            """
            vrrp_instance bench {
              state BACKUP
              nopreempt
              interface eth0
              virtual_router_id 7
              priority %d
              advert_int 1
              virtual_ipaddress {
                %s/24
              }
            }
            """;

    @Override
    public void install(Site site, int host) {
        Map<String, String> settings =
                site.workload().map(MixedWorkload::settings).orElse(Map.of());
        configure(
                site.machine(host), host, site::address, site.network().vip(), Site.PORT, settings);
        site.shell(
                host,
                "pg_dropcluster $(ls /usr/lib/postgresql) main; systemctl enable --now --no-block etcd patroni haproxy keepalived");
    }

    /// Installs the release with these programs, unless that has been done.
    static Path image(DebianRelease release) throws IOException {
        return release.root("comparison-" + release.codename(), PACKAGES);
    }

    /// Writes the configuration files of one of three hosts.
    ///
    /// @param port the port of HAProxy
    public static void configure(
            SystemdHost machine, int host, IntFunction<String> addresses, String vip, int port) {
        configure(machine, host, addresses, vip, port, Map.of());
    }

    private static void configure(
            SystemdHost machine,
            int host,
            IntFunction<String> addresses,
            String vip,
            int port,
            Map<String, String> settings) {
        String version = machine.run("ls", "/usr/lib/postgresql").orThrow().output().strip();
        String parameters =
                settings.entrySet().stream()
                        .map(setting -> setting.getKey() + ": '" + setting.getValue() + "'")
                        .collect(Collectors.joining(", "));
        String name = Site.name(host);
        String address = addresses.apply(host);
        String peers =
                forAll(",", id -> Site.name(id) + "=http://" + addresses.apply(id) + ":2380");
        String stores = forAll(",", id -> addresses.apply(id) + ":2379");
        String server = "  server %s %s:5432 check port 8008";
        String servers = forAll("\n", id -> server.formatted(Site.name(id), addresses.apply(id)));
        machine.write("/etc/default/etcd", ETCD.formatted(name, address, peers));
        machine.write(
                "/etc/patroni/config.yml",
                PATRONI.formatted(name, address, stores, version, parameters));
        machine.write("/etc/haproxy/haproxy.cfg", HAPROXY.formatted(port, servers));
        machine.write("/etc/keepalived/keepalived.conf", KEEPALIVED.formatted(100 - host, vip));
    }

    private static String forAll(String separator, IntFunction<String> text) {
        return Site.ALL.stream().map(text::apply).collect(Collectors.joining(separator));
    }

    @Override
    public boolean isSynchronous() {
        return true;
    }

    @Override
    public Optional<String> problem(SystemdHost primary) {
        String members = primary.run("sh", "-c", CONTROL + "list").output();
        long running =
                members.lines().filter(line -> line.matches(".* (running|streaming) .*")).count();
        return running == Site.ALL.size() && members.contains("Sync Standby")
                ? Optional.empty()
                : Optional.of(members);
    }

    @Override
    public String switchover(int successor) {
        return CONTROL + "switchover --force --candidate " + Site.name(successor);
    }

    /// Its pg_hba.conf admits every client from the start.
    @Override
    public Optional<String> openAllWays(Site site) {
        return Optional.empty();
    }

    @Override
    public List<String> units() {
        return List.of("patroni", "etcd");
    }
}
