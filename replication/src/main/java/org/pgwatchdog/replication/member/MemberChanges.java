package org.pgwatchdog.replication.member;

import java.util.List;
import java.util.function.IntFunction;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.membership.Members;
import org.pgwatchdog.replication.membership.SiteState;
import org.pgwatchdog.replication.step.StepFailure;

/// The changes of a cluster's members. Thread-safe. Each call blocks, with a limit.
public interface MemberChanges {
    /// Has this leader add a host, which gets its vote when it has caught up. A repeated request returns the same member.
    ///
    /// @param name returns the `application_name` for a backend number
    /// @param site empty for the active site. A host at another site gets no vote
    Member add(String host, int port, IntFunction<String> name, String site) throws StepFailure;

    /// Has this leader begin a switchover to another site, which the cluster completes by itself. While one is in progress, has any node
    /// finish or undo it in favor of its own site.
    void switchTo(String site) throws StepFailure;

    /// The state of each site; empty if there is only one. Returns at once.
    List<SiteState> sites();

    /// Has this leader begin the removal of a member. Whichever node leads completes it.
    void remove(int id) throws StepFailure;

    /// Continues with these members, which include this node, although they are no majority. The operator must have made sure that the
    /// other hosts are down. A repeated request completes an interrupted one.
    void force(List<Integer> kept) throws StepFailure;

    /// Checks that [#force] is possible, and returns its consequences as sentences for the operator. Changes nothing.
    List<String> checkForce(List<Integer> kept) throws StepFailure;

    /// Answers [MemberNode#exchange].
    Members exchange(Members ofSender);

    /// Asks all hosts for their members. A node that has started must not lead before this has returned.
    void consult();
}
