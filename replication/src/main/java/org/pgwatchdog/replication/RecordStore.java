package org.pgwatchdog.replication;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.RecordCopy;
import org.pgwatchdog.replication.rules.SynchronousMode;
import org.pgwatchdog.replication.rules.WalBound;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads and writes the [ClusterRecord] on a majority of its members, by the rules of [RecordCopy]. Blocks, with a limit.
/// Thread-safe.
final class RecordStore {
    private static final Logger LOG = LoggerFactory.getLogger(RecordStore.class);

    /// How long each phase waits for the answers that it needs.
    private static final Duration LIMIT = Duration.ofSeconds(2);

    /// How often a write is tried while other writers overtake it.
    private static final int ATTEMPTS = 4;

    /// The requests to one member that may be open at the same time; a further one fails at once.
    private static final int REQUESTS_MAX = 16;

    private static final int BACKOFF_MILLIS_MAX = 40;
    private static final Duration READ_AGAIN = Duration.ofMillis(100);

    /// Longer than the age of any report in a status.
    private static final Duration REPORT_AGE = Duration.ofSeconds(13);

    private final Supplier<List<RecordMember>> membership;
    private final Supplier<RecordCopy> localCopy;
    private final SynchronousMode mode;
    private final AtomicLong highestRound = new AtomicLong();

    /// Two samples of the local bound, of which the older was taken at least [#REPORT_AGE] ago.
    private WalBound olderBound = WalBound.NONE;

    private WalBound newerBound = WalBound.NONE;
    private TimeLimit untilSample = new TimeLimit(Duration.ZERO);

    RecordStore(
            Supplier<List<RecordMember>> membership,
            Supplier<RecordCopy> localCopy,
            SynchronousMode mode) {
        this.membership = membership;
        this.localCopy = localCopy;
        this.mode = mode;
    }

    /// This node's own copy, which can be out of date. Returns at once.
    ClusterRecord local() {
        return localCopy.get().record();
    }

    /// This node's own copy with an earlier bound. Compared with the current bound, a server whose report is a few
    /// seconds old would seem to lack WAL. Returns at once.
    synchronized ClusterRecord localForOlderReports() {
        ClusterRecord record = local();
        return record.with(record.bound().limitedTo(olderBound), record.forked());
    }

    /// Must be called regularly for [#localForOlderReports].
    synchronized void sampleBound() {
        if (untilSample.spent()) {
            olderBound = newerBound;
            newerBound = local().bound();
            untilSample = new TimeLimit(REPORT_AGE);
        }
    }

    /// Whether the cluster may have a record. The setting alone does not tell, because the nodes get a new one in turn.
    boolean isRelevant() {
        return mode != SynchronousMode.OFF || local().isInUse();
    }

    /// The latest record; [ClusterRecord#UNKNOWN] if too few members answer. It may not have taken effect, so only a
    /// successful [#replace] justifies an action. Members with an older copy get this one in the background.
    ClusterRecord read() {
        if (!isRelevant()) {
            return ClusterRecord.NONE;
        }
        List<RecordMember> members = membership.get();
        List<CompletableFuture<RecordCopy>> replies = send(members, RecordCopy.READ);
        List<RecordCopy> answers =
                collect(replies, some -> RecordCopy.latest(some, members.size()).isPresent());
        RecordCopy.latest(answers, members.size())
                .ifPresent(latest -> repair(members, replies, latest));
        return RecordCopy.assumed(answers, members.size());
    }

    /// The latest record, or this node's own copy if too few members answer for that long.
    ClusterRecord readOrLocal(Duration patience) {
        var time = new TimeLimit(patience);
        do {
            ClusterRecord record = read();
            if (!record.isUnknown()) {
                return record;
            }
        } while (!time.spent() && Waits.sleep(READ_AGAIN));
        return local();
    }

