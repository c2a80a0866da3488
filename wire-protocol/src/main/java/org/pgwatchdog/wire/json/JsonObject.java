package org.pgwatchdog.wire.json;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Function;

/// A parsed object with the native rules for looking up members (protocol v4, 4.2; native
/// `json_get_*_value_for_key`): names are compared without case, the first match wins, and a member
/// of the wrong type counts as missing.
///
/// @param members in the document's order, duplicates included
public record JsonObject(List<Member> members) implements JsonValue {
    private static final JsonValue ABSENT = new Null();

    public JsonObject {
        members = List.copyOf(members);
    }

    public record Member(String name, JsonValue value) {
        boolean isNamed(String key) {
            // The usual cases are checked first: another length, or the same spelling.
            return name.length() == key.length()
                    && (name.equals(key) || name.equalsIgnoreCase(key));
        }
    }

    /// A required integer, truncated to its low 32 bits.
    ///
    /// @throws JsonException if it is missing; booleans, fractions and texts are not integers
    public int integer(String key) {
        if (find(key) instanceof Whole whole) {
            return (int) whole.value();
        }
        throw missing(key, "an integer");
    }

    public OptionalInt optionalInteger(String key) {
        return find(key) instanceof Whole whole
                ? OptionalInt.of((int) whole.value())
                : OptionalInt.empty();
    }

    public OptionalLong optionalLong(String key) {
        return find(key) instanceof Whole whole
                ? OptionalLong.of(whole.value())
                : OptionalLong.empty();
    }

    /// An integer within `0..max`; -1 if it is missing or outside.
    public long upTo(String key, long max) {
        return find(key) instanceof Whole(long value) && value >= 0 && value <= max ? value : -1;
    }

    /// A required boolean: `true`, `false` or an integer, of which only 0 is false.
    public boolean flag(String key) {
        Optional<Boolean> flag = optionalFlag(key);
        if (flag.isEmpty()) {
            throw missing(key, "a boolean");
        }
        return flag.get();
    }

    public Optional<Boolean> optionalFlag(String key) {
        return switch (find(key)) {
            case Truth truth -> Optional.of(truth.value());
            case Whole whole -> Optional.of(whole.value() != 0);
            case JsonObject _, Array _, Text _, Fraction _, Null _ -> Optional.empty();
        };
    }

    /// A required string.
    public String text(String key) {
        if (find(key) instanceof Text text) {
            return text.value();
        }
        throw missing(key, "a string");
    }

    public Optional<String> optionalText(String key) {
        return find(key) instanceof Text text ? Optional.of(text.value()) : Optional.empty();
    }

    /// A required array.
    ///
    /// @param lengthMax more elements are refused
    public List<JsonValue> array(String key, int lengthMax) {
        if (!(find(key) instanceof Array(List<JsonValue> elements))) {
            throw missing(key, "an array");
        }
        if (elements.size() > lengthMax) {
            throw new JsonException(
                    key + " has " + elements.size() + " elements, at most " + lengthMax);
        }
        return elements;
    }

    /// A required array of objects, each as `reader` reads it.
    public <T> List<T> objects(String key, int lengthMax, Function<JsonObject, T> reader) {
        List<T> all = new ArrayList<>();
        for (JsonValue element : array(key, lengthMax)) {
            if (!(element instanceof JsonObject object)) {
                throw new JsonException(key + " contains elements that are not objects");
            }
            all.add(reader.apply(object));
        }
        return all;
    }

    public Optional<JsonObject> optionalObject(String key) {
        return find(key) instanceof JsonObject object ? Optional.of(object) : Optional.empty();
    }

    /// True if there is a member with this name, whatever its type.
    public boolean has(String key) {
        for (Member member : members) {
            if (member.isNamed(key)) {
                return true;
            }
        }
        return false;
    }

    private JsonValue find(String key) {
        for (Member member : members) {
            if (member.isNamed(key)) {
                return member.value();
            }
        }
        return ABSENT;
    }

    private JsonException missing(String key, String expected) {
        return new JsonException(
                has(key) ? key + " is not " + expected : "the key " + key + " is missing");
    }
}
