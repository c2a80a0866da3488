package org.pgwatchdog.replication.member;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.pgwatchdog.command.scheduling.Scheduler;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.replication.RecordMember;
import org.pgwatchdog.replication.epoch.FullCopy;
import org.pgwatchdog.replication.epoch.FullRecord;
import org.pgwatchdog.replication.membership.Member;
import org.pgwatchdog.replication.membership.Members;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.RecordCopy;
import org.pgwatchdog.replication.rules.SynchronousMode;
import org.pgwatchdog.replication.rules.WalBound;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads and writes the [ClusterRecord] on a majority of its members, by the rules of [RecordCopy]. Blocks, with a limit.
/// Thread-safe.
public final class RecordStore {
    private static final Logger LOG = LoggerFactory.getLogger(RecordStore.class);

    /// How long each phase waits for the answers that it needs.
    private static final Duration LIMIT = Duration.ofSeconds(2);

    /// How often a write is tried while other writers overtake it.
    private static final int ATTEMPTS = 4;

    /// The requests to one member that may be open at the same time; a further one fails at once.
    private static final int REQUESTS_MAX = 16;

    /// The copies at a lost site must accept the versions of the recovered cluster, even if that site has continued to write its own.
    private static final long ROUNDS_SKIPPED_BY_FORCE = 1_000_000_000;

    private static final int BACKOFF_MILLIS_MAX = 40;
    private static final Duration READ_AGAIN = Duration.ofMillis(100);

    /// Longer than the age of any report in a status.
    private static final Duration REPORT_AGE = Duration.ofSeconds(13);

    private final Supplier<Acceptors> membership;
    private final Consumer<Members> onStored;
    private final Supplier<FullCopy> localCopy;
    private final SynchronousMode mode;
    private final AtomicLong highestRound = new AtomicLong();

    /// The latest copy that this node has read or written, which its own disk may lack.
    private final AtomicReference<FullCopy> learned = new AtomicReference<>(FullCopy.BLANK);

    /// Two samples of the local bound, of which the older was taken at least [#REPORT_AGE] ago.
    private WalBound olderBound = WalBound.NONE;

    private WalBound newerBound = WalBound.NONE;
    private TimeLimit untilSample = new TimeLimit(Duration.ZERO);

    /// @param onStored gets the members of each version that this store has written, which have therefore taken effect
    public RecordStore(
            Supplier<Acceptors> membership,
            Supplier<FullCopy> localCopy,
            SynchronousMode mode,
            Consumer<Members> onStored) {
        this.onStored = onStored;
        this.membership = membership;
        this.localCopy = localCopy;
        this.mode = mode;
    }

    /// This node's own copy, which can be out of date. Returns at once.
    public ClusterRecord local() {
        return localCopy.get().record().base();
    }

    /// The latest record of which this node knows without asking. Returns at once.
    public FullRecord known() {
        return later(learned.get(), localCopy.get()).record();
    }

    private static FullCopy later(FullCopy one, FullCopy other) {
        return other.accepted().compareTo(one.accepted()) > 0 ? other : one;
    }

    /// This node's own copy with an earlier bound. Compared with the current bound, a server whose report is a few
    /// seconds old would seem to lack WAL. Returns at once.
    public synchronized ClusterRecord localForOlderReports() {
        ClusterRecord record = local();
        return record.with(record.bound().limitedTo(olderBound), record.forked());
    }

    /// Must be called regularly for [#localForOlderReports].
    public synchronized void sampleBound() {
        if (untilSample.spent()) {
            olderBound = newerBound;
            newerBound = local().bound();
            untilSample = new TimeLimit(REPORT_AGE);
        }
    }

    /// Whether the cluster may have a record. The setting alone does not tell, because the nodes get a new one in turn.
    public boolean isRelevant() {
        return mode != SynchronousMode.OFF || local().isInUse();
    }

    /// The latest record; [ClusterRecord#UNKNOWN] if too few members answer. It may not have taken effect, so only a
    /// successful [#replace] justifies an action. Members with an older copy get this one in the background.
    public ClusterRecord read() {
        return readFull().base();
    }

    /// The same with the fields of format 3.
    public FullRecord readFull() {
        return readFromMajority().orElse(FullRecord.UNKNOWN);
    }

    /// The same, but empty unless a majority has answered. The record is unknown if too many of these members have lost their copies.
    public Optional<FullRecord> readFromMajority() {
        if (!isRelevant()) {
            return Optional.of(FullRecord.NONE);
        }
        Acceptors members = membership.get();
        Map<Integer, CompletableFuture<FullCopy>> replies = send(members, FullCopy.BLANK);
        Map<Integer, FullCopy> answers = collect(replies, some -> members.latest(some).isPresent());
        Optional<FullCopy> latest = members.latest(answers);
        if (latest.isEmpty()) {
            ClusterRecord assumed =
                    RecordCopy.assumed(
                            answers.values().stream().map(FullCopy::base).toList(), members.size());
            return Optional.of(FullRecord.of(assumed))
                    .filter(_ ->
                            !members.areStored(answers) && members.isQuorum(answers, Members.NONE));
        }
        learned.accumulateAndGet(latest.get(), RecordStore::later);
        repair(members, replies, latest.get());
        return latest.map(FullCopy::record);
    }

