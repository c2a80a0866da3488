package org.pgwatchdog.core.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.model.Durations;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.VoteRecord;
import org.pgwatchdog.core.model.WatchdogConfig;
import org.pgwatchdog.core.model.WitnessRecord;
import org.pgwatchdog.core.model.WitnessStanding;

/// The third member of a cluster of two: a record in a store that changes only by comparison (docs/failover/two-hosts.md).
///
/// The store decides nothing. Each node applies a voter's rules to the record and writes the result, which succeeds only if the
/// record is still the one it has seen. A leader does so while the other node gives it no promises. It counts the promise from
/// when it sent the write; the other node counts it from when it first saw the result, which is later.
public final class Witness {
    /// The members: two nodes and the store.
    static final int MEMBERS = 3;

    /// Time between two reads while nothing depends on them. They find out whether the store works, and keep its version
    /// known, so that a takeover needs one request.
    private static final Duration IDLE_READ = Duration.ofSeconds(60);

    /// The same after a failure, and between two writes that no lease depends on.
    private static final Duration RETRY = Duration.ofSeconds(5);

    /// The same while the other node is there but has not enrolled.
    private static final Duration ENROLMENT_READ = Duration.ofSeconds(2);

    private final ClusterState cluster;
    private final WitnessView view;
    private final WitnessNotices notices;

    /// The promise that the open write asks for; null if it asks for none, or the claim has changed since.
    private @Nullable Question question;

    /// When the newest beacon was sent that the other node has answered with a promise; null if there is none.
    private @Nullable Promise peerPromise;

    private MonotonicTime supportsUntil = MonotonicTime.ZERO;

    /// Until when the store is sure to name this node as the one that is ahead.
    private MonotonicTime vouchesUntil = MonotonicTime.ZERO;

    /// Until when the virtual IP may be on this host because of a promise of the store.
    private MonotonicTime reliesUntil = MonotonicTime.ZERO;

    /// The last term in which this leader had the other node's backend status, or did not need it; 0 if there is none.
    private long informedIn;

    private boolean shared;
    private MonotonicTime deadline = MonotonicTime.ZERO;

    /// @param length how long the lease is that the promise gives
    private record Question(MonotonicTime asked, long term, Duration length) {}

    private record Promise(MonotonicTime asked) {}

    Witness(ClusterState cluster) {
        this.cluster = cluster;
        this.view = new WitnessView(cluster);
        this.notices = new WitnessNotices(cluster);
    }

    /// Whether the cluster has a witness store.
    public boolean isOn() {
        return cluster.config().membership().witnessStore()
                && !cluster.electorate().isStored()
                && cluster.remotes().size() == 1
                && cluster.lease().isOn();
    }

    // What it counts for.

    /// Whether the local leader holds a promise of the store.
    boolean supports() {
        return cluster.now().isBefore(supportsUntil);
    }

    /// Whether the store stands in for the other node in what concerns the backends: it will tell that node that it is behind.
    public boolean vouches() {
        return cluster.now().isBefore(vouchesUntil) && isAlone();
    }

    /// Whether the local leader must leave the backends as they are: it has the store's promise only, and the store does not
    /// vouch for it.
    public boolean holdsBack() {
        return isOn() && isAlone() && cluster.lease().permits() && !vouches();
    }

    /// Whether the other node does not follow this one, or has promised nothing for as long as a lease lasts.
    private boolean isAlone() {
        return peerPromise == null
                || cluster.standbys().isEmpty()
                || cluster.now().hasReached(peerPromise.asked().plus(times().length()));
    }

    private boolean isBehind() {
        return holdsBack() && view.ahead().filter(peer().id()::equals).isPresent();
    }

    Optional<WitnessStanding> standing() {
        if (!isOn()) {
            return Optional.empty();
        }
        boolean ready = view.failure().isEmpty() && view.record().filter(this::counts).isPresent();
        return Optional.of(new WitnessStanding(ready, notices.trouble(), supports(), isBehind()));
    }

    // What the other parts report.

    /// The other node has answered the question that was sent at `asked` with a promise or a vote.
    void peerPromised(MonotonicTime asked) {
        if (isOn() && (peerPromise == null || peerPromise.asked().isBefore(asked))) {
            peerPromise = new Promise(asked);
        }
    }

