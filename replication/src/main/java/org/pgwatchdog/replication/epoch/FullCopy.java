package org.pgwatchdog.replication.epoch;

import java.util.Collection;
import java.util.Optional;
import org.pgwatchdog.replication.membership.Members;
import org.pgwatchdog.replication.rules.RecordCopy;
import org.pgwatchdog.replication.rules.RecordCopy.Ballot;

/// One member's copy of a [FullRecord], or a request to that member. The rules are those of [RecordCopy].
///
/// @param supported whether the member that has answered with this copy can store format 3
public record FullCopy(Ballot promised, Ballot accepted, FullRecord record, boolean supported) {
    public static final FullCopy BLANK = of(RecordCopy.BLANK);

    /// A copy without the fields of format 3.
    public static FullCopy of(RecordCopy copy) {
        return new FullCopy(copy.promised(), copy.accepted(), FullRecord.of(copy.record()), true);
    }

    /// The answer of a member that knows only the earlier formats.
    public static FullCopy ofEarlierRelease(RecordCopy copy) {
        return new FullCopy(copy.promised(), copy.accepted(), FullRecord.of(copy.record()), false);
    }

    /// The request to accept a record.
    public static FullCopy proposal(Ballot ballot, FullRecord record) {
        return new FullCopy(ballot, ballot, record, true);
    }

    /// This copy as a member that knows only format 2 stores it.
    public RecordCopy base() {
        return new RecordCopy(promised, accepted, record.base());
    }

    /// The copy after this request. A node of an earlier release repeats an accepted proposal without the fields of format 3.
    ///
    /// No ballot can undo a forced change. Lost hosts that return are a majority of their own members, and learn higher ballots from refusals.
    /// But a change that a removed host has forced is void, although a member may have stored it before it has learned of the removal.
    public FullCopy after(FullCopy request) {
        return after(request, Members.NONE);
    }

    /// The same on a node that has installed these members. Two clusters can both list a host of another site, and its copy must be that of
    /// the cluster which it has joined.
    public FullCopy after(FullCopy request, Members installed) {
        Members proposed = request.record.members();
        Members own =
                installed.recoveries().isEmpty() || record.members().descendsFrom(installed)
                        ? record.members()
                        : installed;
        if (!request.base().isBlank() && !proposed.descendsFrom(own) && !proposed.disowns(own)) {
            return this;
        }
        RecordCopy next = base().after(request.base());
        boolean keeps =
                next.accepted().equals(accepted)
                        && !(request.accepted.equals(accepted) && request.record.needsFormat3());
        FullRecord source = keeps ? record : request.record;
        return new FullCopy(
                next.promised(),
                next.accepted(),
                source.with(next.record(), source.promotions()),
                supported);
    }

    /// Whether this answer shows that the member has granted that request.
    public boolean grants(FullCopy request) {
        return base().grants(request.base());
    }

    /// Returns the answer that [RecordCopy#latest] chooses, with the fields of format 3 if any member has them.
    public static Optional<FullCopy> latest(Collection<FullCopy> answers, int members) {
        return RecordCopy.latest(answers.stream().map(FullCopy::base).toList(), members)
                .map(latest -> {
                    FullRecord fields =
                            answers.stream()
                                    .filter(one -> one.accepted.equals(latest.accepted()))
                                    .map(FullCopy::record)
                                    .filter(FullRecord::needsFormat3)
                                    .findFirst()
                                    .orElse(FullRecord.NONE);
                    return proposal(
                            latest.accepted(), fields.with(latest.record(), fields.promotions()));
                });
    }

    /// The line of [RecordCopy#format] and, if they are needed, a second line with the [RecordFields].
    public String format() {
        return record.needsFormat3()
                ? base().format() + "\n" + RecordFields.format(record)
                : base().format();
    }

    /// Reads the result of [#format]; empty for any other text.
    public static Optional<FullCopy> parse(String text) {
        String[] lines = text.split("\n", 2);
        return RecordCopy.parse(lines[0])
                .flatMap(base ->
                        lines.length == 1 ? Optional.of(of(base)) : withFields(base, lines[1]));
    }

    /// Adds the result of [RecordFields#format] to a copy; empty for any other text.
    public static Optional<FullCopy> withFields(RecordCopy base, String fields) {
        return RecordFields.parse(base.record(), fields)
                .map(record -> new FullCopy(base.promised(), base.accepted(), record, true));
    }
}
