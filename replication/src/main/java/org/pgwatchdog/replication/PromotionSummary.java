package org.pgwatchdog.replication;

import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The outcome of a finished promotion.
///
/// @param kind `failover`, `switchover` or `forced promotion`
/// @param from the former primary; empty if the cluster had none
/// @param to the new primary
/// @param lostBytes how much WAL of the former primary was lost; empty if that is unknown
public record PromotionSummary(String kind, OptionalInt from, int to, OptionalLong lostBytes) {
    private static final Pattern CAUSE = Pattern.compile("(failover|switchover|forced promotion):");
    private static final Pattern LOSS =
            Pattern.compile("no WAL is lost|([0-9]{1,18}) bytes of WAL are lost");
    private static final Pattern RESULT =
            Pattern.compile("backend ([0-9]{1,9}) (?:runs|has replaced backend ([0-9]{1,9})) ");

    /// Reads the texts of the events `PROMOTION_STARTED`, `PROMOTION_LOSS` and `PRIMARY_CHANGED`. This is only for the
    /// histories of earlier releases, which stored nothing else.
    ///
    /// @return empty if the cause or the result cannot be read
    public static Optional<PromotionSummary> read(String cause, String loss, String result) {
        Matcher kind = CAUSE.matcher(cause);
        Matcher backends = RESULT.matcher(result);
        if (!kind.lookingAt() || !backends.lookingAt()) {
            return Optional.empty();
        }
        String from = backends.group(2);
        return Optional.of(
                new PromotionSummary(
                        kind.group(1),
                        from == null ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(from)),
                        Integer.parseInt(backends.group(1)),
                        lostBytes(loss)));
    }

    private static OptionalLong lostBytes(String loss) {
        Matcher bytes = LOSS.matcher(loss);
        if (!bytes.lookingAt()) {
            return OptionalLong.empty();
        }
        return OptionalLong.of(bytes.group(1) == null ? 0 : Long.parseLong(bytes.group(1)));
    }
}
