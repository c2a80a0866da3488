package org.pgwatchdog.replication.member;

import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.membership.Members;
import org.pgwatchdog.replication.membership.Objection;
import org.pgwatchdog.replication.membership.Outlook;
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
    /// finish or undo it in favor of its own site. For the active site, it does what [#startSite] does.
    void switchTo(String site, Set<Objection> overridden) throws StepFailure;

    /// Makes the checks of [#switchTo], and returns what an operator should confirm. Changes nothing.
    List<String> checkSwitchTo(String site, Set<Objection> overridden) throws StepFailure;

    /// Ends the wait of this node for the other sites. The operator must have made sure that none of them has been activated.
    void startSite(String site) throws StepFailure;

    /// Makes the checks of [#startSite], and returns its consequences; none if this node does not wait. Changes nothing.
    List<String> checkStartSite(String site) throws StepFailure;

    /// The state of each site; empty if there is only one. Returns at once.
    List<SiteState> sites();

    /// Has this leader begin the removal of a member. Whichever node leads completes it.
    void remove(int id) throws StepFailure;

    /// Makes the checks of [#remove], and returns its consequences. Changes nothing.
    List<String> checkRemove(int id) throws StepFailure;

    /// Has this leader keep a member whose removal has not reached its vote yet.
    void cancelRemoval(int id) throws StepFailure;

    /// Continues with these members, which include this node, although they are no majority. The operator must have made sure that the
    /// other hosts are down. A repeated request completes an interrupted one.
    ///
    /// @return empty if the cluster now continues on these members, and otherwise a sentence for the operator
    String force(List<Integer> kept, Set<Objection> overridden) throws StepFailure;

    /// Makes the checks of [#force]. Changes nothing.
    ///
    /// @throws StepFailure for a refusal that no option overrides
    Outlook checkForce(List<Integer> kept, Set<Objection> overridden) throws StepFailure;

    /// Answers [MemberNode#exchange].
    Members exchange(Members ofSender);

    /// Asks all hosts for their members. A node that has started must not lead before this has returned.
    void consult();
}
