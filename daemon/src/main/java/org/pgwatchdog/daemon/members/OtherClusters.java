package org.pgwatchdog.daemon.members;

import java.util.function.BiPredicate;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.membership.Members;

/// Recognizes the members of another cluster with the same key. Two clusters meet if one still lists a host that the other has reused.
/// A node that installed such members would stop itself, and pass them on. Pure.
///
/// @param own the members of this node
/// @param id its number
record OtherClusters(Members own, int id) {
    /// Whether a guest may belong to another cluster. This is also true for some members of the own cluster, for example if a host was
    /// replaced while this one was down. The node then learns them from the hosts that it asks itself.
    boolean mayHaveSent(Members theirs) {
        return givesNumberToOtherHost(theirs) || givesHostOtherNumber(theirs);
    }

    /// Whether a host that this node has asked belongs to another cluster. The database alone does not decide that, because a major upgrade
    /// changes its identifier, and a restored backup keeps it. Within one cluster, only a forced change can give a number twice.
    boolean hasAnswered(Members theirs, boolean hasOtherDatabase) {
        boolean listsThisNode =
                anyPair(theirs, (a, b) -> a.id() == id && b.id() == id && isOneHost(a, b));
        return !listsThisNode
                && (hasOtherDatabase
                        ? mayHaveSent(theirs)
                        : givesNumberToOtherHost(theirs)
                                && theirs.recoveries().equals(own.recoveries()));
    }

    private boolean givesNumberToOtherHost(Members theirs) {
        return anyPair(theirs, (a, b) -> a.id() == b.id() && !isOneHost(a, b));
    }

    private boolean givesHostOtherNumber(Members theirs) {
        return anyPair(theirs, (a, b) -> a.id() != b.id() && isOneHost(a, b));
    }

    private boolean anyPair(Members theirs, BiPredicate<Member, Member> condition) {
        return own.all().stream()
                .anyMatch(
                        one -> theirs.all().stream().anyMatch(other -> condition.test(one, other)));
    }

    private static boolean isOneHost(Member one, Member other) {
        return one.host().equalsIgnoreCase(other.host()) && one.port() == other.port();
    }
}
