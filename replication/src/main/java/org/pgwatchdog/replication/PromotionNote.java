package org.pgwatchdog.replication;

import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.database.control.ServerControl;
import org.pgwatchdog.replication.epoch.Epoch;
import org.pgwatchdog.replication.report.OwnPromotion;
import org.pgwatchdog.replication.rules.Details.Flag;
import org.pgwatchdog.replication.rules.Report;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the [OwnPromotion] of a server of this host in `state_dir`. A failure of that directory does not prevent a promotion.
/// Thread-safe.
final class PromotionNote {
    private static final Logger LOG = LoggerFactory.getLogger(PromotionNote.class);
    private static final String TEXT =
            "pgwatchdog promotion 1\nepoch=%1$s.required=%2$s-%3$s.timeline=%4$s.from=%5$s\n";
    private static final Pattern FORM =
            Pattern.compile(TEXT.replaceAll("%[1-5]\\$s", "([0-9]{1,18})"));

    private final Optional<ServerControl> local;
    private volatile @Nullable Entry current;

    /// @param from the server's timeline before the promotion. It may be the result of an earlier promotion, whose note this one replaces
    private record Entry(OwnPromotion promotion, long from) {}

    /// Reads the file.
    ///
    /// @param local empty if the server is on another host, in which case nothing is kept
    PromotionNote(Optional<ServerControl> local) {
        this.local = local;
        try {
            Matcher form = FORM.matcher(local.isPresent() ? local.get().promotionNote() : "");
            if (form.matches()) {
                var required = new WalPosition(number(form, 2), number(form, 3));
                current =
                        new Entry(
                                new OwnPromotion(number(form, 1), required, number(form, 4)),
                                number(form, 5));
            }
        } catch (IOException e) {
            LOG.debug("could not read the epoch of the last promotion", e);
        }
    }

    private static long number(Matcher form, int group) {
        return Long.parseLong(form.group(group));
    }

    /// Adds the promotion to a report, unless the server has got its timeline in another way, such as a restore.
    Report addTo(Report report) {
        Entry entry = current;
        if (entry == null) {
            return report;
        }
        OwnPromotion own = entry.promotion();
        boolean wroteItsTimeline =
                report.is(Report.State.PRIMARY)
                        || report.is(Report.State.UNKNOWN)
                        || report.has(Flag.ISOLATED);
        boolean applies =
                own.timeline() > 0
                        ? report.timeline() == own.timeline()
                        : (wroteItsTimeline || report.timeline() == entry.from());
        return applies
                ? report.with(report.details().with(report.details().measurements().with(own)))
                : report;
    }

    /// Must precede the promotion.
    ///
    /// @param timeline the timeline on which the server is
    void begin(Epoch epoch, long timeline) {
        boolean matters = epoch.isStored() || !epoch.required().equals(Report.NOWHERE);
        var promotion = new OwnPromotion(epoch.number(), epoch.required(), 0);
        store(matters ? new Entry(promotion, timeline) : null);
    }

    /// Adds the timeline of a primary whose promotion has been verified, or that an operator has accepted.
    synchronized void complete(Report primary) {
        Entry entry = current;
        OwnPromotion own = primary.details().measurements().promotion();
        if (entry != null && own != null && own.timeline() == 0 && own.equals(entry.promotion())) {
            var verified = new OwnPromotion(own.epoch(), own.required(), primary.timeline());
            store(new Entry(verified, entry.from()));
        }
    }

    /// Records that the server has no WAL of its own any more.
    void clear() {
        store(null);
    }

    private synchronized void store(@Nullable Entry next) {
        if (local.isEmpty() || Objects.equals(next, current)) {
            return;
        }
        current = next;
        try {
            local.get().notePromotion(next == null ? "" : format(next));
        } catch (IOException e) {
            LOG.warn(
                    "could not store the epoch of the last promotion in state_dir: {}",
                    e.toString());
        }
    }

    private static String format(Entry entry) {
        OwnPromotion own = entry.promotion();
        return TEXT.formatted(
                own.epoch(),
                own.required().timeline(),
                own.required().offset(),
                own.timeline(),
                entry.from());
    }
}
