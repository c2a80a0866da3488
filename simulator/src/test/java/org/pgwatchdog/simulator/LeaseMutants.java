package org.pgwatchdog.simulator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.message.LeaseStanding;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.QuorumStatus;
import org.pgwatchdog.core.model.VoteRecord;
import org.pgwatchdog.core.model.VoterMemory;
import org.pgwatchdog.core.rules.SafetyRules;

/// Nodes of which each breaks one rule of quorum, leases, votes or rival leaders. The names say what is
/// wrong.
final class LeaseMutants {
    private LeaseMutants() {}

    /// Where a mutant shows soonest.
    static Profile profileFor(String name) {
        return switch (name) {
            case "clocks that differ are allowed for in the wrong direction",
                    "a release of an older term frees",
                    "two votes a term",
                    "terms do not grow",
                    "only the own votes make terms grow" ->
                    Profile.LEASES;
            case "a death frees though the address may have stayed",
                    "nobody is told that the address may stay behind" ->
                    Profile.LOST_GUARDS;
            case "a leader keeps the address for a successor that cannot have it beside another",
                    "whoever stands may take the address beside a leader that hands over",
                    "a leader that hands over keeps the address for as long as it takes",
                    "a successor may lead as soon as it is named" ->
                    Profile.HAND_OVERS;
            case "a leader leaves the address behind though nobody waits for it" ->
                    Profile.RESTARTS;
            default -> Profile.FORGETFUL_VOTERS;
        };
    }

    /// Every mutant by name.
    static Map<String, SimulatedCore.Maker> all() {
        Map<String, SimulatedCore.Maker> all = new LinkedHashMap<>();
        leases(all);
        answers(all);
        promises(all);
        deaths(all);
        votes(all);
        nodes(all);
        handOvers(all);
        restarts(all);
        return all;
    }

    private static void leases(Map<String, SimulatedCore.Maker> all) {
        all.put(
                "one answer too few is a majority",
                SimulatedCore.with(
                        new SafetyRules() {
                            @Override
                            public boolean isMajority(
                                    int members, int supporters, boolean halfVotes) {
                                return SafetyRules.super.isMajority(
                                        members, supporters + 1, halfVotes);
                            }
                        }));
        all.put(
                "a leader is its own majority",
                SimulatedCore.with(
                        new SafetyRules() {
                            @Override
                            public boolean isMajority(
                                    int members, int supporters, boolean halfVotes) {
                                return true;
                            }
                        }));
        all.put(
                "a leader relies on a promise for half as long again",
                SimulatedCore.with(
                        new SafetyRules() {
                            @Override
                            public Duration held(Duration promised) {
                                return promised.multipliedBy(3).dividedBy(2);
                            }
                        }));
        all.put(
                "clocks that differ are allowed for in the wrong direction",
                SimulatedCore.with(
                        new SafetyRules() {
                            @Override
                            public Duration held(Duration promised) {
                                return promised.plus(
                                        promised.multipliedBy(4).dividedBy(CLOCK_RATE_DIVISOR));
                            }
                        }));
        all.put(
                "a lease begins with its answer",
                SimulatedCore.with(
                        new SafetyRules() {
                            @Override
                            public MonotonicTime leaseStart(
                                    MonotonicTime asked, MonotonicTime answered) {
                                return answered;
                            }
                        }));
        all.put(
                "the address is raised without a lease",
                SimulatedCore.with(
                        new SafetyRules() {
                            @Override
                            public boolean mayRaise(QuorumStatus quorum, boolean leaseHeld) {
                                return quorum.permitsEscalation();
                            }
                        }));
    }

    private static void answers(Map<String, SimulatedCore.Maker> all) {
        all.put(
                "any answer is a promise",
                SimulatedCore.with(
                        new SafetyRules() {
                            @Override
                            public boolean isPromise(VoteRecord said, NodeId self, long term) {
                                return true;
                            }
                        }));
        all.put(
                "a promise to anybody counts",
                SimulatedCore.with(
                        new SafetyRules() {
                            @Override
                            public boolean isPromise(VoteRecord said, NodeId self, long term) {
                                return said.promisedTo().isPresent();
                            }
                        }));
    }

