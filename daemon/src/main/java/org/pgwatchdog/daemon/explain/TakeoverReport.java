package org.pgwatchdog.daemon.explain;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.HybridTime;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.daemon.peer.HistoryProvider;
import org.pgwatchdog.daemon.status.EventHistory;
import org.pgwatchdog.daemon.status.PrimaryHistory;
import org.pgwatchdog.daemon.status.Promotion;

/// Explains why a takeover happened. It asks all pgwatchdog nodes in parallel for their events, over the connections on
/// which they have identified themselves, and answers the same question from peers. The report names nodes that cannot
/// be asked or do not answer in time. Thread-safe; [#explain] blocks.
public final class TakeoverReport implements HistoryProvider {
    /// How long the node waits for all answers to one question.
    private static final Duration GATHER_TIMEOUT = Duration.ofSeconds(5);

    /// The JSON member of an explanation that is true if the primary has changed since the latest takeover.
    public static final String PRIMARY_CHANGED_SINCE = "primaryChangedSince";

    /// The JSON member that is true if the latest takeover directly followed a change of the primary, as it does with
    /// `leader_follows_primary`.
    public static final String PRIMARY_CHANGED_JUST_BEFORE = "primaryChangedJustBefore";

    private static final Duration JUST_BEFORE = Duration.ofSeconds(5);

    private final EventHistory history;
    private final Supplier<CompletableFuture<ClusterSnapshot>> cluster;
    private final Peers peers;
    private final InstantSource wall;

    /// Sends questions to the peers.
    @FunctionalInterface
    public interface Peers {
        /// Returns the answer. Without one, the future fails with an [IOException] that names the reason.
        CompletableFuture<byte[]> ask(NodeId peer, byte[] question);
    }

    /// @param history this node's own events
    /// @param cluster returns the core's snapshot, which names the nodes to ask; fails if the core does not answer
    public TakeoverReport(
            EventHistory history,
            Supplier<CompletableFuture<ClusterSnapshot>> cluster,
            Peers peers,
            InstantSource wall) {
        this.history = history;
        this.cluster = cluster;
        this.peers = peers;
        this.wall = wall;
    }

    @Override
    public byte[] answer(byte[] question) {
        return own(HistoryQuestion.parse(question)).toBytes();
    }

    /// Explains a takeover, or lists those that can be explained. Blocks until all nodes have answered or timed out.
    public ControlAnswer explain(ControlRequest.Explain request) {
        return withCluster(now -> explain(now, request));
    }

    /// Explains the latest change of the primary. Blocks until all nodes have answered or timed out.
    public ControlAnswer explainPrimary() {
        return withCluster(this::explainPrimary);
    }

