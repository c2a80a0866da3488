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
            "pgwatchdog promotion 1\nepoch=%1$s.required=%2$s-%3$s.timeline=%4$s\n";
    private static final Pattern FORM =
            Pattern.compile(TEXT.replaceAll("%[1-4]\\$s", "([0-9]{1,18})"));

    private final Optional<ServerControl> local;
    private volatile @Nullable OwnPromotion current;

    /// Reads the file.
    ///
    /// @param local empty if the server is on another host, in which case nothing is kept
    PromotionNote(Optional<ServerControl> local) {
        this.local = local;
        try {
            Matcher form = FORM.matcher(local.isPresent() ? local.get().promotionNote() : "");
            if (form.matches()) {
                current =
                        new OwnPromotion(
                                number(form, 1),
                                new WalPosition(number(form, 2), number(form, 3)),
                                number(form, 4));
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
        OwnPromotion own = current;
        if (own == null) {
            return report;
        }
        boolean wroteItsTimeline =
                report.is(Report.State.PRIMARY)
                        || report.is(Report.State.UNKNOWN)
                        || report.has(Flag.ISOLATED);
        boolean applies =
                own.timeline() > 0
                        ? report.timeline() == own.timeline()
                        : (wroteItsTimeline || report.timeline() == own.required().timeline());
        return applies
                ? report.with(report.details().with(report.details().measurements().with(own)))
                : report;
    }

    /// Must precede the promotion.
    void begin(Epoch epoch) {
        boolean matters = epoch.isStored() || !epoch.required().equals(Report.NOWHERE);
        store(matters ? new OwnPromotion(epoch.number(), epoch.required(), 0) : null);
    }

    /// Adds the timeline of a primary whose promotion has been verified, or that an operator has accepted.
    synchronized void complete(Report primary) {
        OwnPromotion own = current;
        if (own != null
                && own.timeline() == 0
                && own.equals(primary.details().measurements().promotion())) {
            store(new OwnPromotion(own.epoch(), own.required(), primary.timeline()));
        }
    }

    /// Records that the server has no WAL of its own any more.
    void clear() {
        store(null);
    }

    private synchronized void store(@Nullable OwnPromotion next) {
        if (local.isEmpty() || Objects.equals(next, current)) {
            return;
        }
        current = next;
        try {
            local.get()
                    .notePromotion(
                            next == null
                                    ? ""
                                    : TEXT.formatted(
                                            next.epoch(),
                                            next.required().timeline(),
                                            next.required().offset(),
                                            next.timeline()));
        } catch (IOException e) {
            LOG.warn(
                    "could not store the epoch of the last promotion in state_dir: {}",
                    e.toString());
        }
    }
}
