package org.pgwatchdog.simulator.replication;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.pgwatchdog.database.Upstream;
import org.pgwatchdog.replication.ReplicationPlan;
import org.pgwatchdog.replication.rules.FailoverLimits;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.SynchronousMode;
import org.pgwatchdog.replication.slots.SlotPolicy;
import org.pgwatchdog.session.PoolPassword;
import org.pgwatchdog.simulator.Prng;

/// How the cluster of one seed is configured.
///
/// @param confirmations how many standbys confirm each commit; zero for asynchronous replication
/// @param any `ANY` instead of `FIRST`
/// @param listed the backends in `synchronous_standby_names`
/// @param fenced `primary_fencing`
/// @param autoCopy `replication_auto_copy`
/// @param archive whether all servers share a WAL archive and have a `restore_command`
/// @param maxLoss `replication_max_loss` in records; negative for no limit
/// @param synchronous `replication_synchronous`
/// @param standard whether it is a cluster that `setup` creates
record Plan(
        int size,
        int confirmations,
        boolean any,
        List<Integer> listed,
        boolean fenced,
        boolean autoCopy,
        boolean archive,
        int maxLoss,
        SynchronousMode synchronous,
        boolean standard) {
    /// `replication_slot_limit` in records.
    static final long SLOT_LIMIT = 400;

    static Plan draw(Prng chance) {
        int size = chance.between(2, 5);
        List<Integer> listed = new ArrayList<>(IntStream.range(0, size).boxed().toList());
        if (size > 2 && chance.below(3) == 0) {
            listed.remove(/* index */ chance.below(size));
        }
        int confirmations =
                chance.below(4) == 0 ? 0 : chance.between(1, Math.min(2, listed.size() - 1));
        return new Plan(
                size,
                confirmations,
                chance.below(2) == 0,
                listed,
                chance.below(2) == 0,
                chance.below(2) == 0,
                chance.below(2) == 0,
                chance.below(4) == 0 ? -1 : chance.below(4),
                SynchronousMode.OFF,
                false);
    }

    /// A cluster in which pgwatchdog manages `synchronous_standby_names`. It has fencing, because each server has a daemon.
    static Plan drawManaged(Prng chance) {
        Plan other = draw(chance);
        return new Plan(
                other.size,
                other.size > 3 ? chance.between(1, 2) : 1,
                true,
                IntStream.range(0, other.size).boxed().toList(),
                true,
                other.autoCopy,
                other.archive,
                other.maxLoss,
                chance.below(4) == 0 ? SynchronousMode.STRICT : SynchronousMode.ON,
                false);
    }

    /// A cluster as `setup` creates it. It also has `replication_auto_copy`, so that every standby must follow in the end.
    static Plan drawJoint(Prng chance, int size) {
        Plan other = drawManaged(chance);
        return new Plan(
                size,
                1,
                true,
                IntStream.range(0, size).boxed().toList(),
                true,
                true,
                other.archive,
                other.maxLoss,
                other.synchronous,
                true);
    }

    /// The cluster of a scripted joint run, with the number of confirming standbys that `setup` chooses.
    static Plan scripted(int size) {
        return new Plan(
                size,
                size > 4 ? 2 : 1,
                true,
                IntStream.range(0, size).boxed().toList(),
                true,
                true,
                false,
                3,
                SynchronousMode.ON,
                true);
    }

    /// The same cluster with a WAL archive.
    Plan withArchive() {
        return new Plan(
                size,
                confirmations,
                any,
                listed,
                fenced,
                autoCopy,
                true,
                maxLoss,
                synchronous,
                standard);
    }

    /// The same cluster with only its first hosts.
    Plan limitedTo(int count) {
        return new Plan(
                count,
                confirmations,
                any,
                listed,
                fenced,
                autoCopy,
                archive,
                maxLoss,
                synchronous,
                standard);
    }

    /// The number of hosts. Two database hosts have the witness store as a third one.
    int hosts() {
        return Math.max(size, 3);
    }

    boolean isManaged() {
        return synchronous != SynchronousMode.OFF;
    }

    FailoverLimits limits() {
        return limits(Map.of());
    }

    FailoverLimits limits(Map<Integer, Integer> priorities) {
        return new FailoverLimits(
                maxLoss * Branch.RECORD_BYTES,
                Duration.ofSeconds(15),
                synchronous,
                priorities,
                isManaged() ? confirmations : 1);
    }

    ReplicationPlan forReplication(boolean slotsOnStandbys) {
        List<ReplicationPlan.Member> members =
                IntStream.range(0, size)
                        .mapToObj(
                                id -> new ReplicationPlan.Member(id, nameOf(id), 5432, nameOf(id)))
                        .toList();
        return new ReplicationPlan(
                members,
                "pgwatchdog",
                PoolPassword.NONE,
                "",
                SLOT_LIMIT * Branch.RECORD_BYTES,
                autoCopy,
                new SlotPolicy(0, slotsOnStandbys, List.of()));
    }

    /// The backend that a `primary_conninfo` names.
    static int sourceOf(Upstream upstream) {
        return upstream.conninfo().isEmpty()
                ? Report.Receiver.NOBODY
                : upstream.conninfo().charAt("host=server".length()) - '0';
    }

    static String nameOf(int backend) {
        return "server" + backend;
    }

    Map<Integer, String> names() {
        Map<Integer, String> names = new TreeMap<>();
        IntStream.range(0, size).forEach(id -> names.put(id, nameOf(id)));
        return names;
    }

    /// `synchronous_standby_names`.
    String synchronousNames() {
        String names =
                listed.stream().map(Plan::nameOf).collect(Collectors.joining(", ", " (", ")"));
        return confirmations == 0 ? "" : (any ? "ANY " : "FIRST ") + confirmations + names;
    }
}