    /// Repeats the request by which `latest` was written. For the member that is the same as a delayed message.
    private static void repair(
            List<RecordMember> members,
            List<CompletableFuture<RecordCopy>> replies,
            RecordCopy latest) {
        RecordCopy request = RecordCopy.proposal(latest.accepted(), latest.record());
        for (int index = 0; index < members.size(); index++) {
            int member = index;
            var _ =
                    replies.get(member)
                            .thenAccept(copy -> {
                                if (!copy.after(request).equals(copy)) {
                                    var _ = send(members.get(member), member, request);
                                }
                            });
        }
    }

    /// Applies a change to the latest record, and repeats that if another writer came first.
    ///
    /// @return whether the record is now as `change` wants it
    boolean update(UnaryOperator<ClusterRecord> change) {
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
    ClusterRecord replace(ClusterRecord expected, ClusterRecord next) {
        List<RecordMember> members = membership.get();
        int count = members.size();
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            highestRound.accumulateAndGet(localCopy.get().promised().round(), Math::max);
            var ballot =
                    new RecordCopy.Ballot(
                            highestRound.incrementAndGet(),
                            ThreadLocalRandom.current().nextInt(Integer.MAX_VALUE));
            Optional<RecordCopy> latest =
                    RecordCopy.latest(
                            granted(
                                    members,
                                    RecordCopy.promise(ballot, next),
                                    some -> RecordCopy.latest(some, count).isPresent()),
                            count);
            if (latest.isPresent()) {
                ClusterRecord current = latest.get().record();
                ClusterRecord result = current.equals(expected) ? next : current;
                Predicate<List<RecordCopy>> enough =
                        some -> RecordCopy.isMajority(some.size(), count);
                if (enough.test(granted(members, RecordCopy.proposal(ballot, result), enough))) {
                    return result;
                }
            }
            boolean overtaken = highestRound.get() > ballot.round();
            long backoff = ThreadLocalRandom.current().nextInt(BACKOFF_MILLIS_MAX);
            if (!overtaken || !Waits.sleep(Duration.ofMillis(backoff))) {
                break;
            }
        }
        return ClusterRecord.UNKNOWN;
    }

    /// The answers that grant a request. The wait ends when they are enough, or at the first refusal.
    private List<RecordCopy> granted(
            List<RecordMember> members, RecordCopy request, Predicate<List<RecordCopy>> enough) {
        List<RecordCopy> answers =
                collect(
                        send(members, request),
                        some -> !some.getLast().grants(request) || enough.test(some));
        answers.stream()
                .filter(one -> !one.grants(request))
                .forEach(one ->
                        highestRound.accumulateAndGet(one.promised().round() + 1, Math::max));
        return answers.stream().filter(one -> one.grants(request)).toList();
    }

    private static List<CompletableFuture<RecordCopy>> send(
            List<RecordMember> members, RecordCopy request) {
        List<CompletableFuture<RecordCopy>> replies = new ArrayList<>();
        members.forEach(member -> replies.add(send(member, replies.size(), request)));
        return replies;
    }

    /// The thread limit applies to each member separately, so a member with a stalled disk cannot block requests to the others.
    private static CompletableFuture<RecordCopy> send(
            RecordMember member, int index, RecordCopy request) {
        CompletableFuture<RecordCopy> reply = new CompletableFuture<>();
        Runnable exchange =
                () -> {
                    try {
                        reply.complete(member.exchange(request));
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
    private static List<RecordCopy> collect(
            List<CompletableFuture<RecordCopy>> replies, Predicate<List<RecordCopy>> done) {
        BlockingQueue<Optional<RecordCopy>> arrived = new LinkedBlockingQueue<>();
        for (CompletableFuture<RecordCopy> reply : replies) {
            var _ = reply.whenComplete((copy, _) -> arrived.add(Optional.ofNullable(copy)));
        }
        List<RecordCopy> answers = new ArrayList<>();
        long end = System.nanoTime() + LIMIT.toNanos();
        try {
            for (int open = replies.size(); open > 0; open--) {
                var next = arrived.poll(end - System.nanoTime(), TimeUnit.NANOSECONDS);
                if (next == null
                        || (next.isPresent() && answers.add(next.get()) && done.test(answers))) {
                    break;
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return answers;
    }
}
