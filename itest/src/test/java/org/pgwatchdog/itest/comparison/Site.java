package org.pgwatchdog.itest.comparison;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.pgwatchdog.itest.net.Await;
import org.pgwatchdog.itest.net.Command;
import org.pgwatchdog.itest.net.Layout;
import org.pgwatchdog.itest.net.TestHosts;
import org.pgwatchdog.itest.net.WorkingDirectory;
import org.pgwatchdog.itest.systemd.SystemdHost;
import org.pgwatchdog.itest.systemd.VolatileDisk;
import org.pgwatchdog.itest.workload.MixedWorkload;

/// Three hosts `pg1` to `pg3` that run one [Product], and a client on the same switch. Hosts are numbered from 0.
final class Site implements AutoCloseable {
    static final List<Integer> ALL = List.of(0, 1, 2);

    /// The port of Pgpool-II and of HAProxy.
    static final int PORT = 9999;

    /// The name of the application's user and database.
    static final String APP = "app";

    static final String PASSWORD = "secret";

    /// The limit for each command, and for the recovery of the cluster.
    static final Duration PATIENCE = Duration.ofMinutes(4);

    /// Puts the databases directly on ext4. The root is an overlay, which ignores `sync_file_range`, and so `checkpoint_flush_after`.
    private static final String MOUNT_DATA =
            """
            cp -a /var/lib/postgresql /run/disk
            echo '/run/disk/postgresql /var/lib/postgresql none bind' >>/etc/fstab
            mount /var/lib/postgresql
            sync -f /run/disk
            """;

    private final Product product;
    private final Path root;
    private final boolean hasVolumes;
    private final Optional<MixedWorkload> workload;
    private boolean isAbandoned;
    private boolean allWaysOpen;
    private Optional<String> primaryAddress = Optional.empty();
    private final Map<Integer, WriteLimit> limits = new ConcurrentHashMap<>();
    private final TestHosts network = TestHosts.create(Layout.SWITCH, ALL.size(), 0);
    private final WorkingDirectory disks = WorkingDirectory.of(network);
    private final Map<Integer, SystemdHost> running = new ConcurrentHashMap<>();

    /// @param root the installed Debian, on top of which each host has its own disk
    Site(Product product, Path root, Row.Kind kind) {
        this.hasVolumes = kind == Row.Kind.LARGE;
        this.workload =
                kind == Row.Kind.MIXED
                        ? Optional.of(new MixedWorkload(network, APP))
                        : Optional.empty();
        this.product = product;
        this.root = root;
    }

    /// Boots the hosts for the first time, and creates the cluster and the application's database.
    void install() {
        String names =
                ALL.stream()
                        .map(host -> address(host) + " " + name(host) + "\n")
                        .collect(Collectors.joining("", "127.0.0.1 localhost\n", ""));
        inParallel(ALL, this::boot);
        inParallel(
                ALL,
                host -> {
                    machine(host).write("/etc/hosts", names);
                    shell(
                            host,
                            "echo " + name(host) + " >/etc/hostname; hostname -F /etc/hostname");
                    if (hasVolumes) {
                        shell(host, MOUNT_DATA);
                    }
                    product.install(this, host);
                });
        int primary = awaitHealth();
        sql(primary, "postgres", "CREATE USER %s PASSWORD '%s'".formatted(APP, PASSWORD)).orThrow();
        sql(primary, "postgres", "CREATE DATABASE %1$s OWNER %1$s".formatted(APP)).orThrow();
        workload.ifPresent(mixed -> mixed.install(machine(primary)));
    }

    /// The workload for which the [Product] must configure the servers; empty if they keep their defaults.
    Optional<MixedWorkload> workload() {
        return workload;
    }

    /// Notes that a server has stayed behind or is damaged, so that no further run uses this cluster.
    void abandon() {
        isAbandoned = true;
    }

    boolean isAbandoned() {
        return isAbandoned;
    }

    static String name(int host) {
        return "pg" + (host + 1);
    }

    static List<Integer> allBut(int host) {
        return ALL.stream().filter(other -> other != host).toList();
    }

    static void inParallel(List<Integer> hosts, IntConsumer action) {
        CompletableFuture.allOf(
                        hosts.stream()
                                .map(host ->
                                        CompletableFuture.runAsync(
                                                () -> action.accept(host),
                                                Thread.ofPlatform().daemon()::start))
                                .toArray(CompletableFuture[]::new))
                .join();
    }

    Product product() {
        return product;
    }

    /// Calls [Product#openAllWays] once, and returns its result.
    Optional<String> openAllWays() {
        if (!allWaysOpen) {
            primaryAddress = product.openAllWays(this);
            allWaysOpen = true;
        }
        return primaryAddress;
    }

    TestHosts network() {
        return network;
    }

