package org.pgwatchdog.bridge.conf;

import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// One parameter that pgwatchdog reads. As the static methods make it, it has no index, is not secret, and a new value
/// needs a restart.
///
/// @param name in lower case, without an index
/// @param index whether its name ends in a number
/// @param kind the type of its values
/// @param defaultText its value if it is not written
/// @param reloadable whether a reload applies a new value
/// @param secret whether its value must not be shown, and may be `file:PATH`
record Parameter(
        String name,
        Index index,
        Kind kind,
        String defaultText,
        boolean reloadable,
        boolean secret) {
    private static final Duration FOREVER = Duration.ofSeconds(Integer.MAX_VALUE);

    /// The shortest valid period. Natives accept only whole seconds; with a shorter one the daemon would do nothing
    /// else.
    private static final Duration SHORTEST_PERIOD = Duration.ofMillis(20);

    /// Whether a parameter's name ends in a number.
    enum Index {
        NONE,
        /// Always: `hostname0`.
        REQUIRED,
        /// With a number for one backend, without one for all: `health_check_period`, `…1`.
        OPTIONAL
    }

    Parameter {
        if (kind.canonical(defaultText).isEmpty()) {
            throw new IllegalStateException("the default of " + name + " is not valid");
        }
    }

    static Parameter of(String name, Kind kind, String value) {
        return new Parameter(name, Index.NONE, kind, value, false, false);
    }

    static Parameter flag(String name, boolean on) {
        return of(name, new Kind.Flag(), on ? "on" : "off");
    }

    static Parameter whole(String name, long min, int value) {
        return of(name, new Kind.Whole(min, Integer.MAX_VALUE, false), Integer.toString(value));
    }

    /// An amount of data.
    static Parameter bytes(String name, long value) {
        return of(name, new Kind.Bytes(false), Long.toString(value));
    }

    /// A limit on an amount of data. The default is -1, which means no limit.
    static Parameter byteLimit(String name) {
        return of(name, new Kind.Bytes(true), "-1");
    }

    /// A TCP or UDP port in the native range.
    static Parameter port(String name, int value) {
        return of(name, new Kind.Whole(1024, 65_535, value == 0), Integer.toString(value));
    }

    /// A time whose plain number means seconds.
    static Parameter time(String name, Duration min, Duration max, String value) {
        return of(name, new Kind.Time(min, max, "s", false), value);
    }

    /// A time in seconds, 0 or more.
    static Parameter seconds(String name, String value) {
        return time(name, Duration.ZERO, FOREVER, value);
    }

    /// A time in seconds that must not be 0.
    static Parameter period(String name, String value) {
        return time(name, SHORTEST_PERIOD, FOREVER, value);
    }

    /// A time in milliseconds, 0 or more.
    static Parameter milliseconds(String name, String value) {
        return of(
                name,
                new Kind.Time(Duration.ZERO, Duration.ofMillis(Integer.MAX_VALUE), "ms", false),
                value);
    }

    /// A time of at most an hour; may be empty if its default is.
    static Parameter limitedTime(String name, Duration min, String value) {
        return of(name, new Kind.Time(min, Duration.ofHours(1), "s", value.isEmpty()), value);
    }

    static Parameter choice(String name, String... words) {
        return of(name, new Kind.Choice(List.of(words)), words[0]);
    }

    static Parameter text(String name, String value) {
        return of(name, new Kind.Text(_ -> true, "text"), value);
    }

    /// Text of a certain form; the empty text is valid, too.
    static Parameter shaped(String name, Predicate<String> shape, String valid) {
        return of(
                name,
                new Kind.Text(text -> text.isEmpty() || shape.test(text), valid + ", or ''"),
                "");
    }

    /// An IPv4 or IPv6 address, or the empty text.
    static Parameter address(String name) {
        return shaped(name, Validators::isAddress, "an IPv4 or IPv6 address");
    }

    /// Text that matches a regular expression; the empty text is valid, too.
    static Parameter matching(String name, String regex, String valid) {
        return shaped(name, Pattern.compile(regex).asMatchPredicate(), valid);
    }

    Parameter appliedByReload() {
        return new Parameter(name, index, kind, defaultText, true, secret);
    }

    Parameter hidden() {
        return new Parameter(name, index, kind, defaultText, reloadable, true);
    }

    Parameter indexed(Index how) {
        return new Parameter(name, how, kind, defaultText, reloadable, secret);
    }

    /// Declares that all nodes must have the same value. The nodes compare it, and `setup --join` copies it.
    OwnParameter clusterWide() {
        return new OwnParameter(this, true);
    }

    /// Declares that each host has its own value. Paths, listen addresses, commands and secrets are of this kind.
    OwnParameter perHost() {
        return new OwnParameter(this, false);
    }
}
