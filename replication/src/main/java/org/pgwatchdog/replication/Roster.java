package org.pgwatchdog.replication;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.membership.Members;
import org.pgwatchdog.replication.rules.FailoverLimits;

/// The backends that replication manages now. They are the configured ones until the cluster stores its members. Thread-safe.
final class Roster {

    private final Version configured;
    private volatile Version current;

    /// The settings that follow from one generation of the members.
    ///
    /// @param configured the limits in this host's files
    /// @param keepsConfirmations whether the number of confirming standbys is the configured one
    record Version(
            Members members,
            ReplicationPlan plan,
            FailoverLimits limits,
            FailoverLimits configured,
            boolean keepsConfirmations) {
        /// The limits for the choice of this server's synchronous standbys, which excludes other sites and the members that are leaving.
        FailoverLimits limitsForCommitsOf(int backend) {
            List<Integer> near =
                    members.ids(
                            one -> one.confirmsAtItsSite() && one.isAt(members.siteOf(backend)));
            Map<Integer, Integer> ranks = new TreeMap<>(configured.ranks());
            members.ids(one -> !near.contains(one.id())).forEach(id -> ranks.put(id, 0));
            return with(
                    limits,
                    ranks,
                    keepsConfirmations
                            ? configured.confirmations()
                            : Members.usualConfirmations(near.size()));
        }
    }

    Roster(ReplicationPlan plan, FailoverLimits limits) {
        List<Member> hosts =
                plan.members().stream()
                        .map(one ->
                                new Member(
                                        one.backend(),
                                        one.host(),
                                        one.port(),
                                        one.name(),
                                        Member.Stage.ACTIVE))
                        .toList();
        this.configured = new Version(Members.configured(hosts), plan, limits, limits, true);
        this.current = configured;
    }

    Version current() {
        return current;
    }

    Members members() {
        return current.members();
    }

    ReplicationPlan plan() {
        return current.plan();
    }

    FailoverLimits limits() {
        return current.limits();
    }

    /// @param keepsConfirmations whether the operator has chosen the number of confirming standbys
    void use(Members members, boolean keepsConfirmations) {
        current =
                new Version(
                        members,
                        planOf(members),
                        limitsOf(members, keepsConfirmations),
                        configured.limits(),
                        keepsConfirmations);
    }

    private ReplicationPlan planOf(Members members) {
        ReplicationPlan plan = configured.plan();
        return new ReplicationPlan(
                members.all().stream().map(Roster::serverOf).toList(),
                plan.user(),
                plan.password(),
                plan.options(),
                plan.slotLimit(),
                plan.autoCopy(),
                plan.slotPolicy());
    }

    static ReplicationPlan.Member serverOf(Member member) {
        return new ReplicationPlan.Member(member.id(), member.host(), member.port(), member.name());
    }

    private FailoverLimits limitsOf(Members members, boolean keepsConfirmations) {
        FailoverLimits limits = configured.limits();
        Map<Integer, Integer> ranks = new TreeMap<>();
        members.all().forEach(one -> ranks.put(one.id(), rankOf(one, limits.rankOf(one.id()))));
        return with(
                limits,
                ranks,
                keepsConfirmations
                        ? limits.confirmations()
                        : Members.usualConfirmations(members.ids(Member::isEligible).size()));
    }

    /// A draining member comes last, but it can be the only one that has all commits.
    private static int rankOf(Member member, int configured) {
        if (member.is(Member.Stage.DRAINING) || member.is(Member.Stage.YIELDING)) {
            return Math.min(configured, 1);
        }
        return member.isEligible() && configured > 0 ? configured + 1 : 0;
    }

    private static FailoverLimits with(
            FailoverLimits limits, Map<Integer, Integer> ranks, int confirmations) {
        return new FailoverLimits(
                limits.maxLossBytes(),
                limits.stallTimeout(),
                limits.synchronous(),
                ranks,
                confirmations);
    }
}
