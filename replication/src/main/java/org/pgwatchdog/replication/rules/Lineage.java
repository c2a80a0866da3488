package org.pgwatchdog.replication.rules;

import java.util.List;
import java.util.stream.Stream;
import org.pgwatchdog.database.WalPosition;

/// A position in the WAL together with the timeline history that leads to it.
///
/// The timeline number does not show which server has the newer data. Only the history shows what two servers have in
/// common.
///
/// For example, A is the primary on timeline 1, and C is promoted by mistake at LSN 100. C has the higher timeline, but
/// lacks all later commits of A. If a failover then promotes B at LSN 200, B may choose timeline 2 as well. Only the
/// switch points, 100 and 200, show that B and C have different data.
///
/// @param ancestors the earlier timelines with their switch points, the oldest first. The oldest ones may be missing, and a
///     node of an earlier release reports none; the missing part is assumed to be common to both servers
record Lineage(WalPosition position, List<WalPosition> ancestors) {
    /// What one timeline is to another.
    enum Relation {
        SAME_TIMELINE,
        /// The other timeline branched off from this one, directly or not.
        ANCESTOR,
        /// This timeline branched off from the other one, directly or not.
        DESCENDANT,
        /// Both branched off from a third.
        UNRELATED
    }

    /// @param commonEnd the LSN up to which both have the same WAL
    private record Comparison(Relation relation, long commonEnd) {}

    static Lineage of(Report report) {
        return new Lineage(report.position(), report.details().history());
    }

    Relation relationTo(Lineage other) {
        return compare(other).relation();
    }

    /// How many bytes of its WAL the other one lacks.
    long bytesMissingIn(Lineage other) {
        return position.offset() - compare(other).commonEnd();
    }

    /// Whether it has all WAL of the other one.
    boolean contains(Lineage other) {
        Comparison comparison = compare(other);
        return comparison.commonEnd() == other.position.offset()
                && (comparison.relation() == Relation.SAME_TIMELINE
                        || comparison.relation() == Relation.DESCENDANT);
    }

    /// Whether it has WAL of the other one's timeline beyond that one's position, or of a later timeline before its own.
    boolean continues(Lineage other) {
        return ancestors.stream().anyMatch(end -> end.timeline() > other.position.timeline())
                || (contains(other)
                        && path().stream()
                                .anyMatch(end ->
                                        end.timeline() == other.position.timeline()
                                                && end.offset() > other.position.offset()));
    }

    private List<WalPosition> path() {
        return Stream.concat(ancestors.stream(), Stream.of(position)).toList();
    }

    private Comparison compare(Lineage other) {
        if (position.timeline() == other.position.timeline()
                && (other.ancestors.isEmpty() || ancestors.equals(other.ancestors))) {
            return new Comparison(
                    Relation.SAME_TIMELINE, Math.min(position.offset(), other.position.offset()));
        }
        long first = Math.max(path().getFirst().timeline(), other.path().getFirst().timeline());
        List<WalPosition> ours = from(first);
        List<WalPosition> theirs = other.from(first);
        long shorter = Math.min(position.offset(), other.position.offset());
        if (ours.isEmpty() || theirs.isEmpty()) {
            return new Comparison(
                    ours.isEmpty() ? Relation.ANCESTOR : Relation.DESCENDANT, shorter);
        }
        long common = Math.min(shorter, Math.max(endBefore(first), other.endBefore(first)));
        for (int index = 0; ours.get(index).timeline() == theirs.get(index).timeline(); index++) {
            common = Math.min(ours.get(index).offset(), theirs.get(index).offset());
            boolean oursEnds = index == ours.size() - 1;
            boolean theirsEnds = index == theirs.size() - 1;
            if (oursEnds) {
                return new Comparison(
                        theirsEnds ? Relation.SAME_TIMELINE : Relation.ANCESTOR, common);
            }
            if (theirsEnds) {
                return new Comparison(Relation.DESCENDANT, common);
            }
            if (!ours.get(index).equals(theirs.get(index))) {
                break;
            }
        }
        return new Comparison(Relation.UNRELATED, common);
    }

    private List<WalPosition> from(long timeline) {
        return path().stream().filter(end -> end.timeline() >= timeline).toList();
    }

    private long endBefore(long timeline) {
        return ancestors.stream()
                .filter(end -> end.timeline() < timeline)
                .mapToLong(WalPosition::offset)
                .max()
                .orElse(0);
    }
}
