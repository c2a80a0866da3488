package org.pgwatchdog.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.message.ClusterCommand;
import org.pgwatchdog.core.message.FailoverKind;
import org.pgwatchdog.core.message.FailoverOperation;
import org.pgwatchdog.core.message.FailoverRequest;
import org.pgwatchdog.core.message.FailoverResult;
import org.pgwatchdog.core.message.IpcReply;
import org.pgwatchdog.core.message.NodeInfo;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.message.PeerMessageType;
import org.pgwatchdog.core.model.BackendState;
import org.pgwatchdog.core.model.BackendStatuses;
import org.pgwatchdog.core.model.DatabaseEventId;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.PoolRole;
import org.pgwatchdog.core.model.VoteRecord;
import org.pgwatchdog.core.model.WatchdogState;
import org.pgwatchdog.core.model.WitnessRecord;
import org.pgwatchdog.daemon.bridge.LocalPool;
import org.pgwatchdog.daemon.loop.CoreLoop;
import org.pgwatchdog.daemon.loop.Driver;
import org.pgwatchdog.daemon.status.EventDetails;
import org.pgwatchdog.daemon.status.EventHistory;
import org.pgwatchdog.daemon.status.HistoryEntry;
import org.pgwatchdog.daemon.status.NoticeLog;
import org.pgwatchdog.daemon.status.ProcessCounters;
import org.pgwatchdog.daemon.status.TakeoverLog;

class EffectRouterTest {
    private static final NodeId ONE = NodeId.of(1);
    private static final PeerMessage MESSAGE = new PeerMessage.Plain(PeerMessageType.REQUEST_INFO);

    private final List<String> done = new ArrayList<>();
    private final EventHistory history = new EventHistory(InstantSource.system());
    private final ProcessCounters figures = new ProcessCounters();
    private final TakeoverLog takeovers =
            new TakeoverLog(InstantSource.system(), MonotonicTime.ZERO, history::add);
    private final EffectRouter router =
            new EffectRouter(
                    new EffectRouter.Drivers(
                            new RecordingVip(),
                            new RecordingPool(),
                            new RecordingGate(),
                            new RecordingDatabases(),
                            (client, ok, text) ->
                                    done.add("answer " + client + " " + ok + " " + text),
                            reason -> done.add("halt " + reason)),
                    active -> done.add("recovery " + active),
                    Optional.of(
                            new EffectRouter.ModernDrivers(
                                    new RecordingPeers(),
                                    peer -> done.add("heard " + peer),
                                    peer -> done.add("starting " + peer),
                                    record -> done.add("persist " + record.term()),
                                    (client, reply) -> done.add("reply " + client + " " + reply),
                                    Optional.of(new RecordingWitness()))),
                    new EffectRouter.Watchers(new NoticeLog(history), takeovers, figures),
                    _ -> Samples.snapshot(WatchdogState.LEADER));

    @Test
    void aQuestionAboutTheRecordReachesFencing() {
        route(new Effect.ReadRecord(4, true, List.of()));
        assertThat(done).containsExactly("read record 4");
    }

