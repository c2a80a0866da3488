package org.pgwatchdog.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.message.NodeInfo;
import org.pgwatchdog.core.message.PeerExtension;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.MonotonicTime;

/// Who takes over in whole clusters of equal priorities: the node that started first.
@Tag("slow")
final class SuccessionTest {
    private static final int SEEDS = 40;

    private int inOrder;
    private int outOfOrder;

    @Test
    void theNodeThatStartedFirstTakesOver() {
        play(_ -> false);
        // A packet that is late by a quarter of a second, or a pool that has just come back, lets
        // another be first.
        assertThat(inOrder).isGreaterThan(100);
        assertThat(outOfOrder).isLessThan(inOrder / 20);
    }

    @Test
    void besideNodesOfTheFirstReleaseALeaderIsFoundAsQuickly() {
        play(id -> id % 2 == 0);
        assertThat(inOrder + outOfOrder).isGreaterThan(100);
        assertThat(outOfOrder).as("by ids, as they do").isGreaterThan(inOrder / 20);
    }

    private void play(IntPredicate released) {
        for (long seed = 0; seed < SEEDS; seed++) {
            List<SimCluster> worlds = new ArrayList<>();
            SimulationResult result =
                    new Simulation(
                                    SilentRun.three(Profile.TAKEOVERS, seed),
                                    (config, id, memory) -> {
                                        SimulatedCore<Event, Effect, ClusterSnapshot> real =
                                                SimulatedCore.real(config, id, memory);
                                        return released.test(config.localId().value())
                                                ? new Ageless(real)
                                                : real;
                                    },
                                    () -> 0)
                            .arranged(worlds::add)
                            .run();
            assertThat(result.ok()).as(() -> SilentRun.report(result)).isTrue();
            inOrder += worlds.getFirst().takeovers.inOrder().size();
            outOfOrder += worlds.getFirst().takeovers.outOfOrder().size();
        }
    }

    /// Neither says nor hears ages to the millisecond, as the first release.
    private static final class Ageless extends MutantsTest.Faithful {
        Ageless(SimulatedCore<Event, Effect, ClusterSnapshot> real) {
            super(real);
        }

        @Override
        public List<Effect> step(MonotonicTime now, Event event) {
            Event heard =
                    switch (event) {
                        case Event.MessageReceived(var peer, var id, var message) ->
                                new Event.MessageReceived(peer, id, ageless(message));
                        case Event.PeerAccepted(var peer, var id, var info) ->
                                new Event.PeerAccepted(peer, id, ageless(info));
                        default -> event;
                    };
            return real.step(now, heard).stream().map(Ageless::ageless).toList();
        }

        private static Effect ageless(Effect effect) {
            return switch (effect) {
                case Effect.Send(var to, var id, var message) ->
                        new Effect.Send(to, id, ageless(message));
                case Effect.SendOutbound(var to, var id, var message) ->
                        new Effect.SendOutbound(to, id, ageless(message));
                default -> effect;
            };
        }

        private static PeerMessage ageless(PeerMessage message) {
            return switch (message) {
                case PeerMessage.AddNode(var info) -> new PeerMessage.AddNode(ageless(info));
                case PeerMessage.NodeInformation(var info) ->
                        new PeerMessage.NodeInformation(ageless(info));
                case PeerMessage.IAmLeader(var state, var standing, var extension) ->
                        new PeerMessage.IAmLeader(state, standing, ageless(extension));
                default -> message;
            };
        }

        private static NodeInfo ageless(NodeInfo info) {
            return info.standing(info.standing().orElseThrow(), ageless(info.extension()));
        }

        private static Optional<PeerExtension> ageless(Optional<PeerExtension> extension) {
            return extension.map(said ->
                    new PeerExtension(said.level(), said.term(), said.successor(), said.lease()));
        }
    }
}