    private static void promises(Map<String, SimulatedCore.Maker> all) {
        all.put(
                "a promise binds nobody",
                SimulatedCore.with(
                        new SafetyRules() {
                            @Override
                            public boolean binds(MonotonicTime now, MonotonicTime boundUntil) {
                                return false;
                            }
                        }));
        all.put(
                "a promise binds for half its time",
                SimulatedCore.with(
                        new SafetyRules() {
                            @Override
                            public MonotonicTime boundUntil(
                                    MonotonicTime received, Duration promised) {
                                return received.plus(promised.dividedBy(2));
                            }
                        }));
        all.put(
                "whatever a leader says frees who promised",
                SimulatedCore.with(
                        new SafetyRules() {
                            @Override
                            public boolean isReleased(long released, long term) {
                                return true;
                            }
                        }));
        all.put(
                "a release of an older term frees",
                SimulatedCore.with(
                        new SafetyRules() {
                            @Override
                            public boolean isReleased(long released, long term) {
                                return released >= term - 1;
                            }
                        }));
        all.put(
                "lost votes do not matter",
                SimulatedCore.with(
                        new SafetyRules() {
                            @Override
                            public Duration abstention(Duration lease, Duration deadtime) {
                                return Duration.ZERO;
                            }
                        }));
        all.put(
                "who has lost its votes supports the leader it hears, whoever may lead beside it",
                SimulatedCore.with(
                        new SafetyRules() {
                            @Override
                            public boolean mayOweAnother(
                                    SortedSet<NodeId> suspects, NodeId candidate) {
                                return !suspects.contains(candidate);
                            }
                        }));
        all.put(
                "a promise ends with the process",
                SimulatedCore.with(
                        new SafetyRules() {
                            @Override
                            public Duration remembered(Duration promise) {
                                return Duration.ZERO;
                            }
                        }));
    }

    private static void deaths(Map<String, SimulatedCore.Maker> all) {
        all.put(
                "silence proves death",
                SimulatedCore.with(
                        new SafetyRules() {
                            @Override
                            public boolean provesDeath(boolean reachable, boolean refused) {
                                return true;
                            }
                        }));
        all.put(
                "a death frees though the address may have stayed",
                SimulatedCore.with(
                        new SafetyRules() {
                            @Override
                            public boolean deathFrees(boolean lingers) {
                                return true;
                            }
                        }));
    }

    private static void votes(Map<String, SimulatedCore.Maker> all) {
        all.put(
                "a vote for everyone",
                SimulatedCore.with(
                        new SafetyRules() {
                            @Override
                            public boolean mayVote(VoteRecord record, long term, NodeId candidate) {
                                return true;
                            }
                        }));
        all.put(
                "two votes a term",
                SimulatedCore.with(
                        new SafetyRules() {
                            @Override
                            public boolean mayVote(VoteRecord record, long term, NodeId candidate) {
                                return term >= record.term();
                            }
                        }));
        all.put(
                "a promise to a leader of an older term",
                SimulatedCore.with(
                        new SafetyRules() {
                            @Override
                            public boolean mayPromise(
                                    VoteRecord record, long term, NodeId leader, boolean elected) {
                                return true;
                            }
                        }));
        all.put(
                "terms do not grow",
                SimulatedCore.with(
                        new SafetyRules() {
                            @Override
                            public long nextTerm(long known, long voted) {
                                return Math.max(1, Math.max(known, voted));
                            }
                        }));
        all.put(
                "only the own votes make terms grow",
                SimulatedCore.with(
                        new SafetyRules() {
                            @Override
                            public long nextTerm(long known, long voted) {
                                return 1;
                            }
                        }));
        all.put(
                "the leader of the lower term stays",
                SimulatedCore.with(
                        new SafetyRules() {
                            @Override
                            public boolean givesWay(long ownTerm, long otherTerm) {
                                return otherTerm < ownTerm;
                            }
                        }));
    }

    private static void handOvers(Map<String, SimulatedCore.Maker> all) {
        all.put(
                "a leader keeps the address for a successor that cannot have it beside another",
                SimulatedCore.with(
                        new SafetyRules() {
                            @Override
                            public boolean mayOverlap(boolean local, boolean others) {
                                return true;
                            }
                        }));
        all.put(
                "whoever stands may take the address beside a leader that hands over",
                SimulatedCore.with(
                        new SafetyRules() {
                            @Override
                            public boolean mayInherit(NodeId candidate, NodeId successor) {
                                return true;
                            }
                        }));
        all.put(
                "a leader that hands over keeps the address for as long as it takes",
                SimulatedCore.with(
                        new SafetyRules() {
                            @Override
                            public MonotonicTime keptUntil(
                                    MonotonicTime now, MonotonicTime leaseEnds) {
                                return leaseEnds.plus(Duration.ofMinutes(1));
                            }
                        }));
        all.put(
                "a successor may lead as soon as it is named",
                SimulatedCore.with(
                        new SafetyRules() {
                            @Override
                            public boolean handsOver(LeaseStanding said) {
                                return true;
                            }
                        }));
    }

