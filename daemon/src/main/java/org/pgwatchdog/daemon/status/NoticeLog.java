package org.pgwatchdog.daemon.status;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.effect.NoticeCode;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.daemon.logging.RepeatLimit;
import org.pgwatchdog.replication.PromotionSummary;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes this node's notices to the log and to the event history, and limits repetitions. The same text is written
/// [#REPEAT_BURST] times per [#REPEAT_PERIOD]; the next one then states how many were suppressed. A notice about a
/// lasting problem, which comes with each new attempt, is written once per [#LASTING_PERIOD]. Thread-safe.
public final class NoticeLog {
    /// The period in which repetitions of the same text are counted.
    static final Duration REPEAT_PERIOD = Duration.ofSeconds(10);

    /// How often the same text is written within the period. More than once, because a takeover may pass through a
    /// state several times.
    static final int REPEAT_BURST = 5;

    /// Interval between two notices about a problem that lasts until somebody corrects a configuration.
    static final Duration LASTING_PERIOD = Duration.ofHours(1);

    /// A lasting problem counts as over if it has not been reported for this time. Longer than any pause between two
    /// attempts.
    static final Duration LASTING_OVER = Duration.ofMinutes(2);

    /// The code of the notice that the other side of a connection has not proved the cluster's key.
    public static final String PEER_NOT_AUTHENTICATED = "PEER_NOT_AUTHENTICATED";

    /// The code of the notice that two hosts run as the same node.
    public static final String DUPLICATE_NODE = "DUPLICATE_NODE";

    /// The code of the notice that another watchdog uses the other value of `watchdog_protocol`.
    public static final String PROTOCOL_MISMATCH = "PROTOCOL_MISMATCH";

    /// The code of the notice that this node runs with its last good configuration.
    public static final String CONFIGURATION_INVALID = "CONFIGURATION_INVALID";

    /// The code of the notice that a host which a forced change has declared lost had a writable primary.
    public static final String FORMER_MEMBER_WROTE = "FORMER_MEMBER_WROTE";

    /// The code of the notice that a file of this host does not list the stored members.
    public static final String MEMBER_FILES_OUTDATED = "MEMBER_FILES_OUTDATED";

    private static final Set<String> LASTING =
            Set.of(
                    NoticeCode.PEER_REFUSED_US.name(),
                    PEER_NOT_AUTHENTICATED,
                    DUPLICATE_NODE,
                    PROTOCOL_MISMATCH);

    private static final Logger LOG = LoggerFactory.getLogger("watchdog");

    private final EventHistory history;
    private final Map<String, Problem> raised = new ConcurrentHashMap<>();

    private final RepeatLimit repeats = new RepeatLimit(REPEAT_BURST, REPEAT_PERIOD);
    private final RepeatLimit lasting = RepeatLimit.ofLasting(LASTING_PERIOD, LASTING_OVER);

    public NoticeLog(EventHistory history) {
        this.history = history;
    }

    /// See [EventHistory#activity].
    public ClusterActivity activity() {
        return history.activity();
    }

    /// A lasting problem, with the code of its event.
    public record Problem(String code, String text) {}

    /// The lasting problems that are not over, however long ago they were written.
    public List<Problem> problems() {
        Stream<Problem> repeated =
                lasting.lasting().stream()
                        .map(fact -> fact.split("\n", 2))
                        .map(parts -> new Problem(parts[0], parts[1]));
        return Stream.concat(raised.values().stream(), repeated).toList();
    }

    /// Writes an error that remains among the [#problems] until [#resolve] is called.
    public void raise(String code, String text) {
        raised.put(code, new Problem(code, HistoryEntry.plain(text)));
        tell(code, NoticeLevel.ERROR, text);
    }

    /// Ends the problem with this code, and writes the text if there was one.
    public void resolve(String code, String text) {
        if (raised.remove(code) != null) {
            tell(code, NoticeLevel.INFO, text);
        }
    }

    /// Writes a change of the primary to the log and to the event history.
    public void tell(PromotionSummary summary, boolean commitsKept, String text) {
        history.add(summary, commitsKept, text);
        LOG.info("{}", text);
    }

    public void tell(Effect.Notice notice) {
        tell(notice.code().name(), notice.level(), notice.text());
    }

    /// Writes a notice to the log and to the event history.
    ///
    /// @param anyText may contain names and reasons of other nodes, even of strangers
    public void tell(String code, NoticeLevel level, String anyText) {
        tell(code, level, anyText, EventDetails.NONE);
    }

    /// The same for an event with details.
    public void tell(String code, NoticeLevel level, String anyText, EventDetails details) {
        String text = HistoryEntry.plain(anyText.replaceAll("\\R", " "));
        RepeatLimit limit = LASTING.contains(code) ? lasting : repeats;
        OptionalLong heldBack = limit.admit(code + '\n' + text);
        if (heldBack.isEmpty()) {
            return;
        }
        String line =
                heldBack.getAsLong() == 0
                        ? text
                        : text + " (" + heldBack.getAsLong() + " repetitions were suppressed)";
        if (level != NoticeLevel.DEBUG) {
            history.add(code, level, line, details);
        }
        switch (level) {
            case ERROR -> LOG.error("{}", line);
            case WARN -> LOG.warn("{}", line);
            case INFO -> LOG.info("{}", line);
            case DEBUG -> LOG.debug("{}", line);
        }
    }
}