    /// The local lease now ends at `ends`. Answers to earlier questions must not lengthen it again.
    void leaseCut(MonotonicTime ends) {
        question = null;
        supportsUntil = supportsUntil.earlierOf(ends);
        vouchesUntil = vouchesUntil.earlierOf(ends);
    }

    /// Records whether the local leader has learned the other node's backend status, and that node has the newest one.
    public void statusShared(boolean both) {
        shared = both && cluster.lease().isElected() && !isAlone();
        informedIn = shared ? cluster.lease().electedTerm() : informedIn;
    }

    /// Handles [Event.CommitsAreLocal].
    public void commitsAreLocal(long term) {
        if (cluster.lease().isElected() && term == cluster.lease().electedTerm()) {
            informedIn = term;
        }
    }

    /// Handles the store's answer.
    public void answered(Event.WitnessAnswered answer) {
        if (!view.answered(answer)) {
            return;
        }
        cluster.voter().heardOf(answer.record().vote().term());
        Question asked = question;
        question = null;
        if (asked != null && answer.written()) {
            MonotonicTime from = cluster.rules().leaseStart(asked.asked(), cluster.now());
            supportsUntil = from.plus(cluster.rules().held(asked.length()));
            if (answer.record().ahead().filter(cluster.localId()::equals).isPresent()) {
                vouchesUntil = supportsUntil;
            }
            cluster.lease().witnessed(asked.term(), supportsUntil);
        }
    }

    /// Handles a request that has failed. A write may have taken effect all the same; the next one finds that out.
    public void failed(long ticket, String why) {
        view.failed(ticket, why);
    }

    // Asking.

    /// Sends the request that is due, if any. Called last in each step.
    public void tick() {
        if (!isOn()) {
            return;
        }
        view.expire();
        boolean needed = cluster.now().hasReached(neededFrom());
        if (!view.isWriting()) {
            ask(needed);
        }
        notices.trouble(trouble());
        notices.use(supports(), isBehind());
        deadline = MonotonicTime.NEVER;
        for (MonotonicTime next :
                List.of(
                        view.deadline(),
                        neededFrom(),
                        view.boundUntil(),
                        view.afterWrite(beacon()),
                        view.after(readPause(needed)))) {
            deadline = deadline.earlierOf(next.ifAfter(cluster.now()));
        }
    }

    public MonotonicTime deadline() {
        return isOn() ? deadline : MonotonicTime.NEVER;
    }

    /// From when the local leader needs the store: half a beacon after the other node should have answered the next one. That
    /// leaves more than half of the lease, and comes long before the other node may ask.
    private MonotonicTime neededFrom() {
        if (!cluster.lease().leads()) {
            return MonotonicTime.NEVER;
        }
        if (!peer().isActive()) {
            return MonotonicTime.ZERO;
        }
        Duration interval = cluster.lease().times().beaconInterval();
        MonotonicTime young = cluster.local().stateSince().plus(interval);
        MonotonicTime overdue =
                peerPromise == null
                        ? young
                        : peerPromise.asked().plus(interval).plus(Durations.half(interval));
        return overdue.laterOf(young);
    }

    private void ask(boolean needed) {
        WitnessRecord record = view.record().orElse(null);
        if (record != null && (isOwn(record) || isOver())) {
            boolean counts = counts(enrolledIn(record));
            if (needed && counts) {
                askForPromise(record);
                return;
            }
            Optional<WitnessRecord> next = upkeep(record);
            boolean due =
                    view.failure().isEmpty()
                            ? view.isOvertaken()
                                    || cluster.now().hasReached(view.afterWrite(beacon()))
                            : cluster.now().hasReached(view.after(RETRY));
            if (next.isPresent() && due) {
                write(next.get(), null);
                return;
            }
        }
        if (!view.isOpen() && cluster.now().hasReached(view.after(readPause(needed)))) {
            view.read();
        }
    }

    private void askForPromise(WitnessRecord record) {
        Lease lease = cluster.lease();
        NodeId self = cluster.localId();
        long term = lease.term();
        boolean due = view.isOvertaken() || cluster.now().hasReached(view.afterWrite(beacon()));
        if (term == 0 || !cluster.voter().hasOwnVote(term) || !(due || isFirst(record))) {
            return;
        }
        if (!cluster.rules().witnessMayPromise(record.vote(), term, self, lease.isElected())) {
            lease.outvoted();
            return;
        }
        VoteRecord vote =
                lease.isElected()
                        ? record.vote().promised(term, self, lease.asks())
                        : record.vote().voted(term, self, lease.asks());
        reliesUntil = cluster.now().plus(lease.asks());
        write(
                record.writtenBy(self, vote, ahead(record)),
                new Question(cluster.now(), term, lease.length()));
    }