    @Test
    void everyEffectReachesItsDriverInOrder() {
        BackendStatuses statuses = new BackendStatuses(List.of(BackendState.UP), 0);
        route(
                new Effect.Send(ONE, 1, MESSAGE),
                new Effect.SendOutbound(ONE, 2, MESSAGE),
                new Effect.Connect(ONE),
                new Effect.Disconnect(ONE),
                new Effect.Reply(3, new IpcReply.Success()),
                new Effect.ControlReply(4, true, "ok"),
                new Effect.Escalate(5),
                new Effect.Deescalate(6),
                new Effect.ReassertVip(7),
                new Effect.RenewLease(new MonotonicTime(9), 3),
                new Effect.PrepareVip(10),
                new Effect.YieldVip(),
                new Effect.LeaveVip(new MonotonicTime(13), 3),
                new Effect.PersistVote(
                        VoteRecord.NONE.voted(11, ONE, java.time.Duration.ofSeconds(2))),
                new Effect.SyncBackends(statuses),
                new Effect.RunFailover(
                        new FailoverOperation(
                                new DatabaseEventId(ONE, 0x2a),
                                new FailoverRequest(FailoverKind.DEGENERATE, 0, List.of(1))),
                        Optional.empty()),
                new Effect.FailoverAnswered(8, FailoverResult.WILL_BE_DONE),
                new Effect.RoleChanged(PoolRole.FOLLOWER, Optional.empty()),
                new Effect.RestoreQuarantined(),
                new Effect.ResubmitQuarantined(),
                new Effect.ReviewFailover(0),
                new Effect.RunClusterCommand(
                        ONE, new ClusterCommand(ClusterCommand.LOGROTATE, List.of())),
                new Effect.RecoveryMode(true),
                new Effect.DrainClients(12),
                new Effect.PermitPrimary(List.of(1), new MonotonicTime(14)),
                new Effect.EndPrimary(2, true),
                new Effect.ResumePrimary(3),
                new Effect.RecoveryMode(false),
                new Effect.Halt("end"));
        assertThat(done)
                .containsExactly(
                        "send 1",
                        "sendOutbound 2",
                        "connect 1",
                        "disconnect 1",
                        "reply 3 Success[]",
                        "answer 4 true ok",
                        "up 5",
                        "down 6",
                        "reassert 7",
                        "renew 9 in term 3",
                        "prepare 10",
                        "yield",
                        "leave until 13 in term 3",
                        "persist 11",
                        "sync",
                        "failover 1:2a",
                        "answered 8 WILL_BE_DONE",
                        "role FOLLOWER",
                        "restore",
                        "resubmit",
                        "review 0",
                        "run LOGROTATE_CLUSTER",
                        "recovery true",
                        "drain 12",
                        "permit [1] 14",
                        "end 2 true",
                        "resume 3",
                        "recovery false",
                        "admit",
                        "halt end");
    }

    @Test
    void requestsReachTheWitnessStore() {
        route(new Effect.ReadWitness(15), new Effect.WriteWitness(16, "v1", WitnessRecord.NONE));
        assertThat(done).containsExactly("read 15", "write 16 over v1");
    }

    @Test
    void everyKindOfEffectIsCoveredAbove() {
        // The two tests above have one of each but Notice, which has a test of its own.
        assertThat(Effect.class.getPermittedSubclasses()).hasSize(32);
    }

    @Test
    void noticesReachTheHistoryTheFiguresAndTheTakeoverLog() {
        route(new Effect.Notice(NoticeCode.LEADER_CHANGED, NoticeLevel.INFO, "leader is now 0"));
        assertThat(history.entries().getFirst().text()).isEqualTo("leader is now 0");
        assertThat(history.entries())
                .extracting(HistoryEntry::code)
                .startsWith("LEADER_CHANGED", HistoryEntry.TAKEOVER);
        assertThat(figures.notices(NoticeCode.LEADER_CHANGED)).isEqualTo(1);
        assertThat(takeovers.last()).isPresent();
    }

    @Test
    void aChangeOfTheStateIsRecordedWithBothStates() {
        route(new Effect.Notice(NoticeCode.STATE_CHANGED, NoticeLevel.INFO, "changed"));
        assertThat(history.entries().getFirst().details())
                .isEqualTo(EventDetails.of(WatchdogState.DEAD, WatchdogState.LEADER));
    }

    @Test
    void endlesslyRepeatedNoticeDoesNotFillTheHistory() {
        Effect notice = new Effect.Notice(NoticeCode.BEACON_MISSED, NoticeLevel.WARN, "missed");
        route(Stream.generate(() -> notice).limit(500).toArray(Effect[]::new));
        assertThat(history.entries()).hasSizeLessThan(10);
        assertThat(figures.notices(NoticeCode.BEACON_MISSED)).isEqualTo(500);
    }

    @Test
    void lifeCheckIsToldOnlyOfABuiltInWatchdogThatHasJustStarted() {
        accept(WatchdogState.STANDBY);
        assertThat(done).isEmpty();

        accept(WatchdogState.LOADING);
        assertThat(done).containsExactly("starting " + ONE);
    }

