package org.pgwatchdog.daemon.loop;

import java.util.List;
import java.util.Map;

/// The names that classes and fields of a core had in earlier checkpoints, so that dumps of earlier versions can still be
/// opened. Whoever renames a class or field below `org.pgwatchdog.core` that is part of a core's state adds a line; the
/// dumps among the test resources show what is missing.
final class FlightNames {
    /// Classes, by their earlier names below the core's package. Nested classes follow their outer one.
    private static final Map<String, String> CLASSES =
            Map.ofEntries(
                    Map.entry("cluster.Abstention", "cluster.StartupVoteDelay"),
                    Map.entry("cluster.BelatedPromise", "cluster.DeferredVotes$BeaconReply"),
                    Map.entry("cluster.Cluster", "cluster.ClusterState"),
                    Map.entry("cluster.Courier", "cluster.PeerSender"),
                    Map.entry("cluster.DatabaseEvents", "cluster.PendingFailovers"),
                    Map.entry("cluster.DeferredBeaconReply", "cluster.DeferredVotes$BeaconReply"),
                    Map.entry("cluster.LeaseQuestion", "cluster.LeaseQuestions$Question"),
                    Map.entry("cluster.PendingCommand", "cluster.PendingCommands$Command"),
                    Map.entry("cluster.Presence", "cluster.PeerLiveness"),
                    Map.entry("cluster.Requester", "cluster.ForwardedRequests$Requester"),
                    Map.entry("cluster.SelfPortrait", "cluster.LocalNodeInfo"),
                    Map.entry("cluster.Succession", "cluster.TakeoverOrder"),
                    Map.entry("cluster.Voter$Owed", "cluster.Voter$UnsentReply"),
                    Map.entry("legacy.Asks", "legacy.Exchanges"),
                    Map.entry("legacy.Farewell", "legacy.ShutdownNotice"),
                    Map.entry("legacy.Fitness", "legacy.Eligibility"),
                    Map.entry("legacy.Presence", "legacy.PeerLiveness"),
                    Map.entry("legacy.Recovery$Word", "legacy.Recovery$Request"),
                    Map.entry("legacy.Round", "legacy.BroadcastRequest"),
                    Map.entry("machine.BackendBook", "machine.BackendStatusSync"),
                    Map.entry("machine.BookPoll", "machine.StatusAcks"),
                    Map.entry("machine.ClusterOrders", "machine.ServiceRequests"),
                    Map.entry("machine.DatabaseOrders", "machine.FailoverRequests"),
                    Map.entry("machine.DatabaseWork", "machine.FailoverDispatch"),
                    Map.entry("machine.OperatorOrders", "machine.OperatorRequests"),
                    Map.entry("machine.RecoveryQuestion", "machine.OnlineRecovery$Question"),
                    Map.entry("machine.Rivals", "machine.SplitBrainHandler"),
                    Map.entry("machine.Signals", "machine.Signal$Queue"));

    /// The earlier names of fields, by class and name of today.
    private static final Map<String, String> FIELDS =
            Map.ofEntries(
                    Map.entry("ClusterState.sender", "courier"),
                    Map.entry("ClusterState.pendingFailovers", "events"),
                    Map.entry("ClusterState.liveness", "presence"),
                    Map.entry("ClusterState.localInfo", "portrait"),
                    Map.entry("PendingFailovers.begunBeforeFreeze", "sleptThrough"),
                    Map.entry("Escalation.betweenAttempts", "resting"),
                    Map.entry("Lease.resigned", "resting"),
                    Map.entry("Question.supporters", "answered"),
                    Map.entry("Question.repliers", "heard"),
                    Map.entry("Voter.deferredReply", "belated"),
                    Map.entry("Voter.startupDelay", "abstention"),
                    Map.entry("Voter.unsent", "owed"),
                    Map.entry("Witness.informedIn", "sharedIn"),
                    Map.entry("DownState.notice", "farewell"),
                    Map.entry("LeavingState.notice", "farewell"),
                    Map.entry("LegacyMachine.liveness", "presence"),
                    Map.entry("LegacyNode.eligibility", "fitness"),
                    Map.entry("Recovery.requests", "words"),
                    Map.entry("BackendStatusSync.isClusterStatus", "isClusters"),
                    Map.entry("BackendStatusSync.sendAgainFrom", "tellAgainFrom"),
                    Map.entry("BackendStatusSync.version", "mark"),
                    Map.entry("CommonRules.failovers", "databases"),
                    Map.entry("CommonRules.splitBrain", "rivals"),
                    Map.entry("FailoverRequests.statusSync", "book"),
                    Map.entry("FailoverRequests.dispatch", "work"),
                    Map.entry("FailoverDispatch.statusSync", "book"),
                    Map.entry("FailoverDispatch.begunWithQuorum", "hasHeir"),
                    Map.entry("EventIntake.failovers", "databases"),
                    Map.entry("HandOver.beaconId", "news"),
                    Map.entry("LocalClients.failovers", "databases"),
                    Map.entry("Machine.failovers", "databases"));

    /// The parts that were extracted from a class, by that class and the field that refers to them, with the fields that they took along.
    private static final Map<String, List<String>> EXTRACTED =
            Map.of("PrimaryPermits.inferred", List.of("resumesUntil", "vacantSince"));

    private FlightNames() {}

    /// The former fields of this class that are now in the object to which this field refers.
    static List<String> movedInto(Class<?> type, String field) {
        return EXTRACTED.getOrDefault(type.getSimpleName() + "." + field, List.of());
    }

    /// The name of today for a class of the core.
    ///
    /// @param written its full name in the checkpoint
    static String ofClass(String written) {
        String name = written.substring(FlightCheckpoint.CORE_PACKAGE.length());
        int nested = name.indexOf('$');
        String outer = nested < 0 ? name : name.substring(0, nested);
        String inner = nested < 0 ? "" : name.substring(nested);
        String known = CLASSES.getOrDefault(name, CLASSES.getOrDefault(outer, outer) + inner);
        return FlightCheckpoint.CORE_PACKAGE + known;
    }

    /// The earlier name of a field, or the one of today if it had no other.
    static String before(Class<?> type, String field) {
        return FIELDS.getOrDefault(type.getSimpleName() + "." + field, field);
    }
}