    String address(int host) {
        return network.layout().addressOf(host);
    }

    SystemdHost machine(int host) {
        return Optional.ofNullable(running.get(host))
                .orElseThrow(() -> new IllegalStateException(name(host) + " is off"));
    }

    /// Runs a script as root. It must succeed.
    String shell(int host, String script) {
        return machine(host).run(PATIENCE, "sh", "-ec", script).orThrow().output();
    }

    /// Sends a query to the host's own server, as the superuser.
    Command sql(int host, String database, String query) {
        return machine(host).runAs("postgres", "psql", "-XAtq", "-d", database, "-c", query);
    }

    void boot(int host) {
        Path directory = disks.directory(name(host));
        Path disk = hasVolumes ? VolatileDisk.in(directory) : directory;
        running.put(host, SystemdHost.boot(network.renew(host), root, disk));
        if (hasVolumes && WriteLimit.isSupported()) {
            limits.put(host, WriteLimit.on(machine(host)));
        }
    }

    /// The cable goes first, so that the other hosts learn nothing from the end of the processes.
    void powerOff(int host) {
        synchronized (network) {
            network.pullCable(host);
        }
        Optional.ofNullable(limits.remove(host)).ifPresent(WriteLimit::close);
        machine(host).close();
        running.remove(host);
    }

    void reboot(int host) {
        machine(host).shutDown(PATIENCE);
        powerOff(host);
        boot(host);
    }

    /// Ends all faults.
    void repair() {
        List<Integer> off = ALL.stream().filter(host -> !running.containsKey(host)).toList();
        network.heal();
        running.values().forEach(machine -> machine.setFrozen(false));
        inParallel(off, this::boot);
    }

    int vipHolder() {
        return network.holders().iterator().next();
    }

    /// Waits until there is one primary and all three servers give the same answer to a query in the application's database, and
    /// returns that answer.
    ///
    /// The primary's own word is not enough. A former primary that has just been resumed is not in recovery yet, and still lists its
    /// standbys as streaming. It would be taken for the primary whenever its successor fails to answer.
    String awaitReplicatedRows(String query) {
        AtomicReference<String> agreed = new AtomicReference<>("");
        awaitPrimary(primary -> {
            Command rows = sql(primary, APP, query);
            agreed.set(rows.output());
            return allBut(primary).stream()
                    .filter(host -> {
                        Command copy = sql(host, APP, query);
                        return !rows.succeeded()
                                || !copy.succeeded()
                                || !copy.output().equals(rows.output());
                    })
                    .findFirst()
                    .map(host -> name(host) + " does not have the rows of " + name(primary));
        });
        return agreed.get();
    }

    /// Waits until the cluster could survive the next fault, and returns the host of the primary.
    int awaitHealth() {
        return awaitPrimary(this::problem);
    }

    /// Waits until exactly one of the running hosts has a primary, and returns that host.
    int awaitOnlyPrimary() {
        return awaitPrimary(_ -> Optional.empty());
    }

    private int awaitPrimary(IntFunction<Optional<String>> problem) {
        AtomicInteger found = new AtomicInteger();
        Await.until(
                "the recovery of the cluster",
                PATIENCE,
                () -> {
                    List<Integer> primaries = primaries();
                    if (primaries.size() != 1) {
                        return Optional.of("primaries: " + primaries);
                    }
                    found.set(primaries.getFirst());
                    return problem.apply(found.get());
                });
        return found.get();
    }

    private Optional<String> problem(int primary) {
        Set<Integer> holders = network.holders();
        if (holders.size() != 1) {
            return Optional.of("hosts with the virtual IP: " + holders);
        }
        String standbys =
                "SELECT count(*), bool_or(sync_state <> 'async') FROM pg_stat_replication WHERE state = 'streaming'";
        String found = sql(primary, "postgres", standbys).output().strip();
        return found.equals(product.isSynchronous() ? "2|t" : "2|f")
                ? product.problem(machine(primary))
                : Optional.of("streaming standbys, and whether one is synchronous: " + found);
    }

    private List<Integer> primaries() {
        return ALL.stream()
                .filter(running::containsKey)
                .filter(host ->
                        sql(host, "postgres", "SELECT pg_is_in_recovery()").output().equals("f\n"))
                .toList();
    }

    /// The last lines of the journals of the running hosts, and the logs of their servers.
    String logs() {
        return running.values().stream()
                .map(machine ->
                        machine.run("journalctl", "-o", "short-precise", "-n", "2000").output()
                                + machine.serverLogs())
                .collect(Collectors.joining("\n"));
    }

    @Override
    public void close() {
        try (disks;
                network) {
            limits.values().forEach(WriteLimit::close);
            running.values().forEach(SystemdHost::close);
        } finally {
            workload.ifPresent(MixedWorkload::close);
        }
    }
}