    private void accept(WatchdogState state) {
        NodeInfo info =
                new NodeInfo(
                        "4.7.2",
                        1,
                        2,
                        state,
                        9000,
                        9999,
                        1,
                        Optional.of(ONE),
                        "",
                        "b",
                        "",
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty());
        router.carryOut(
                new CoreLoop.Step<>(
                        new MonotonicTime(1), new Event.PeerAccepted(ONE, 1, info), List.of()));
    }

    private void route(Effect... effects) {
        router.carryOut(
                new CoreLoop.Step<>(
                        new MonotonicTime(1), new Event.DeadlineReached(), List.of(effects)));
    }

    private final class RecordingPeers implements Driver.Peers {
        @Override
        public void send(NodeId to, int commandId, PeerMessage message) {
            done.add("send " + commandId);
        }

        @Override
        public void sendOutbound(NodeId to, int commandId, PeerMessage message) {
            done.add("sendOutbound " + commandId);
        }

        @Override
        public void connect(NodeId to) {
            done.add("connect " + to);
        }

        @Override
        public void disconnect(NodeId peer) {
            done.add("disconnect " + peer);
        }
    }

    private final class RecordingVip implements Driver.Vip {
        @Override
        public void up(long ticket) {
            done.add("up " + ticket);
        }

        @Override
        public void down(long ticket) {
            done.add("down " + ticket);
        }

        @Override
        public void reassert(long ticket) {
            done.add("reassert " + ticket);
        }

        @Override
        public void renew(MonotonicTime until, long term) {
            done.add("renew " + until.nanos() + " in term " + term);
        }

        @Override
        public void prepare(long ticket) {
            done.add("prepare " + ticket);
        }

        @Override
        public void leave(MonotonicTime until, long term) {
            done.add("leave until " + until.nanos() + " in term " + term);
        }

        @Override
        public void yieldAddress() {
            done.add("yield");
        }
    }

    private final class RecordingDatabases implements Driver.Databases {
        @Override
        public void permit(List<Integer> backends, MonotonicTime until) {
            done.add("permit " + backends + " " + until.nanos());
        }

        @Override
        public void end(int backend, boolean orderly) {
            done.add("end " + backend + " " + orderly);
        }

        @Override
        public void resume(int backend) {
            done.add("resume " + backend);
        }

        @Override
        public void readRecord(Effect.ReadRecord question) {
            done.add("read record " + question.term());
        }
    }

    private final class RecordingWitness implements Driver.Witness {
        @Override
        public void read(long ticket) {
            done.add("read " + ticket);
        }

        @Override
        public void write(long ticket, String version, WitnessRecord record) {
            done.add("write " + ticket + " over " + version);
        }
    }

    private final class RecordingGate implements Driver.Gate {
        @Override
        public void drain(long ticket) {
            done.add("drain " + ticket);
        }

        @Override
        public void admit() {
            done.add("admit");
        }
    }

    private final class RecordingPool implements LocalPool {

        @Override
        public void sync(BackendStatuses statuses) {
            done.add("sync");
        }

        @Override
        public void runFailover(FailoverOperation operation, Optional<Duration> resume) {
            done.add("failover " + operation.id());
        }

        @Override
        public void followFailover(FailoverOperation operation) {
            done.add("follow " + operation.id());
        }

        @Override
        public void failoverAnswered(long ticket, FailoverResult result) {
            done.add("answered " + ticket + " " + result);
        }

        @Override
        public void roleChanged(PoolRole role, Optional<BackendStatuses> known) {
            done.add("role " + role);
        }

        @Override
        public void reviewFailover(int primary) {
            done.add("review " + primary);
        }

        @Override
        public void restoreQuarantined() {
            done.add("restore");
        }

        @Override
        public void resubmitQuarantined() {
            done.add("resubmit");
        }

        @Override
        public void run(NodeId from, ClusterCommand command) {
            done.add("run " + command.name());
        }
    }
}