    /// Begins the epochs if every member has a stored copy and supports format 3. Ends them if a member has been downgraded.
    public void reviewFormat() {
        Acceptors members = membership.get();
        if (members.installed().isStored()) {
            return;
        }
        Collection<FullCopy> answers = collect(send(members, FullCopy.BLANK), _ -> false).values();
        boolean supported = answers.stream().allMatch(FullCopy::supported);
        boolean complete =
                answers.stream().filter(one -> !one.base().isBlank()).count() == members.size();
        if ((complete || !supported) && supported != known().epoch().isStored()) {
            FullRecord _ = change(local(), current -> current.withEpochs(supported));
        }
    }

    /// The latest record, or this node's own copy if too few members answer for that long.
    public ClusterRecord readOrLocal(Duration patience) {
        var time = new TimeLimit(patience);
        do {
            ClusterRecord record = read();
            if (!record.isUnknown()) {
                return record;
            }
        } while (!time.spent() && Waits.sleep(READ_AGAIN));
        return local();
    }

    /// Repeats the request by which the latest record was written. For the member that is the same as a delayed message.
    private void repair(
            Acceptors members,
            Map<Integer, CompletableFuture<FullCopy>> replies,
            FullCopy request) {
        members.byId()
                .forEach((id, member) -> {
                    var _ =
                            Objects.requireNonNull(replies.get(id))
                                    .thenAccept(copy -> {
                                        // No write waits for the refusal of a distant member.
                                        if (members.installed().is(id, Member.Stage.REMOTE)) {
                                            highestRound.accumulateAndGet(
                                                    copy.promised().round(), Math::max);
                                        }
                                        if (!copy.after(request, members.installed())
                                                .equals(copy)) {
                                            var _ = send(member, id, request);
                                        }
                                    });
                });
    }

    /// Applies a change to the latest record, and repeats that if another writer came first.
    ///
    /// @return whether the record is now as `change` wants it
    public boolean update(UnaryOperator<ClusterRecord> change) {
        ClusterRecord current = read();
        for (int attempt = 0; attempt < ATTEMPTS && !isAsWanted(current, change); attempt++) {
            current = replace(current, change.apply(current));
        }
        return isAsWanted(current, change);
    }

    private static boolean isAsWanted(ClusterRecord record, UnaryOperator<ClusterRecord> change) {
        return !record.isUnknown() && change.apply(record).equals(record);
    }

    /// Replaces the record if it is still `expected`.
    ///
    /// @return the record that a majority has now accepted, changed or not; [ClusterRecord#UNKNOWN] if that has failed,
    ///     in which case the change may still take effect
    public ClusterRecord replace(ClusterRecord expected, ClusterRecord next) {
        return change(
                        next,
                        current ->
                                current.base().equals(expected)
                                        ? current.followedBy(next)
                                        : current)
                .base();
    }

    /// The same with the fields of format 3.
    public FullRecord replace(FullRecord expected, FullRecord next) {
        return change(next.base(), current -> current.equals(expected) ? next : current);
    }

    /// Has a majority accept the result of a change to the latest record, with the same outcomes as [#replace].
    ///
    /// @param intended see [RecordCopy#promise]
    public FullRecord change(ClusterRecord intended, UnaryOperator<FullRecord> change) {
        Acceptors members = membership.get();
        return write(
                members,
                intended,
                members::latest,
                current -> {
                    FullRecord next = change.apply(current);
                    return current.admits(next) ? next : current;
                });
    }

    /// Changes the latest record that these members have, although they are no majority. All of them must answer.
    public FullRecord force(Collection<Integer> kept, UnaryOperator<FullRecord> change) {
        highestRound.set(
                Math.max(highestRound.get(), localCopy.get().promised().round())
                        + ROUNDS_SKIPPED_BY_FORCE);
        return write(
                membership.get().only(kept),
                local(),
                some ->
                        FullCopy.latest(some.values(), kept.size())
                                .filter(_ -> some.size() == kept.size()),
                change);
    }

    /// Ends a site switchover with only the members at this site, if [FullRecord#maySettleAt] permits that. Otherwise, no version is proposed,
    /// because it could replace one by which the other site has ended the switchover.
    public boolean settleAt(String site) {
        Acceptors all = membership.get();
        Acceptors there = all.only(all.installed().ids(one -> one.isAt(site)));
        return !write(
                        there,
                        local(),
                        some ->
                                there.latestAt(site, some)
                                        .filter(copy -> copy.record().maySettleAt(site)),
                        current -> current.withMembers(current.members().settledAt(site)))
                .base()
                .isUnknown();
    }

