package org.pgwatchdog.replication.membership;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.pgwatchdog.replication.membership.Member.Stage;

/// The members of a cluster, as one version of the cluster record stores them (docs/development/adr/0015-stored-members.md).
///
/// @param generation increases with each change; zero for the hosts of the configuration files
/// @param nextId the number of the next host that joins
/// @param recoveries the IDs of all forced changes, the oldest first
/// @param all ordered by their numbers
public record Members(long generation, int nextId, List<String> recoveries, List<Member> all) {
    /// The value in the record of a cluster that has never changed its members.
    public static final Members NONE = new Members(0, 0, List.of(), List.of());

    /// Pgpool-II has this many backend numbers.
    public static final int IDS = 128;

    /// A forced change skips this many generations, because the lost hosts may have made changes of which no survivor knows.
    private static final long SKIPPED_BY_FORCE = 1000;

    public Members {
        recoveries = List.copyOf(recoveries);
        all = all.stream().sorted(Comparator.comparingInt(Member::id)).toList();
    }

    /// The members of a cluster before its first change.
    public static Members configured(List<Member> hosts) {
        return new Members(
                0, hosts.stream().mapToInt(Member::id).max().orElse(-1) + 1, List.of(), hosts);
    }

    /// How many standbys confirm each commit in a cluster of this size, unless the operator has chosen a number. A commit then survives
    /// every failure that leaves a quorum.
    public static int usualConfirmations(int hosts) {
        return Math.max(1, (hosts - 1) / 2);
    }

    public boolean isStored() {
        return generation > 0;
    }

    public Optional<Member> find(int id) {
        for (Member one : all) {
            if (one.id() == id) {
                return Optional.of(one);
            }
        }
        return Optional.empty();
    }

    public boolean has(int id) {
        return find(id).isPresent();
    }

    /// The numbers of the members that meet a condition.
    public List<Integer> ids(Predicate<Member> condition) {
        List<Integer> ids = new ArrayList<>(all.size());
        for (Member one : all) {
            if (condition.test(one)) {
                ids.add(one.id());
            }
        }
        return List.copyOf(ids);
    }

    public List<Integer> voters() {
        return ids(one -> one.isEligible() || one.is(Stage.DRAINING));
    }

    /// The voters before the change that is in progress; the same as [#voters] if there is none.
    public List<Integer> formerVoters() {
        return ids(one ->
                !one.is(Stage.JOINING) && !one.is(Stage.GAINING_VOTE) && !one.is(Stage.REMOTE));
    }

    /// Whether the members are stored, and only this one has a vote.
    public boolean hasOnlyVoter(int id) {
        return isStored() && voters().equals(List.of(id));
    }

    /// Whether the voters are changing, so that two majorities must agree.
    public boolean isJoint() {
        return !voters().equals(formerVoters());
    }

    /// Whether no member is joining or leaving.
    public boolean isComplete() {
        return all.stream().allMatch(one -> one.is(Stage.ACTIVE) || one.is(Stage.REMOTE));
    }

    /// Whether this is the number of a member in that stage.
    public boolean is(int id, Stage stage) {
        return find(id).filter(one -> one.is(stage)).isPresent();
    }

    /// The names of the sites, in the order of their first members.
    public List<String> sites() {
        return all.stream().map(Member::site).distinct().toList();
    }

    /// The site of a member; empty for any other number.
    public String siteOf(int id) {
        return find(id).map(Member::site).orElse("");
    }

    public boolean areAtOneSite(int one, int other) {
        return siteOf(one).equals(siteOf(other));
    }

    /// The site of the voters. During a site switchover, that is the site which takes over.
    public String activeSite() {
        return siteOf(voters().getFirst());
    }

    /// The site that hands over; empty unless a site switchover is in progress.
    public Optional<String> yieldingSite() {
        return all.stream().filter(one -> one.is(Stage.YIELDING)).map(Member::site).findFirst();
    }

    /// Whether these include more than half of the members at a site.
    public boolean isMajorityAt(String site, Collection<Integer> ids) {
        return isMajorityOf(ids(one -> one.isAt(site)), ids);
    }

    private static boolean isMajorityOf(List<Integer> voters, Collection<Integer> ids) {
        int votes = 0;
        for (Integer voter : voters) {
            votes += ids.contains(voter) ? 1 : 0;
        }
        return votes * 2 > voters.size();
    }

    /// The members that the record may name together with this primary.
    public List<Integer> votersBeside(int primary) {
        return is(primary, Stage.YIELDING) ? formerVoters() : voters();
    }

