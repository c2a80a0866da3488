package org.pgwatchdog.bridge.conf;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/// The type of a parameter's values.
sealed interface Kind {
    /// Describes the valid values, for messages.
    String valid();

    /// The canonical spelling of a value, so that equal values have equal texts; empty if the value is invalid.
    Optional<String> canonical(String text);

    /// A boolean.
    record Flag() implements Kind {
        @Override
        public String valid() {
            return "on or off";
        }

        @Override
        public Optional<String> canonical(String text) {
            return ValueText.flag(text).map(on -> on ? "on" : "off");
        }
    }

    /// A Boolean value in any of its spellings, or one further word.
    record FlagOr(String word) implements Kind {
        @Override
        public String valid() {
            return "on, off or '" + word + "'";
        }

        @Override
        public Optional<String> canonical(String text) {
            return text.strip().equalsIgnoreCase(word)
                    ? Optional.of(word)
                    : new Flag().canonical(text);
        }
    }

    /// A whole number.
    ///
    /// @param orZero whether 0 is valid below `min`, with the meaning "unset"
    record Whole(long min, long max, boolean orZero) implements Kind {
        @Override
        public String valid() {
            String range =
                    max >= Integer.MAX_VALUE
                            ? "a whole number, at least " + min
                            : "a whole number from " + min + " to " + max;
            return orZero ? range + ", or 0" : range;
        }

        @Override
        public Optional<String> canonical(String text) {
            return ValueText.whole(text)
                    .filter(number -> number.bitLength() < 64)
                    .filter(number -> isValid(number.longValueExact()))
                    .map(Object::toString);
        }

        private boolean isValid(long number) {
            return (number >= min && number <= max) || (orZero && number == 0);
        }
    }

    /// An amount of memory or data; its canonical text is in bytes.
    ///
    /// @param orUnlimited whether -1 is valid, with the meaning "no limit"
    record Bytes(boolean orUnlimited) implements Kind {
        @Override
        public String valid() {
            return "a whole number of bytes, or with kB, MB, GB or TB"
                    + (orUnlimited ? "; or -1 for no limit" : "");
        }

        @Override
        public Optional<String> canonical(String text) {
            return ValueText.bytes(text)
                    .filter(number -> number.bitLength() < 64)
                    .filter(number -> number.longValueExact() >= (orUnlimited ? -1 : 0))
                    .map(Object::toString);
        }
    }

    /// An amount of data, or a percentage of a disk. The canonical text of the latter ends in `%`.
    record DiskSpace() implements Kind {
        @Override
        public String valid() {
            return new Bytes(false).valid() + "; or a share of the disk from '1%' to '100%'";
        }

        @Override
        public Optional<String> canonical(String text) {
            return text.matches(" *([1-9][0-9]?|100) *% *")
                    ? Optional.of(text.replace(" ", ""))
                    : new Bytes(false).canonical(text);
        }
    }

    /// A number with a fraction, at least 0.
    record Real(double max) implements Kind {
        @Override
        public String valid() {
            return "a number from 0 to " + String.format(Locale.ROOT, "%.0f", max);
        }

        @Override
        public Optional<String> canonical(String text) {
            OptionalLong plain = ValueText.plain(text);
            if (plain.isPresent()) {
                return plain.getAsLong() <= max ? Optional.of(text) : Optional.empty();
            }
            return ValueText.real(text)
                    .filter(number -> number.signum() >= 0)
                    .filter(number -> number.compareTo(BigDecimal.valueOf(max)) <= 0)
                    .map(number -> number.stripTrailingZeros().toPlainString());
        }
    }

    /// A time; its canonical text is in nanoseconds.
    ///
    /// @param base the unit of a bare number, `s` or `ms`
    /// @param orEmpty whether the empty text is valid, with the meaning "the default"
    record Time(Duration min, Duration max, String base, boolean orEmpty) implements Kind {
        @Override
        public String valid() {
            return "a time from "
                    + ValueText.shown(min)
                    + " to "
                    + ValueText.shown(max)
                    + ", with us, ms, s, min, h or d; without a unit "
                    + base
                    + (orEmpty ? "; or '' for the default" : "");
        }

        @Override
        public Optional<String> canonical(String text) {
            if (orEmpty && text.isEmpty()) {
                return Optional.of("");
            }
            return ValueText.time(text, base)
                    .filter(time -> time.compareTo(min) >= 0 && time.compareTo(max) <= 0)
                    .map(time -> Long.toString(time.toNanos()));
        }
    }

    /// One of several words, in upper or lower case.
    record Choice(List<String> words) implements Kind {
        @Override
        public String valid() {
            return "'" + String.join("', '", words) + "'";
        }

        @Override
        public Optional<String> canonical(String text) {
            String word = text.strip().toLowerCase(Locale.ROOT);
            return words.contains(word) ? Optional.of(word) : Optional.empty();
        }
    }

    /// Any text, or text of a certain form.
    record Text(Predicate<String> shape, String valid) implements Kind {
        @Override
        public Optional<String> canonical(String text) {
            return shape.test(text) ? Optional.of(text) : Optional.empty();
        }
    }
}