    /// @param latestOf chooses among the copies of those that have promised; empty if they are too few
    private FullRecord write(
            Acceptors members,
            ClusterRecord intended,
            Function<Map<Integer, FullCopy>, Optional<FullCopy>> latestOf,
            UnaryOperator<FullRecord> change) {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            highestRound.accumulateAndGet(localCopy.get().promised().round(), Math::max);
            highestRound.accumulateAndGet(learned.get().accepted().round(), Math::max);
            var ballot =
                    new RecordCopy.Ballot(
                            highestRound.incrementAndGet(),
                            Scheduler.current().random(Integer.MAX_VALUE));
            Optional<FullCopy> latest =
                    latestOf.apply(
                            granted(
                                    members,
                                    FullCopy.of(RecordCopy.promise(ballot, intended)),
                                    some -> latestOf.apply(some).isPresent()));
            if (latest.isPresent()) {
                FullCopy proposal = FullCopy.proposal(ballot, change.apply(latest.get().record()));
                Predicate<Map<Integer, FullCopy>> enough =
                        some -> members.isQuorum(some, proposal.record().members());
                if (enough.test(granted(members, proposal, enough))) {
                    learned.accumulateAndGet(proposal, RecordStore::later);
                    onStored.accept(proposal.record().members());
                    return proposal.record();
                }
            }
            boolean overtaken = highestRound.get() > ballot.round();
            long backoff = Scheduler.current().random(BACKOFF_MILLIS_MAX);
            if (!overtaken || !Waits.sleep(Duration.ofMillis(backoff))) {
                break;
            }
        }
        return FullRecord.UNKNOWN;
    }

    /// The answers that grant a request. The wait ends when they are enough, or at the first refusal.
    private Map<Integer, FullCopy> granted(
            Acceptors members, FullCopy request, Predicate<Map<Integer, FullCopy>> enough) {
        Predicate<FullCopy> refuses = one -> !one.grants(request);
        Map<Integer, FullCopy> answers =
                collect(
                        send(members, request),
                        some -> some.values().stream().anyMatch(refuses) || enough.test(some));
        answers.values().stream()
                .filter(refuses)
                .forEach(one ->
                        highestRound.accumulateAndGet(one.promised().round() + 1, Math::max));
        answers.values().removeIf(refuses);
        return answers;
    }

    private static Map<Integer, CompletableFuture<FullCopy>> send(
            Acceptors members, FullCopy request) {
        Map<Integer, CompletableFuture<FullCopy>> replies = new TreeMap<>();
        members.byId().forEach((id, member) -> replies.put(id, send(member, id, request)));
        return replies;
    }

    /// The thread limit applies to each member separately, so a member with a stalled disk cannot block requests to the others.
    private static CompletableFuture<FullCopy> send(
            RecordMember member, int index, FullCopy request) {
        CompletableFuture<FullCopy> reply = new CompletableFuture<>();
        Runnable exchange =
                () -> {
                    try {
                        reply.complete(FullMember.of(member).exchangeFull(request));
                    } catch (IOException | RuntimeException e) { // The AWS SDK throws the latter.
                        LOG.debug("member {} of the cluster record does not answer", index, e);
                        reply.completeExceptionally(e);
                    }
                };
        if (!Task.tryRun("cluster-record-" + index, REQUESTS_MAX, exchange)) {
            reply.completeExceptionally(new IOException("earlier requests have not ended"));
        }
        return reply;
    }

    /// Collects answers until the condition holds, all members have answered or failed, or the time is over.
    private static Map<Integer, FullCopy> collect(
            Map<Integer, CompletableFuture<FullCopy>> replies,
            Predicate<Map<Integer, FullCopy>> done) {
        Map<Integer, CompletableFuture<FullCopy>> open = new LinkedHashMap<>(replies);
        Map<Integer, FullCopy> answers = new LinkedHashMap<>();
        var time = new TimeLimit(LIMIT);
        while (!open.isEmpty()
                && Waits.completes(
                        CompletableFuture.anyOf(open.values().toArray(CompletableFuture<?>[]::new)),
                        time.remaining())) {
            int id =
                    open.entrySet().stream()
                            .filter(one -> one.getValue().isDone())
                            .findFirst()
                            .orElseThrow()
                            .getKey();
            CompletableFuture<FullCopy> reply = Objects.requireNonNull(open.remove(id));
            if (!reply.isCompletedExceptionally()) {
                answers.put(id, reply.join());
                if (done.test(answers)) {
                    break;
                }
            }
        }
        return answers;
    }
}
