package org.pgwatchdog.daemon.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.database.MaintenanceMarker;
import org.pgwatchdog.replication.Order;
import org.pgwatchdog.replication.Reply;
import org.pgwatchdog.replication.order.Request;

/// Three nodes in maintenance mode, of which node 0 then loses power.
class MaintenanceTest {
    @TempDir Path home;

    private final Map<Integer, Function<Order, Reply>> running = new ConcurrentHashMap<>();
    private Maintenance survivor;
    private Optional<String> objectionToStart = Optional.empty();

    @BeforeEach
    void loseNodeZeroInMaintenanceMode() throws IOException {
        boot(0);
        boot(2);
        survivor = boot(1);
        assertThat(survivor.setEverywhere(true, false).succeeded()).isTrue();
        running.remove(0);
    }

    private MaintenanceMarker marker(int id) throws IOException {
        return new MaintenanceMarker(Files.createDirectories(home.resolve("node" + id)));
    }

    private static Reply answer(Maintenance node, Order order) {
        return node.answer((Request.OfMaintenance) Request.of(order));
    }

    private Maintenance boot(int id) throws IOException {
        return boot(id, false);
    }

    private Maintenance boot(int id, boolean mayBeAtInactiveSite) throws IOException {
        if (marker(id).exists()) {
            Files.writeString(
                    marker(id).stateDirectory().resolve("maintenance"), "an-earlier-boot");
        }
        var node =
                new Maintenance(
                        marker(id), List.of(), new ThreeNodes(id, running, mayBeAtInactiveSite));
        node.checkStartsWith(() -> objectionToStart);
        running.put(id, order -> answer(node, order));
        node.compareWithOthers();
        return node;
    }

    @Test
    void aNodeThatMissedTheEndLeavesTheModeEvenAfterAllHostsHaveBooted() throws IOException {
        running.put(0, _ -> Reply.failed(-1, "node 0 does not answer"));
        assertThat(survivor.setEverywhere(false, false).succeeded()).isFalse();
        assertThat(survivor.setEverywhere(false, true).succeeded()).isTrue();
        running.clear();

        Maintenance returned = boot(0);
        assertThat(marker(0).isOfThisBoot()).as("its primary may start").isFalse();
        boot(2);
        returned.compareWithOthers();

        assertThat(returned.isOn()).isFalse();
        assertThat(marker(0).exists()).isFalse();
    }

    @Test
    void aLaterMaintenanceDoesNotConfirmAnEarlierOne() throws IOException {
        assertThat(survivor.setEverywhere(false, true).succeeded()).isTrue();
        assertThat(survivor.setEverywhere(true, true).succeeded()).isTrue();

        assertThat(boot(0).isOn()).isFalse();
        survivor.compareWithOthers();
        assertThat(survivor.isOn()).isTrue();
    }

    @Test
    void theNodeOfThePrimaryLeavesTheModeFirstAndEntersItLast() throws IOException {
        boot(0);
        List<Integer> changed = new ArrayList<>();
        running.replaceAll((id, node) ->
                order -> {
                    if (order.kind().isOfMaintenance()) {
                        changed.add(id);
                    }
                    return node.apply(order);
                });

        assertThat(survivor.setEverywhere(false, false).succeeded()).isTrue();
        assertThat(survivor.setEverywhere(true, false).succeeded()).isTrue();

        assertThat(changed).containsExactly(0, 2, 2, 0);
    }

    @Test
    void theNodeOfThePrimaryBringsAReturningNodeIntoTheMode() throws IOException {
        Maintenance besidePrimary = boot(0);
        assertThat(survivor.setEverywhere(false, false).succeeded()).isTrue();
        running.remove(2);
        assertThat(survivor.setEverywhere(true, true).succeeded()).isTrue();
        Maintenance returned = boot(2);

        survivor.compareWithOthers();
        assertThat(returned.isOn()).as("only an unfenced primary needs that").isFalse();
        besidePrimary.compareWithOthers();
        assertThat(returned.isOn()).isTrue();

        assertThat(survivor.setEverywhere(false, false).succeeded()).isTrue();
        besidePrimary.compareWithOthers();
        assertThat(returned.isOn()).isFalse();
    }

    @Test
    void theModeLastsAcrossABoot() throws IOException {
        assertThat(boot(0).isOn()).isTrue();
        assertThat(marker(0).isOfThisBoot()).isTrue();
    }

    @Test
    void aMajorityDoesNotStartThePrimaryOfASiteThatMayHaveBeenReplaced() throws IOException {
        assertThat(boot(0, true).isOn()).isTrue();
        assertThat(marker(0).isOfThisBoot()).as("its primary may start").isFalse();
    }

    @Test
    void theModeLastsAcrossABootAmongNodesOfAnEarlierRelease() throws IOException {
        running.replaceAll((_, _) -> _ -> ThreeNodes.NOT_UNDERSTOOD);

        assertThat(boot(0).isOn()).isTrue();
        assertThat(marker(0).isOfThisBoot()).isTrue();
    }

    @Test
    void anOperatorCanConfirmTheModeOnAHostThatIsAlone() throws IOException {
        running.clear();

        assertThat(boot(0).setEverywhere(true, true).succeeded()).isTrue();
        assertThat(marker(0).isOfThisBoot()).isTrue();
    }

    @Test
    void anInterruptedEndIsCompleted() throws IOException {
        Maintenance first = boot(0);
        running.put(
                1,
                order ->
                        order.kind().isOfMaintenance()
                                ? Reply.failed(-1, "node 1 does not answer")
                                : answer(survivor, order));
        assertThat(first.setEverywhere(false, false).succeeded()).isFalse();

        survivor.compareWithOthers();

        assertThat(survivor.isOn()).isFalse();
    }

    @Test
    void aPrimaryThatAnOperatorHasReplacedIsNotStartedAfterABoot() throws IOException {
        objectionToStart = Optional.of("backend 1 may have replaced it");
        Files.writeString(marker(0).stateDirectory().resolve("maintenance.deferred"), "/data\n");

        assertThat(boot(0).isOn()).isTrue();

        assertThat(marker(0).isOfThisBoot()).as("its primary may start").isFalse();
        assertThat(marker(0).hasDeferred()).as("a later start is due").isFalse();
    }

    @Test
    void aReturningNodeDoesNotEndAModeThatBeganInItsAbsence() throws IOException {
        running.remove(2);
        assertThat(survivor.setEverywhere(false, true).succeeded()).isTrue();
        marker(0).set(false);
        Maintenance other = boot(0);
        running.remove(1);
        assertThat(other.setEverywhere(true, true).succeeded()).isTrue();

        boot(1);
        other.compareWithOthers();

        assertThat(other.isOn()).isTrue();
    }
}