    /// The next generation, which begins a switchover to this site.
    public Members switchingTo(String site) {
        return next(
                all.stream()
                        .map(one -> one.is(Stage.ACTIVE) ? one.in(Stage.YIELDING) : one)
                        .map(one -> one.isAt(site) ? one.in(Stage.GAINING_VOTE) : one));
    }

    /// The next generation, which ends a site switchover in favor of either site.
    public Members settledAt(String site) {
        return next(all.stream().map(one -> one.in(one.isAt(site) ? Stage.ACTIVE : Stage.REMOTE)));
    }

    /// The next generation, in which these members of a lost site follow the primary again.
    public Members returned(Collection<Integer> ids) {
        return next(all.stream().map(one -> ids.contains(one.id()) ? one.withLostAt(0) : one));
    }

    /// Whether no other member has a vote, so that no other server can be the primary.
    public boolean dependsOnlyOn(int id) {
        return isStored() && voters().equals(List.of(id)) && formerVoters().equals(List.of(id));
    }

    /// Whether these members can decide for the cluster.
    public boolean isQuorum(Collection<Integer> ids) {
        return isMajorityOf(voters(), ids) && isMajorityOf(formerVoters(), ids);
    }

    /// Whether these members have replaced the others. A forced change replaces all that the lost hosts have decided among themselves.
    public boolean supersedes(Members other) {
        return recoveries.equals(other.recoveries)
                ? generation > other.generation
                : descendsFrom(other);
    }

    /// Whether the two are separate clusters, because neither history of forced changes can replace the other one.
    public boolean conflictsWith(Members other) {
        return !descendsFrom(other) && !other.descendsFrom(this);
    }

    /// Whether these members have gone through all forced changes of the others, and the others accept any further ones.
    public boolean descendsFrom(Members other) {
        return continuesRecoveriesOf(other) && !other.disowns(this);
    }

    private boolean continuesRecoveriesOf(Members other) {
        return Collections.indexOfSubList(recoveries, other.recoveries) == 0;
    }

    /// Whether those members have split from these by a change that a removed host has forced. That host had no right to decide.
    public boolean disowns(Members forced) {
        return forced.recoveries.size() > recoveries.size()
                && forced.continuesRecoveriesOf(this)
                && RecoveryId.nodeOf(forced.recoveries.get(recoveries.size())).stream()
                        .anyMatch(node -> node < nextId && !has(node));
    }

    /// The next generation, with a new member that has the number [#nextId].
    public Members adding(String host, int port, String name, String site) {
        var joining =
                new Member(
                        nextId,
                        host,
                        port,
                        name,
                        site.equals(activeSite()) ? Stage.JOINING : Stage.REMOTE,
                        site,
                        0);
        return new Members(
                generation + 1,
                nextId + 1,
                recoveries,
                Stream.concat(all.stream(), Stream.of(joining)).toList());
    }

    /// The next generation, in which these members are in another stage.
    public Members moving(Collection<Integer> ids, Stage stage) {
        return next(all.stream().map(one -> ids.contains(one.id()) ? one.in(stage) : one));
    }

    /// The next generation, without a member that has no vote.
    public Members dropping(int id) {
        return next(all.stream().filter(one -> one.id() != id));
    }

    /// The next generation, in which only the new voters decide.
    public Members finished() {
        return next(
                all.stream()
                        .filter(one -> !one.is(Stage.LOSING_VOTE))
                        .map(one -> one.is(Stage.GAINING_VOTE) ? one.in(Stage.ACTIVE) : one));
    }

    /// The members after an operator has declared all others lost. Those at other sites remain members, without a vote. A kept member that
    /// an earlier change has declared lost remains so, because its server may have commits of another history.
    ///
    /// @param kept members of one site
    /// @param now see [Member#lostAt]
    public Members forcedTo(List<Integer> kept, String recovery, long now) {
        String site =
                all.stream()
                        .filter(one -> kept.contains(one.id()))
                        .map(Member::site)
                        .findFirst()
                        .orElseThrow();
        return new Members(
                generation + SKIPPED_BY_FORCE,
                nextId,
                Stream.concat(recoveries.stream(), Stream.of(recovery)).toList(),
                all.stream()
                        .filter(one -> kept.contains(one.id()) || !one.isAt(site))
                        .map(one ->
                                kept.contains(one.id())
                                        ? one.in(Stage.ACTIVE)
                                        : one.in(Stage.REMOTE)
                                                .withLostAt(one.lostAt() > 0 ? one.lostAt() : now))
                        .toList());
    }

    /// These members if their generation is later than that one, and otherwise the same hosts in the generation after it.
    public Members laterThan(long other) {
        return generation > other ? this : new Members(other + 1, nextId, recoveries, all);
    }

    private Members next(Stream<Member> members) {
        return new Members(generation + 1, nextId, recoveries, members.toList());
    }
}
