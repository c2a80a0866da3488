package org.pgwatchdog.daemon.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.pgwatchdog.bridge.conf.SettingsDiff;
import org.pgwatchdog.bridge.conf.SettingsResult;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.MembershipStatus;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.core.model.QuorumStatus;
import org.pgwatchdog.core.model.WatchdogState;
import org.pgwatchdog.daemon.failover.OrderJson;
import org.pgwatchdog.daemon.peer.PeerRequests;
import org.pgwatchdog.daemon.peer.RequestChannel;
import org.pgwatchdog.daemon.servicefiles.FileEdits;
import org.pgwatchdog.daemon.servicefiles.RootRequests;
import org.pgwatchdog.daemon.servicefiles.ServiceHost;
import org.pgwatchdog.daemon.wiring.RunOptions;
import org.pgwatchdog.replication.ConfigurationChange;
import org.pgwatchdog.replication.configuration.StoredChange;

/// A node with real files, whose requests to root are carried out in this process. Pgpool-II is installed, but does not run.
final class ServiceNode
        implements RequestChannel, RootRequests, ServiceHost.Reloader, ServiceChanges.Servers {
    static final String POOL =
            """
            # The operator's comment.
            num_init_children = 46   # for the shop
            reserved_connections = 1
            connection_cache = off
            enable_pool_hba = on
            sr_check_user = 'checker'
            backend_hostname0 = '127.0.0.1'
            backend_port0 = 5432
            """;
    static final String RULES = "host all all all scram-sha-256\n";

    final ConfigurationStore store;
    final ServiceKeeper keeper;
    final List<String> events = new ArrayList<>();
    final List<String> serverChanges = new ArrayList<>();
    boolean isPermitted = true;
    boolean canWrite = true;
    boolean isEarlierRelease;
    String obstacle = "";
    Runnable beforeWrite = () -> {};

    private final int id;
    private final Path directory;
    private final Map<Integer, ServiceNode> running;
    private final StoreExchange exchange;
    private final ServiceRequests requests;
    private final ServicePeers peers;
    private WatchdogSettings settings;
    private BiFunction<NodeId, byte[], byte[]> handler;

    /// Creates the files unless they exist.
    ServiceNode(int id, Path directory, Map<Integer, ServiceNode> running) throws IOException {
        this.id = id;
        this.directory = directory;
        this.running = running;
        if (Files.notExists(directory)) {
            createFiles();
        }
        settings = read();
        var channel = new PeerRequests(NodeId.of(id), () -> this);
        store = new ConfigurationStore(file("store"), NodeId.of(id));
        exchange =
                new StoreExchange(
                        store,
                        channel,
                        NodeId.of(id),
                        () -> IntStream.range(0, 3).mapToObj(NodeId::of).toList(),
                        Optional.empty());
        var options =
                new RunOptions(
                        files(),
                        OptionalInt.of(id),
                        Optional.of(file("key")),
                        file("pcppass"),
                        Optional.empty());
        keeper =
                new ServiceKeeper(
                        new ServiceHost(options, () -> settings, () -> this, this),
                        file("services"),
                        store,
                        () -> new RestartStanding(true, true, true, false, obstacle),
                        events::add);
        requests = new ServiceRequests(channel, Optional.of(keeper), (_, _) -> {}, () -> {});
        peers = new ServicePeers(requests, keeper);
        channel.start();
        keeper.keepUp();
    }

    private void createFiles() throws IOException {
        Files.createDirectory(directory);
        Files.writeString(file("pgpool.conf"), POOL + "pid_file_name = '" + file("pid") + "'\n");
        Files.writeString(file("pool_hba.conf"), RULES);
        Files.writeString(file("pool_passwd"), "pgwatchdog_check_00000" + id + ":TEXTown\n");
        Files.writeString(
                file("pgwatchdog.conf"),
                "state_dir = '"
                        + directory
                        + "'\n"
                        + IntStream.range(0, 3)
                                .mapToObj(n ->
                                        "hostname%d = '127.0.0.%d'\nwd_port%1$d = 9000\npgpool_port%1$d = 9999\nheartbeat_hostname%1$d = '127.0.0.%2$d'\n"
                                                .formatted(n, n + 1))
                                .collect(Collectors.joining()));
    }

    Path file(String name) {
        return directory.resolve(name);
    }

    void append(String name, String line) throws IOException {
        Files.writeString(file(name), Files.readString(file(name)) + line + "\n");
    }

    private List<Path> files() {
        return List.of(file("pgpool.conf"), file("pgwatchdog.conf"));
    }

    private WatchdogSettings read() {
        SettingsResult result = WatchdogSettings.load(files(), OptionalInt.of(id));
        assertThat(result).isInstanceOf(SettingsResult.Loaded.class);
        return ((SettingsResult.Loaded) result).settings();
    }

    private List<NodeId> reachable() {
        return running.keySet().stream().filter(other -> other != id).map(NodeId::of).toList();
    }

    void keepUp() {
        exchange.keepUp(reachable());
        keeper.keepUp();
        peers.keepUp(reachable());
    }

    List<StoredChange> offerOf(int other) throws IOException {
        return requests.offerOf(NodeId.of(other));
    }

    ServiceChanges prepare(ServiceCommand command) throws IOException {
        List<NodeSnapshot> nodes =
                settings.cluster().nodes().stream()
                        .sorted(Comparator.comparing(node -> node.id().value() != id))
                        .map(node ->
                                new NodeSnapshot(
                                        node,
                                        WatchdogState.STANDBY,
                                        Duration.ZERO,
                                        MembershipStatus.MEMBER,
                                        "",
                                        "",
                                        1,
                                        Optional.empty(),
                                        Optional.empty(),
                                        NodeSnapshot.Kind.PGWATCHDOG,
                                        "",
                                        true,
                                        running.containsKey(node.id().value()),
                                        true))
                        .toList();
        var cluster =
                new ClusterSnapshot(
                        NodeId.of(id),
                        Optional.of(NodeId.of(0)),
                        1,
                        QuorumStatus.NO_LEADER,
                        0,
                        2,
                        2,
                        false,
                        ClusterSnapshot.VipPhase.IDLE,
                        nodes,
                        Optional.empty(),
                        false);
        return new ServiceChanges(
                command,
                new ServiceRollout(cluster, peers.census(cluster), requests, store, exchange),
                this,
                keeper.read());
    }

    @Override
    public CompletableFuture<byte[]> request(NodeId peer, byte[] request, Duration timeout) {
        ServiceNode other = running.get(peer.value());
        boolean isUnknown =
                other.isEarlierRelease
                        && new String(request, StandardCharsets.UTF_8).startsWith("services ");
        return CompletableFuture.completedFuture(
                isUnknown
                        ? "{}".getBytes(StandardCharsets.UTF_8)
                        : other.handler.apply(NodeId.of(id), request));
    }

    @Override
    public boolean isSecure(NodeId peer) {
        return true;
    }

    @Override
    public void answerBy(BiFunction<NodeId, byte[], byte[]> replies) {
        handler = replies;
    }

    @Override
    public void write(FileEdits edits) throws IOException {
        if (!isPermitted) {
            throw new IOException("not permitted");
        }
        if (!edits.isTrial()) {
            beforeWrite.run();
        }
        if (!canWrite && !edits.isTrial()) {
            throw new IOException("the disk is full");
        }
        OrderJson.codec(FileEdits.class)
                .parser()
                .parse(OrderJson.text(edits))
                .write(files(), settings);
    }

    @Override
    public void restartPool() {
        throw new AssertionError("a leader restarts nothing by itself");
    }

    @Override
    public void restartDaemon(FileEdits fallback) {
        restartPool();
    }

    @Override
    public SettingsDiff compare(WatchdogSettings next) {
        return SettingsDiff.between(settings, next);
    }

    @Override
    public void reload() {
        settings = compare(read()).settings();
    }

    @Override
    public ConfigurationChange ownRules() {
        return new ConfigurationChange(ConfigurationChange.Kind.RULES, "", "", "", "");
    }

    @Override
    public int maxConnections() {
        return 100;
    }

    @Override
    public ConfigurationResult change(ConfigurationChange change, boolean apply) {
        if (apply) {
            serverChanges.add((change.name() + " " + change.value() + change.hba()).strip());
        }
        return new ConfigurationResult(List.of(), List.of(), apply, List.of(), List.of());
    }

    @Override
    public void changeRole(String user, Optional<String> password) {
        password.ifPresent(text -> serverChanges.add(user + " " + text));
    }
}
