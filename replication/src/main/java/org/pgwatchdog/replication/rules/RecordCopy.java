package org.pgwatchdog.replication.rules;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pgwatchdog.database.WalPosition;

/// One member's copy of the [ClusterRecord], with the rules of an acceptor in single-value Paxos.
///
/// A writer first obtains a promise for its ballot from a majority, computes the new record from the latest one among their
/// answers, and then has a majority accept the result. Requests have the same form as copies: see [#READ], [#promise] and
/// [#proposal].
///
/// @param promised the member refuses requests with a lower ballot
/// @param accepted the ballot with which `record` was written
public record RecordCopy(Ballot promised, Ballot accepted, ClusterRecord record) {
    /// The copy of a member that has never stored a record, or has lost its copy.
    public static final RecordCopy BLANK =
            new RecordCopy(Ballot.ZERO, Ballot.ZERO, ClusterRecord.NONE);

    /// The request that changes nothing.
    public static final RecordCopy READ = BLANK;

    private static final String BALLOT = "(\\d{1,18})-(\\d{1,18})";
    private static final String BACKENDS = "((?:\\d{1,3},){0,127}\\d{1,3}|)";
    private static final Pattern FORM =
            Pattern.compile(
                    ("p=%1$s\\.a=%1$s\\.v=(\\d{1,18})\\.primary=(-1|\\d{1,3})\\.tli=(\\d{1,10})\\.standbys=%2$s\\.replaced=%2$s\\.detached=%2$s"
                                    + "(?:\\.count=(\\d{1,3})\\.forked=%2$s\\.wal=(-?\\d{0,20}),(\\d{1,10}),(\\d{1,18}),(\\d{1,18}))?")
                            .formatted(BALLOT, BACKENDS));

    /// Identifies one attempt to write the record.
    ///
    /// @param nonce distinguishes attempts that have chosen the same round
    public record Ballot(long round, long nonce) implements Comparable<Ballot> {
        static final Ballot ZERO = new Ballot(0, 0);

        @Override
        public int compareTo(Ballot other) {
            return round != other.round
                    ? Long.compare(round, other.round)
                    : Long.compare(nonce, other.nonce);
        }
    }

    /// The request for a promise, which also tells the member what the writer intends to store.
    public static RecordCopy promise(Ballot ballot, ClusterRecord intended) {
        return new RecordCopy(
                ballot, Ballot.ZERO, intended.isInUse() ? intended : ClusterRecord.NONE);
    }

    /// The request to accept a record.
    public static RecordCopy proposal(Ballot ballot, ClusterRecord record) {
        return new RecordCopy(ballot, ballot, record);
    }

    /// The copy after this request. The member must store it durably, and then answers with it.
    public RecordCopy after(RecordCopy request) {
        if (request.promised.compareTo(promised) < 0) {
            return this;
        }
        // A node that knows only format 1 repeats an accepted proposal without the other contents.
        boolean keeps =
                request.isBlank() || (request.accepted.equals(accepted) && request.isFormat1());
        return keeps ? new RecordCopy(request.promised, accepted, record) : request;
    }

    /// Whether this answer shows that the member has granted that request.
    public boolean grants(RecordCopy request) {
        return request.isBlank()
                ? promised.equals(request.promised)
                : accepted.equals(request.accepted);
    }

    public boolean isBlank() {
        return accepted.equals(Ballot.ZERO);
    }

    /// Returns the latest of these answers; empty if they are too few to be sure that no later record has taken effect.
    ///
    /// A blank copy may belong to a host that was reinstalled, so it counts only if all members have answered. For
    /// example, the hosts of A and B stored the record that adds C as a synchronous standby, and the host of C missed
    /// it. The host of B is then reinstalled. B and C are a majority, but neither has that record. A failover that
    /// relied on their answers could overlook a commit that only C has confirmed.
    public static Optional<RecordCopy> latest(Collection<RecordCopy> answers, int members) {
        boolean enough =
                answers.size() == members
                        || isMajority(
                                answers.stream().filter(one -> !one.isBlank()).count(), members);
        return answers.stream()
                .max(
                        Comparator.comparing(RecordCopy::accepted)
                                .thenComparing(one -> !one.isFormat1()))
                .filter(_ -> enough);
    }

    /// The record that a reader may assume after it has waited for all members. The first record is written only while all
    /// members answer, so there is none if a majority has none.
    public static ClusterRecord assumed(Collection<RecordCopy> answers, int members) {
        boolean unused =
                isMajority(answers.size(), members)
                        && answers.stream().allMatch(RecordCopy::isBlank);
        return latest(answers, members)
                .map(RecordCopy::record)
                .orElse(unused ? ClusterRecord.NONE : ClusterRecord.UNKNOWN);
    }

    public static boolean isMajority(long count, int members) {
        return count * 2 > members;
    }

    /// This copy as a node that knows only format 1 stores it. The record then claims less, and is still true.
    public RecordCopy inFormat1() {
        return new RecordCopy(
                promised,
                accepted,
                new ClusterRecord(
                        record.version(),
                        record.primary(),
                        record.timeline(),
                        record.standbys(),
                        record.replaced(),
                        record.detached()));
    }

    /// Whether format 1 can express all of this copy.
    public boolean isFormat1() {
        return equals(inFormat1());
    }

    /// The form in files, in the witness store and between nodes. It can be part of a file name. Format 2 appends further
    /// fields, of which `primary-fence.sh` reads `wal`.
    public String format() {
        WalBound bound = record.bound();
        return isFormat1()
                ? format1()
                : format1()
                        + ".count=%s.forked=%s.wal=%s,%s,%s,%s"
                                .formatted(
                                        record.confirmations(),
                                        list(record.forked()),
                                        bound.systemId(),
                                        bound.confirmed().timeline(),
                                        bound.confirmed().offset(),
                                        bound.common());
    }

    private String format1() {
        return "p=%s-%s.a=%s-%s.v=%s.primary=%s.tli=%s.standbys=%s.replaced=%s.detached=%s"
                .formatted(
                        promised.round,
                        promised.nonce,
                        accepted.round,
                        accepted.nonce,
                        record.version(),
                        record.primary(),
                        record.timeline(),
                        list(record.standbys()),
                        list(record.replaced()),
                        list(record.detached()));
    }

    /// Reads the result of [#format]; empty for any other text.
    public static Optional<RecordCopy> parse(String text) {
        Matcher form = FORM.matcher(text);
        if (!form.matches()) {
            return Optional.empty();
        }
        boolean format1 = form.group(11) == null;
        return Optional.of(
                new RecordCopy(
                        new Ballot(number(form, 1), number(form, 2)),
                        new Ballot(number(form, 3), number(form, 4)),
                        new ClusterRecord(
                                number(form, 5),
                                (int) number(form, 6),
                                number(form, 7),
                                backends(form.group(8)),
                                backends(form.group(9)),
                                backends(form.group(10)),
                                format1 ? 1 : (int) number(form, 11),
                                format1 ? WalBound.NONE : bound(form),
                                format1 ? Set.of() : backends(form.group(12)))));
    }

    private static WalBound bound(Matcher form) {
        return new WalBound(
                form.group(13),
                new WalPosition(number(form, 14), number(form, 15)),
                number(form, 16));
    }

    private static long number(Matcher form, int group) {
        return Long.parseLong(form.group(group));
    }

    private static String list(Set<Integer> backends) {
        return backends.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    private static Set<Integer> backends(String list) {
        return Stream.of(list.split(",", -1))
                .filter(id -> !id.isEmpty())
                .map(Integer::valueOf)
                .collect(Collectors.toSet());
    }
}
