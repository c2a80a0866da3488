package org.pgwatchdog.simulator.replication;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.membership.Members;

/// Accounts for each acknowledged commit in a run whose operator may force a quorum beside a running cluster. A *history* is a list of
/// forced changes. A primary must have the commits of its history, and no automatic repair may discard a commit of another one, unless a
/// command has announced that.
final class CommitLedger {
    static final String UNANNOUNCED_LOSS = "a commit is lost that no command has announced";
    static final String UNANNOUNCED_DISCARD =
            "a repair discards a commit that no command has announced";

    private final World world;
    private final List<Commit> commits = new ArrayList<>();

    /// For each forced change, the number of commits that precede it.
    private final Map<String, Integer> forcedAfter = new HashMap<>();

    /// The history in which each host has last been at the active site.
    private final Map<Integer, List<String>> histories = new HashMap<>();

    private final Map<Integer, Commit> lastOfServer = new HashMap<>();
    private final Map<List<String>, Commit> lastOfHistory = new HashMap<>();

    /// The servers whose data an operator has given up, and that have not been replaced yet.
    private final Set<Integer> givenUp = new HashSet<>();

    /// Whether an operator has forced a quorum with the statement that a backup will be restored, and whether a command has advised that.
    boolean backupAnnounced;

    boolean backupAdvised;

    private static final class Commit {
        final int index;
        final SimPostgres origin;
        final Branch branch;
        final long record;
        final List<String> history;
        final long time;

        /// The forced changes that have announced its loss.
        final Set<String> lostBy = new HashSet<>();

        /// Whether a forced promotion has announced its loss.
        boolean abandoned;

        Commit(int index, SimPostgres origin, long record, List<String> history, long time) {
            this.index = index;
            this.origin = origin;
            this.branch = origin.branch;
            this.record = record;
            this.history = history;
            this.time = time;
        }

        boolean isOn(SimPostgres server) {
            return server.has(branch, record);
        }

        boolean mayBeLostIn(List<String> later) {
            return abandoned || !Collections.disjoint(lostBy, later);
        }

        @Override
        public String toString() {
            return "commit %d of timeline %d, from %d in history %s"
                    .formatted(record, branch.number, time, history);
        }
    }

    CommitLedger(World world) {
        this.world = world;
    }

    /// Whether a second cluster may exist, so that the checks for a single one no longer apply.
    boolean isSplit() {
        return !forcedAfter.isEmpty();
    }

    List<String> historyOf(SimPostgres server) {
        return histories.getOrDefault(server.id, List.of());
    }

    void installed(SimHost host, Members members) {
        if (members.has(host.id) && !members.is(host.id, Member.Stage.REMOTE)) {
            histories.put(host.id, members.recoveries());
        }
    }

    /// A host has stored a record with these members. The first copy of a forced change gives up the commits that no kept server has.
    void stored(Members members) {
        if (!world.operatorErrs
                || members.recoveries().isEmpty()
                || forcedAfter.putIfAbsent(members.recoveries().getLast(), commits.size())
                        != null) {
            return;
        }
        world.log("the quorum is forced on " + members.voters() + ": " + members.recoveries());
        world.cluster.cores.allowSecondCluster();
        commits.stream()
                .filter(isOnNoneOf(members.voters()))
                .forEach(commit -> commit.lostBy.add(members.recoveries().getLast()));
    }

    private Predicate<Commit> isOnNoneOf(List<Integer> servers) {
        return commit -> servers.stream().map(world.databases::get).noneMatch(commit::isOn);
    }

    /// An operator forces a promotion, which gives up the commits of that history that none of these servers has.
    void abandonBeyond(List<Integer> servers, List<String> history) {
        commits.stream()
                .filter(commit -> isOwedIn(commit, history))
                .filter(isOnNoneOf(servers))
                .forEach(commit -> commit.abandoned = true);
    }

    /// An operator replaces a server's data with a base backup.
    void giveUp(SimPostgres server) {
        givenUp.add(server.id);
    }

    void acknowledged(SimPostgres primary, long record) {
        if (!world.operatorErrs) {
            return;
        }
        List<String> history = historyOf(primary);
        var commit = new Commit(commits.size(), primary, record, history, world.now());
        Commit own = lastOfServer.put(primary.id, commit);
        Commit last = lastOfHistory.put(history, commit);
        if (own == null || !own.equals(last) || !own.branch.equals(primary.branch)) {
            for (Commit earlier : commits) {
                if (!earlier.isOn(primary) && isOwedIn(earlier, history)) {
                    throw new Checker.Complaint(
                            UNANNOUNCED_LOSS, "backend " + primary.id + " lacks " + earlier);
                }
            }
        }
        commits.add(commit);
    }

    /// A commit of an earlier history belongs to a later one only if it precedes the forced change between them.
    private boolean isOwedIn(Commit commit, List<String> history) {
        return Collections.indexOfSubList(history, commit.history) == 0
                && !commit.mayBeLostIn(history)
                && (history.size() == commit.history.size()
                        || commit.index < forcedAfter.get(history.get(commit.history.size())));
    }

    /// A rewind or a base backup replaces this server's data.
    void overwritten(SimPostgres server, SimPostgres source) {
        List<String> history = source.host.members.recoveries();
        boolean isGivenUp = givenUp.remove(server.id);
        for (Commit commit : commits) {
            if (commit.isOn(server)
                    && !commit.isOn(source)
                    && !isOnlyRelayed(commit, server, history)
                    && (isGivenUp ? isOwedIn(commit, history) : !commit.mayBeLostIn(history))) {
                throw new Checker.Complaint(
                        UNANNOUNCED_DISCARD, "backend " + server.id + " has " + commit);
            }
        }
    }

    /// Whether a voting member has received this commit from the primary of another cluster, which still has it.
    private boolean isOnlyRelayed(Commit commit, SimPostgres server, List<String> history) {
        return historyOf(server).equals(history)
                && Collections.indexOfSubList(history, commit.history) != 0
                && !commit.origin.equals(server)
                && commit.isOn(commit.origin);
    }

    /// The servers that have acknowledged a commit within that many milliseconds.
    List<SimPostgres> writers(long millis) {
        return world.databases.stream()
                .filter(one ->
                        lastOfServer.containsKey(one.id)
                                && world.now() - lastOfServer.get(one.id).time <= millis)
                .toList();
    }
}