    private static void restarts(Map<String, SimulatedCore.Maker> all) {
        all.put(
                "a leader leaves the address behind though nobody waits for it",
                SimulatedCore.with(
                        new SafetyRules() {
                            @Override
                            public boolean mayLeave(boolean promised) {
                                return true;
                            }
                        }));
    }

    private static void nodes(Map<String, SimulatedCore.Maker> all) {
        all.put(
                "a vote counts before it is stored",
                (config, id, memory) -> new Hasty(SimulatedCore.real(config, id, memory)));
        all.put(
                "votes are forgotten by the next process",
                (config, id, _) ->
                        SimulatedCore.real(
                                config, id, new VoterMemory.Remembered(VoteRecord.NONE)));
        all.put(
                "nobody is told that the address may stay behind",
                (config, id, memory) -> new Silent(SimulatedCore.real(config, id, memory)));
        all.put(
                "the kernel is never told that a lease ends",
                (config, id, memory) -> new Endless(SimulatedCore.real(config, id, memory)));
        all.put(
                "one clock loses half the time",
                (config, id, memory) -> {
                    SimulatedCore<Event, Effect, ClusterSnapshot> real =
                            SimulatedCore.real(config, id, memory);
                    return config.localId().value() == 0 ? new Sleepy(real) : real;
                });
    }

    /// Says that its votes are on disk when they are not.
    private static final class Hasty extends MutantsTest.Faithful {
        Hasty(SimulatedCore<Event, Effect, ClusterSnapshot> real) {
            super(real);
        }

        @Override
        public List<Effect> step(MonotonicTime now, Event event) {
            List<Effect> effects = new ArrayList<>();
            for (Effect effect : real.step(now, event)) {
                effects.add(effect);
                if (effect instanceof Effect.PersistVote(var record)) {
                    effects.addAll(step(now, new Event.VotePersisted(record, true, "hasty")));
                }
            }
            return effects;
        }
    }

    /// Does not hear that the address may stay behind, and so tells nobody.
    private static final class Silent extends MutantsTest.Faithful {
        Silent(SimulatedCore<Event, Effect, ClusterSnapshot> real) {
            super(real);
        }

        @Override
        public List<Effect> step(MonotonicTime now, Event event) {
            return event instanceof Event.AddressMayLinger ? List.of() : real.step(now, event);
        }
    }

    /// Lets the address stay for ever, and never drops it itself when the lease is over.
    private static final class Endless extends MutantsTest.Faithful {
        Endless(SimulatedCore<Event, Effect, ClusterSnapshot> real) {
            super(real);
        }

        @Override
        public List<Effect> step(MonotonicTime now, Event event) {
            return real.step(now, event).stream().map(Endless::longer).toList();
        }

        private static Effect longer(Effect effect) {
            return effect instanceof Effect.RenewLease(var until, var term)
                    ? new Effect.RenewLease(until.plus(Duration.ofSeconds(30)), term)
                    : effect;
        }
    }

    /// Its clock runs at half the rate, far outside of what leases allow for.
    private static final class Sleepy extends MutantsTest.Faithful {
        private long origin = -1;

        Sleepy(SimulatedCore<Event, Effect, ClusterSnapshot> real) {
            super(real);
        }

        private MonotonicTime slow(MonotonicTime now) {
            if (origin < 0) {
                origin = now.nanos();
            }
            return new MonotonicTime(origin + (now.nanos() - origin) / 2);
        }

        private MonotonicTime fast(MonotonicTime slow) {
            return slow.isNever()
                    ? slow
                    : new MonotonicTime(origin + (slow.nanos() - origin) * 2 + 1);
        }

        @Override
        public List<Effect> step(MonotonicTime now, Event event) {
            return real.step(slow(now), event).stream().map(this::inRealTime).toList();
        }

        private Effect inRealTime(Effect effect) {
            return effect instanceof Effect.RenewLease(var until, var term)
                    ? new Effect.RenewLease(fast(until), term)
                    : effect;
        }

        @Override
        public MonotonicTime deadline() {
            return fast(real.deadline());
        }

        @Override
        public org.pgwatchdog.core.model.ClusterSnapshot snapshot(MonotonicTime now) {
            return real.snapshot(slow(now));
        }
    }
}
