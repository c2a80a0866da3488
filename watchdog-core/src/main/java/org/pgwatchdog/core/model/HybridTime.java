package org.pgwatchdog.core.model;

/// A timestamp of a hybrid logical clock (Kulkarni et al., 2014): close to the wall clock, and greater than the
/// timestamp of everything that may have caused the event, however wrong the clocks of the nodes are. Used to order
/// events in the history, never for decisions: the core has no wall clock.
///
/// @param millis the greatest wall clock time seen so far, in milliseconds since 1970; 0 or more
/// @param tick counts the timestamps within that millisecond, from 0
public record HybridTime(long millis, int tick) implements Comparable<HybridTime> {
    /// Before everything.
    public static final HybridTime ZERO = new HybridTime(0, 0);

    /// The greatest valid time (the year 10889). It keeps the arithmetic from overflowing.
    public static final long MILLIS_MAX = 1L << 48;

    public HybridTime {
        if (millis < 0 || millis > MILLIS_MAX || tick < 0) {
            throw new IllegalArgumentException(
                    "hybrid time " + millis + "." + tick + " is not within 0.0.." + MILLIS_MAX);
        }
    }

    /// The timestamp of the next event or packet on this node: later than this one, and not before the wall clock.
    ///
    /// @param wallMillis this node's wall clock; may step back
    public HybridTime next(long wallMillis) {
        if (wallMillis > millis) {
            return new HybridTime(Math.min(wallMillis, MILLIS_MAX), 0);
        }
        return tick == Integer.MAX_VALUE
                ? new HybridTime(millis + 1, 0)
                : new HybridTime(millis, tick + 1);
    }

    /// The timestamp of this node when it receives a packet with the timestamp `heard`.
    public HybridTime after(HybridTime heard, long wallMillis) {
        return (compareTo(heard) >= 0 ? this : heard).next(wallMillis);
    }

    @Override
    public int compareTo(HybridTime other) {
        int byMillis = Long.compare(millis, other.millis);
        return byMillis != 0 ? byMillis : Integer.compare(tick, other.tick);
    }

    /// `millis.tick`, the form in files and packets.
    @Override
    public String toString() {
        return millis + "." + tick;
    }

    /// Parses the form that [#toString] writes.
    ///
    /// @throws IllegalArgumentException if `text` does not have this form
    public static HybridTime parse(String text) {
        int dot = text.indexOf('.');
        if (dot < 0) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a hybrid time of the form 'millis.tick'");
        }
        return new HybridTime(
                Long.parseLong(text.substring(0, dot)), Integer.parseInt(text.substring(dot + 1)));
    }
}
