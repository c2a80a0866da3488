package org.pgwatchdog.daemon.configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.daemon.peer.PeerRequests;
import org.pgwatchdog.daemon.peer.RequestChannel;
import org.pgwatchdog.daemon.witness.WitnessStore;
import org.pgwatchdog.daemon.witness.WitnessStores;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.replication.ConfigurationChange;
import org.pgwatchdog.replication.ConfigurationChange.Effect;
import org.pgwatchdog.replication.ConfigurationChange.Kind;
import org.pgwatchdog.replication.ConfigurationChange.Outcome;
import org.pgwatchdog.replication.configuration.ConfiguredServer;
import org.pgwatchdog.replication.configuration.ServerReconciler;
import org.pgwatchdog.replication.configuration.ServerResult;
import org.pgwatchdog.replication.configuration.StoredChange;

/// What the nodes store when hosts are down and commands fail. `ServerConfigurationTest` covers the servers.
class ConfigurationRolloutTest {
    private static final String FILE =
            """
            pgwatchdog configuration 1
            {"changes":[{"version":9000000000000001,"systemId":"42","replaced":["ab"],"change":{"kind":"SET","name":"a","value":"1","hba":"","ident":""}}]}
            """;

    @TempDir private Path directory;
    private final Map<Integer, Node> running = new ConcurrentHashMap<>();
    private Optional<WitnessStore> witness = Optional.empty();
    private int size = 3;