    /// Whether the last write has succeeded and asked for no promise, so that there is no reason to pause after it.
    private boolean isFirst(WitnessRecord record) {
        return record.vote().promise().isZero()
                && view.failure().isEmpty()
                && cluster.now().hasReached(reliesUntil);
    }

    /// A change of the record that gives no lease, if one is needed: this node enrols, clears a promise to itself that is
    /// over, says that nobody is ahead any more, or tries whether the store accepts writes again.
    private Optional<WitnessRecord> upkeep(WitnessRecord record) {
        NodeId self = cluster.localId();
        VoteRecord old = record.vote();
        boolean enrolled = record.enrolled().contains(self);
        Duration promise = isOver() ? Duration.ZERO : old.promise();
        boolean relies = cluster.now().isBefore(reliesUntil) || cluster.escalation().isUnguarded();
        if ((!enrolled && relies) || promise.compareTo(cluster.lease().asks()) > 0) {
            // A promise that the store has forgotten, or the long one of a pause that is over.
            promise = cluster.lease().asks();
        }
        // A store that has forgotten its votes votes from the next term on.
        long term = enrolled ? old.term() : Math.max(old.term(), cluster.voter().known());
        VoteRecord vote =
                new VoteRecord(
                        term,
                        term == old.term() ? old.votedFor() : Optional.empty(),
                        promise.isZero() ? Optional.empty() : Optional.of(self),
                        promise);
        WitnessRecord next = record.writtenBy(self, vote, shared ? Optional.empty() : view.ahead());
        return next.equals(record) && !view.refusesWrites() ? Optional.empty() : Optional.of(next);
    }

    /// Who is ahead after a write of the local leader. It takes the other node's place only if it has learned all from it, and
    /// nobody has led since.
    private Optional<NodeId> ahead(WitnessRecord record) {
        if (!isAlone()) {
            return shared ? Optional.empty() : view.ahead();
        }
        boolean informed = informedIn > 0 && record.vote().term() <= informedIn;
        return informed || cluster.rules().mayActAlone(view.ahead(), cluster.localId())
                ? Optional.of(cluster.localId())
                : view.ahead();
    }

    private void write(WitnessRecord next, @Nullable Question asked) {
        if (next.ahead().filter(cluster.localId()::equals).isEmpty()) {
            vouchesUntil = MonotonicTime.ZERO;
        }
        question = asked;
        view.write(next);
    }

    private Duration readPause(boolean needed) {
        WitnessRecord record = view.record().orElse(null);
        if (view.failure().isPresent() || record == null) {
            return needed ? beacon() : RETRY;
        }
        if (!isOwn(record) && !isOver()) {
            return beacon();
        }
        return counts(record) || !peer().isActive() ? IDLE_READ : ENROLMENT_READ;
    }

    private Optional<String> trouble() {
        if (view.failure().isPresent()) {
            return view.failure();
        }
        return view.record()
                .filter(record -> !counts(enrolledIn(record)))
                .map(_ ->
                        "node "
                                + peer().id()
                                + " has not written to the store; that node must be running with"
                                + " the same witness_store");
    }

    private WitnessRecord enrolledIn(WitnessRecord record) {
        return record.writtenBy(cluster.localId(), record.vote(), record.ahead());
    }

    private boolean counts(WitnessRecord record) {
        return cluster.rules().witnessCounts(record.enrolled(), cluster.localId(), peer().id());
    }

    private boolean isOwn(WitnessRecord record) {
        return record.vote().promisedTo().filter(cluster.localId()::equals).isPresent();
    }

    private boolean isOver() {
        return cluster.now().hasReached(view.boundUntil());
    }

    private RemoteNode peer() {
        return cluster.remotes().getFirst();
    }

    private WatchdogConfig.Lease times() {
        return cluster.config().lease().orElseThrow().shortest();
    }

    private Duration beacon() {
        return times().beaconInterval();
    }
}