    private ControlAnswer withCluster(Function<ClusterSnapshot, ControlAnswer> report) {
        try {
            return report.apply(
                    cluster.get().get(GATHER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
        } catch (ExecutionException | TimeoutException unanswered) {
            return ControlAnswer.failed(
                    "the core does not answer; see pgwatchdog events for the events of this node");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return ControlAnswer.failed("the node is shutting down");
        }
    }

    private ControlAnswer explain(ClusterSnapshot now, ControlRequest.Explain request) {
        CollectedHistories told = gather(now, new HistoryQuestion.Takeovers(), List.of());
        List<ClusterTakeover> takeovers = ClusterTakeover.in(told);
        if (takeovers.isEmpty()) {
            return ControlAnswer.failed(
                    "no node has recorded a takeover; nodes that did not answer: "
                            + told.missing().stream().map(PeerHistory.Missing::id).toList());
        }
        return request.list() ? list(takeovers) : explain(now, told, takeovers, request.number());
    }

    private ControlAnswer explainPrimary(ClusterSnapshot now) {
        CollectedHistories told = gather(now, new HistoryQuestion.Promotions(), List.of());
        Optional<PrimaryChange> change = PrimaryChange.latest(told);
        List<Integer> silent = told.missing().stream().map(PeerHistory.Missing::id).toList();
        String missing = silent.isEmpty() ? "" : "; nodes that did not answer: " + silent;
        Optional<Promotion> later =
                change.isEmpty()
                        ? PrimaryHistory.in(history.entries()).stream().findFirst()
                        : promotionAfter(change.get().events().getLast().stamp());
        if (later.isPresent()) {
            return ControlAnswer.failed(
                    "the latest change of the primary was a "
                            + later.get().toText()
                            + ", but its details are not available from the node that carried it out"
                            + missing);
        }
        if (change.isEmpty()) {
            return ControlAnswer.failed(
                    "no change of the primary is in the event history; only promotions with manage_replication = on are recorded"
                            + missing);
        }
        return change.get()
                .explain(
                        gather(now, change.get().window(), told.missing()), ZoneId.systemDefault());
    }

    /// The latest change of the primary that this node knows of, if it ended after this moment.
    private Optional<Promotion> promotionAfter(HybridTime moment) {
        return PrimaryHistory.in(history.entries()).stream()
                .findFirst()
                .filter(latest -> latest.stamp().compareTo(moment) > 0);
    }

    private static ControlAnswer list(List<ClusterTakeover> takeovers) {
        return new ControlAnswer(
                true,
                TimelineText.list(takeovers, ZoneId.systemDefault()),
                TimelineJson.list(takeovers));
    }

    private ControlAnswer explain(
            ClusterSnapshot now,
            CollectedHistories told,
            List<ClusterTakeover> takeovers,
            int number) {
        if (number > takeovers.size()) {
            return ControlAnswer.failed(
                    "only "
                            + takeovers.size()
                            + " takeovers are known; see pgwatchdog explain --list");
        }
        ClusterTakeover wanted = takeovers.get(number - 1);
        Optional<ClusterTakeover> next =
                number > 1 ? Optional.of(takeovers.get(number - 2)) : Optional.empty();
        CollectedHistories histories =
                gather(now, MergedTimeline.windowOf(wanted, next), told.missing());
        MergedTimeline timeline = MergedTimeline.of(wanted, histories);
        String text = TimelineText.of(timeline, histories, ZoneId.systemDefault());
        Optional<Promotion> later = number == 1 ? promotionAfter(wanted.stamp()) : Optional.empty();
        JsonObject json = TimelineJson.of(timeline, histories);
        if (later.isPresent()) {
            json.addProperty(PRIMARY_CHANGED_SINCE, true);
            text +=
                    "\n\nThis takeover was followed by a PostgreSQL "
                            + later.get().toText()
                            + "; see pgwatchdog explain --primary";
        } else if (number == 1 && followsPromotion(wanted)) {
            json.addProperty(PRIMARY_CHANGED_JUST_BEFORE, true);
        }
        return new ControlAnswer(true, text, json);
    }

    private boolean followsPromotion(ClusterTakeover takeover) {
        long since = Math.max(0, takeover.stamp().millis() - JUST_BEFORE.toMillis());
        return promotionAfter(new HybridTime(since, 0)).isPresent();
    }

    private HistoryAnswer own(HistoryQuestion question) {
        return HistoryAnswer.to(question, history.entries(), wall.instant());
    }

    /// @param silent nodes without an answer to the previous question; they are not asked again
    private CollectedHistories gather(
            ClusterSnapshot now, HistoryQuestion question, List<PeerHistory.Missing> silent) {
        Map<NodeSnapshot, CompletableFuture<PeerHistory>> asked = new LinkedHashMap<>();
        List<PeerHistory.Missing> missing = new ArrayList<>(silent);
        for (NodeSnapshot node : now.nodes()) {
            int id = node.id().value();
            if (node.id().equals(now.local()) || silent.stream().anyMatch(one -> one.id() == id)) {
                continue;
            }
            if (node.kind() == NodeSnapshot.Kind.NATIVE) {
                missing.add(
                        new PeerHistory.Missing(
                                id, node.name(), "the built-in watchdog keeps no event history"));
            } else {
                asked.put(node, ask(node, question));
            }
        }
        List<PeerHistory> witnesses = new ArrayList<>();
        witnesses.add(PeerHistory.here(now.local().value(), now.localNode().name(), own(question)));
        asked.forEach((node, answer) -> {
            try {
                witnesses.add(answer.join());
            } catch (CompletionException failed) {
                missing.add(
                        new PeerHistory.Missing(node.id().value(), node.name(), reasonOf(failed)));
            }
        });
        witnesses.sort(Comparator.comparingInt(PeerHistory::id));
        missing.sort(Comparator.comparingInt(PeerHistory.Missing::id));
        return new CollectedHistories(
                now.local().value(), witnesses, missing, now.legacy().isPresent());
    }

    private CompletableFuture<PeerHistory> ask(NodeSnapshot node, HistoryQuestion question) {
        Instant asked = wall.instant();
        return peers.ask(node.id(), question.toBytes())
                .orTimeout(GATHER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .thenApply(bytes -> {
                    Instant heard = wall.instant();
                    HistoryAnswer answer = HistoryAnswer.parse(bytes);
                    Duration half = Duration.between(asked, heard).dividedBy(2);
                    return new PeerHistory(
                            node.id().value(),
                            node.name(),
                            Duration.between(asked.plus(half), answer.now()),
                            half,
                            answer.leftOut(),
                            answer.facts());
                });
    }

    private static String reasonOf(CompletionException failed) {
        return switch (failed.getCause()) {
            case IOException known -> String.valueOf(known.getMessage());
            case TimeoutException _ -> "the request timed out";
            case IllegalArgumentException unreadable ->
                    "its answer is unreadable: " + unreadable.getMessage();
            case null, default -> String.valueOf(failed.getCause());
        };
    }
}
