package org.pgwatchdog.daemon.json;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// Writes one JSON object, its members in the order in which they are put.
///
/// A value is a string, a number, a boolean, an [Instant] (ISO 8601), another object, or a list or an optional of these.
public final class JsonOut {
    private final JsonObject members = new JsonObject();

    /// Adds a member; an empty optional becomes `null`.
    public JsonOut put(String name, @Nullable Object value) {
        members.add(name, element(value));
        return this;
    }

    /// Adds a text; an empty one becomes `null`.
    public JsonOut putOrNull(String name, String text) {
        return put(name, text.isEmpty() ? null : text);
    }

    /// Adds a member, or leaves it out if there is no value.
    public JsonOut putIfPresent(String name, Optional<?> value) {
        return value.isPresent() ? put(name, value) : this;
    }

    public JsonObject tree() {
        return members;
    }

    /// The object as one line, without the newline.
    @Override
    public String toString() {
        return members.toString();
    }

    /// Any value as JSON.
    public static JsonElement element(@Nullable Object value) {
        return switch (value) {
            case null -> JsonNull.INSTANCE;
            case String text -> new JsonPrimitive(text);
            case Number number -> new JsonPrimitive(number);
            case Boolean truth -> new JsonPrimitive(truth);
            case Instant moment -> new JsonPrimitive(moment.toString());
            case JsonOut object -> object.members;
            case JsonElement json -> json;
            case Optional<?> one -> element(one.orElse(null));
            case OptionalInt one -> element(one.isPresent() ? one.getAsInt() : null);
            case OptionalLong one -> element(one.isPresent() ? one.getAsLong() : null);
            case List<?> list -> {
                JsonArray array = new JsonArray();
                list.forEach(one -> array.add(element(one)));
                yield array;
            }
            default -> throw new IllegalStateException(value.getClass() + " has no JSON form");
        };
    }
}
