package org.pgwatchdog.daemon.explain;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.pgwatchdog.core.model.HybridTime;
import org.pgwatchdog.daemon.status.HistoryEntry;
import org.pgwatchdog.daemon.status.Takeover;
import org.pgwatchdog.daemon.status.TakeoverLog;

/// One change of leadership as several nodes saw it.
///
/// @param views at most one per node, ordered by when the node learned of the new leader; not empty
record ClusterTakeover(List<View> views) {
    /// Views of the same new leader belong to one takeover if they name the same term or, without terms, are no further
    /// apart than this. A frozen leader learns of its successor late.
    private static final Duration SAME_TAKEOVER = Duration.ofSeconds(60);

    ClusterTakeover {
        views = List.copyOf(views);
    }

    /// One node's view of the change.
    ///
    /// @param node its id
    /// @param fact the event about the new leader
    /// @param done the event about the raised virtual IP; on the new leader only
    record View(int node, HistoryEntry fact, Optional<HistoryEntry> done) {
        Takeover takeover() {
            return done.or(() -> Optional.of(fact)).flatMap(HistoryEntry::takeover).orElseThrow();
        }

        boolean isBefore(View other) {
            return fact.stamp().compareTo(other.fact.stamp()) < 0;
        }

        boolean supersedes(View other) {
            return node == other.node
                    && other.isBefore(this)
                    && takeover().to() != other.takeover().to();
        }

        /// False if the node only found an existing leader when it started or came back.
        boolean isFirstHand() {
            return takeover().from().isPresent() || takeover().to() == node;
        }
    }

    /// All takeovers in the histories, the newest first. A node that only found an existing leader does not add a
    /// takeover, unless no other node knows one.
    static List<ClusterTakeover> in(CollectedHistories histories) {
        List<View> all = new ArrayList<>();
        histories.witnesses().forEach(peerHistory -> all.addAll(viewsOf(peerHistory)));
        all.sort(Comparator.comparing((View view) -> view.fact().stamp()));
        List<List<View>> groups = new ArrayList<>();
        for (View view : all.stream().filter(View::isFirstHand).toList()) {
            if (!joined(groups, view, all)) {
                groups.add(new ArrayList<>(List.of(view)));
            }
        }
        boolean nothingElse = groups.isEmpty();
        for (View view : all.stream().filter(one -> !one.isFirstHand()).toList()) {
            if (!joined(groups, view, all) && nothingElse) {
                groups.add(new ArrayList<>(List.of(view)));
            }
        }
        groups.forEach(group -> group.sort(Comparator.comparing(view -> view.fact().stamp())));
        return groups.stream()
                .map(ClusterTakeover::new)
                .sorted(Comparator.comparing(ClusterTakeover::stamp).reversed())
                .toList();
    }

    /// The view on which the report is based: the new leader's, or else the first one.
    View main() {
        return viewOf(to()).orElseGet(views::getFirst);
    }

    /// Empty if that node has noted no new leader at that time.
    Optional<View> viewOf(int node) {
        return views.stream().filter(view -> view.node() == node).findFirst();
    }

    /// Why the old leader was given up, as the new leader tells it; if it does not know, as the first node that does.
    String reason() {
        return Stream.concat(Stream.of(main()), views.stream())
                .map(view -> view.takeover().reason())
                .filter(reason -> !reason.equals(TakeoverLog.UNKNOWN_REASON))
                .findFirst()
                .orElse(TakeoverLog.UNKNOWN_REASON);
    }

    /// The new leader.
    int to() {
        return views.getFirst().takeover().to();
    }

    /// When the first node learned of the new leader.
    HybridTime stamp() {
        return views.getFirst().fact().stamp();
    }

    /// The greatest term in the views; 0 if there is none.
    long term() {
        return views.stream().mapToLong(view -> view.takeover().term()).max().orElse(0);
    }

    /// The old leader, from the first view that has one.
    Optional<Integer> from() {
        return main().takeover()
                .from()
                .or(() ->
                        views.stream()
                                .flatMap(view -> view.takeover().from().stream())
                                .findFirst());
    }

    private static boolean joined(List<List<View>> groups, View view, List<View> all) {
        for (List<View> group : groups.reversed()) {
            if (belongs(group, view, all)) {
                group.add(view);
                return true;
            }
        }
        return false;
    }

    private static boolean belongs(List<View> group, View view, List<View> all) {
        View first = group.getFirst();
        long term = view.takeover().term();
        long groupTerm = first.takeover().term();
        boolean near =
                Math.abs(first.fact().stamp().millis() - view.fact().stamp().millis())
                        <= SAME_TAKEOVER.toMillis();
        return first.takeover().to() == view.takeover().to()
                && group.stream().noneMatch(one -> one.node() == view.node())
                && ((term > 0 && groupTerm > 0)
                        ? term == groupTerm
                        : near && !isSuperseded(group, view, all));
    }

    /// Whether a node of the group had learned of another leader before this view. The same node can lead twice in a short time, for
    /// example first as a built-in watchdog, which has no term and no view of its own.
    private static boolean isSuperseded(List<View> group, View view, List<View> all) {
        return all.stream()
                .filter(next -> next.isBefore(view))
                .anyMatch(next -> group.stream().anyMatch(next::supersedes));
    }

    private static List<View> viewsOf(PeerHistory peerHistory) {
        List<View> views = new ArrayList<>();
        for (HistoryEntry fact : peerHistory.facts()) {
            if (fact.takeover().isEmpty()) {
                continue;
            }
            if (fact.code().equals(HistoryEntry.TAKEOVER)) {
                views.add(new View(peerHistory.id(), fact, Optional.empty()));
            } else if (!views.isEmpty()
                    && views.getLast().takeover().to() == fact.takeover().get().to()) {
                View known = views.removeLast();
                views.add(new View(known.node(), known.fact(), Optional.of(fact)));
            }
        }
        return views;
    }
}