    @Test
    void changeSurvivesTheLossOfAnyOneCopy() throws IOException {
        start(0, 1);
        ConfigurationResult result = node(0).set("a", "1");
        assertThat(result.stored()).isTrue();
        assertThat(result.deferred()).containsExactly(2);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file(1))))
                .isEqualTo("rw-------");

        Files.writeString(file(0), "damaged");
        start(0, 1, 2);
        node(2).keepUp();
        node(2).keepUp();

        assertAllHave("a=1");
    }

    @Test
    void laterCommandWinsAlthoughItsClockIsBehind() throws IOException {
        Files.writeString(file(1), FILE);
        start(0, 1, 2);
        node(1).keepUp();
        assertThat(file(2)).hasContent(FILE);
        Files.delete(file(0));
        start(0, 1, 2);

        node(0).set("a", "2");

        assertAllHave("a=2");
    }

    @Test
    void changesOfBothSidesOfAPartitionAreMerged() throws IOException {
        start(0);
        ConfigurationResult alone = node(0).set("a", "1");
        assertThat(alone.stored()).isFalse();
        assertThat(alone.deferred()).isEmpty();
        assertThat(alone.warnings().getFirst()).contains("not stored on a majority");
        start(1, 2);
        node(1).set("b", "2");

        start(0, 1, 2);
        node(0).keepUp();

        assertAllHave("a=1", "b=2");
    }

    @Test
    void firstServerDecidesWhetherAChangeIsStored() throws IOException {
        start(0, 1, 2);
        node(1).onApply = Effect.REFUSED;
        assertThat(node(0).set("a", "1").with(Effect.SKIPPED)).containsExactly(0, 2);
        assertAllHave();

        start(0, 1, 2);
        node(2).onApply = Effect.REFUSED;
        assertThat(node(0).set("a", "1").with(Effect.CHANGED)).containsExactly(0, 1);
        assertAllHave("a=1");
    }

    @Test
    void interruptedCommandIsCompletedAndAnOvertakenOneIsRefused() {
        start(0, 1, 2);
        StoredChange earlier = node(0).store.next(assignment("a", "1"), List.of(), 0);
        StoredChange later = node(2).store.next(assignment("a", "2"), List.of(), earlier.version());

        assertThat(
                        node(2).requests
                                .apply(NodeId.of(1), later, (_, _) -> List.of())
                                .getFirst()
                                .isAccepted())
                .isTrue();
        assertThat(
                        node(0).requests
                                .apply(NodeId.of(1), earlier, (_, _) -> List.of())
                                .getFirst()
                                .isAccepted())
                .isFalse();
        node(1).keepUp();

        assertAllHave("a=2");
    }

    @Test
    void changeFromAnEarlierReleaseReplacesTheStoredOne() throws IOException {
        start(0, 1, 2);
        node(0).set("a", "1");

        assertThat(node(1).keeper.applyWithoutVersion(assignment("a", "2"))).hasSize(1);
        node(1).keepUp();

        assertAllHave("a=2");
    }

    @Test
    void nodeThatCannotWriteDoesNotCountButKnowsTheChange() throws IOException {
        start(0, 1);
        Files.createDirectories(file(1).resolve("obstacle"));

        assertThat(node(0).set("a", "1").stored()).isFalse();
        assertAllHave("a=1");
    }

    @Test
    void fullStoreRefusesNewValuesButPermitsAReset() throws IOException {
        start(0, 1, 2);
        assertThat(
                        node(0).store
                                .merge(
                                        IntStream.range(0, 130)
                                                .mapToObj(n ->
                                                        new StoredChange(
                                                                n,
                                                                "",
                                                                List.of(),
                                                                assignment(
                                                                        "a" + n, "x".repeat(2000))))
                                                .toList()))
                .isTrue();

        assertThatIOException()
                .isThrownBy(() -> node(1).set("b", "1"))
                .withMessageContaining("at most 256 kB");
        assertThat(node(1).run(ConfigurationChange.of(Kind.RESET, "a0", "")).stored()).isTrue();
    }

    @Test
    void witnessTellsANodeThatReturnsAloneThatItIsBehind() throws IOException {
        size = 2;
        witness = Optional.of(WitnessStores.inDirectory(directory));
        start(0);
        assertThat(node(0).set("a", "1").stored()).isTrue();
        long version = node(0).store.changes().highestVersion();

        start(1);
        node(1).keepUp();
        assertThat(node(1).exchange.witnessedVersion()).isEqualTo(version);

        running.put(0, new Node(0));
        node(1).keepUp();
        assertThat(node(1).exchange.witnessedVersion()).isZero();
        assertAllHave("a=1");
    }

    @Test
    void promotionWaitsForAChangeThatOnlyAnotherNodeHas() throws IOException {
        Node returned = returnAfterMissedChange();

        returned.keeper.catchUp(returned.exchange, returned.reachable(), Duration.ofMinutes(1));

        assertThat(returned.applied).isCompletedWithValue(assignment("a", "1"));
        assertThat(returned.keeper.isBehind()).isFalse();
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void promotionDoesNotWaitForeverAndTheChangeFollows() throws IOException {
        Node returned = returnAfterMissedChange();
        returned.responds = new CompletableFuture<>();

        returned.keeper.catchUp(returned.exchange, returned.reachable(), Duration.ofMillis(200));

        assertThat(returned.applied).isNotDone();
        returned.responds.complete(true);
        assertThat(returned.applied.join()).isEqualTo(assignment("a", "1"));
    }

    private Node returnAfterMissedChange() throws IOException {
        Files.write(
                Files.createDirectory(directory.resolve("global")).resolve("pg_control"),
                new byte[512]);
        Files.writeString(directory.resolve("postgresql.auto.conf"), "");
        start(0, 1);
        node(0).set("a", "1");
        start(1, 2);
        return node(2);
    }

    /// Restarts these nodes, and stops the others.
    private void start(int... ids) {
        running.clear();
        IntStream.of(ids).forEach(id -> running.put(id, new Node(id)));
    }

    private Node node(int id) {
        return running.get(id);
    }

    private Path file(int id) {
        return directory.resolve(id + ".configuration");
    }

    private void assertAllHave(String... settings) {
        for (Node node : running.values()) {
            assertThat(node.store.changes().changes())
                    .as("node " + node.id)
                    .extracting(one -> one.change().name() + "=" + one.change().value())
                    .containsExactlyInAnyOrder(settings);
        }
    }

    private static ConfigurationChange assignment(String name, String value) {
        return ConfigurationChange.of(Kind.SET, name, value);
    }

    /// A node with its connections, and with a server that accepts every check.
    private final class Node implements RequestChannel, ConfiguredServer {
        final int id;
        final ConfigurationStore store;
        final StoreExchange exchange;
        final ConfigurationKeeper keeper;
        final ConfigurationRequests requests;
        final CompletableFuture<ConfigurationChange> applied = new CompletableFuture<>();
        CompletableFuture<Boolean> responds = CompletableFuture.completedFuture(true);
        Effect onApply = Effect.CHANGED;
        BiFunction<NodeId, byte[], byte[]> handler;

        Node(int id) {
            this.id = id;
            var peers = new PeerRequests(NodeId.of(id), () -> this);
            store = new ConfigurationStore(file(id), NodeId.of(id));
            exchange =
                    new StoreExchange(
                            store,
                            peers,
                            NodeId.of(id),
                            () -> IntStream.range(0, size).mapToObj(NodeId::of).toList(),
                            witness);
            keeper =
                    new ConfigurationKeeper(
                            store, List.of(new ServerReconciler(this, _ -> {})), () -> false);
            requests = new ConfigurationRequests(peers, keeper);
            peers.start();
        }

        List<NodeId> reachable() {
            return running.keySet().stream().filter(other -> other != id).map(NodeId::of).toList();
        }

        void keepUp() {
            exchange.keepUp(reachable());
        }

        ConfigurationResult set(String name, String value) throws IOException {
            return run(assignment(name, value));
        }

        ConfigurationResult run(ConfigurationChange change) throws IOException {
            Map<Integer, Set<NodeId>> hosts = new TreeMap<>();
            IntStream.range(0, size).forEach(one -> hosts.put(one, Set.of(NodeId.of(one))));
            var cluster = new ConfigurationRollout.Topology(NodeId.of(id), reachable(), hosts, 0);
            return new ConfigurationRollout(
                            cluster, requests, store, exchange, new ChangeWarnings(0))
                    .run(change, true);
        }

        @Override
        public CompletableFuture<byte[]> request(NodeId peer, byte[] request, Duration timeout) {
            return CompletableFuture.completedFuture(
                    node(peer.value()).handler.apply(NodeId.of(id), request));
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
        public int backend() {
            return id;
        }

        @Override
        public LocalServer server() {
            return new LocalServer(id, directory, directory);
        }

        @Override
        public boolean isRunning() {
            return true;
        }

        @Override
        public boolean hasFiles() {
            return true;
        }

        @Override
        public ServerResult change(ConfigurationChange change, boolean apply) {
            if (apply && responds.join()) {
                applied.complete(change);
            }
            return ServerResult.of(
                    new Outcome(id, apply ? onApply : Effect.CHANGED, List.of(), false));
        }

        @Override
        public String digestOfRules(String hba, String ident) {
            return "";
        }

        @Override
        public List<String> intendedDifferences() {
            return List.of();
        }

        @Override
        public void storeApplied(String text) {}
    }
}
