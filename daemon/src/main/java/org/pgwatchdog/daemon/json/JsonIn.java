package org.pgwatchdog.daemon.json;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.pgwatchdog.core.model.HybridTime;

/// Reads the members of one JSON object from a file, a peer or a client. Members that nobody asks for are ignored: a
/// later release may have more.
///
/// Whatever is missing or does not fit ends in an [IllegalArgumentException] that names it.
public record JsonIn(JsonObject members) {
    public static JsonIn parse(String line) {
        try {
            return of(JsonParser.parseString(line));
        } catch (JsonParseException bad) {
            throw new IllegalArgumentException("this is not a valid JSON object", bad);
        }
    }

    public static JsonIn of(JsonElement json) {
        if (!(json instanceof JsonObject object)) {
            throw new IllegalArgumentException("this is not a valid JSON object");
        }
        return new JsonIn(object);
    }

    public String text(String name) {
        return member(name, JsonPrimitive.class, "text").getAsString();
    }

    public List<String> texts(String name) {
        List<JsonElement> all = member(name, JsonArray.class, "list of strings").asList();
        if (!all.stream().allMatch(JsonElement::isJsonPrimitive)) {
            throw misfit(name, "list of strings");
        }
        return all.stream().map(JsonElement::getAsString).toList();
    }

    public boolean truth(String name) {
        return member(name, JsonPrimitive.class, "boolean").getAsBoolean();
    }

    /// A boolean that is false if it is left out.
    public boolean flag(String name) {
        return members.has(name) && truth(name);
    }

    public int whole(String name) {
        long number = wholeLong(name);
        if (number != (int) number) {
            throw misfit(name, "whole number");
        }
        return (int) number;
    }

    public long wholeLong(String name) {
        try {
            return exact(member(name, JsonPrimitive.class, "whole number"));
        } catch (NumberFormatException | ArithmeticException _) {
            throw misfit(name, "whole number");
        }
    }

    /// A time in a plausible range, so that later arithmetic cannot overflow.
    public Instant moment(String name) {
        Instant moment;
        try {
            moment = Instant.parse(text(name));
        } catch (DateTimeException _) {
            throw misfit(name, "time");
        }
        if (moment.isBefore(Instant.EPOCH)
                || moment.isAfter(Instant.ofEpochMilli(HybridTime.MILLIS_MAX))) {
            throw new IllegalArgumentException("timestamp out of range: " + moment);
        }
        return moment;
    }

    public JsonIn object(String name) {
        return new JsonIn(member(name, JsonObject.class, "object"));
    }

    /// A member that may be left out or `null`: `optional("from", json::whole)`.
    public <T> Optional<T> optional(String name, Function<String, T> reader) {
        JsonElement json = members.get(name);
        return json == null || json.isJsonNull()
                ? Optional.empty()
                : Optional.of(reader.apply(name));
    }

    private <T extends JsonElement> T member(String name, Class<T> type, String kind) {
        JsonElement json = members.get(name);
        if (json == null) {
            throw new IllegalArgumentException("\"" + name + "\" is missing");
        }
        if (!type.isInstance(json)) {
            throw misfit(name, kind);
        }
        return type.cast(json);
    }

    private IllegalArgumentException misfit(String name, String kind) {
        String value = String.valueOf(members.get(name));
        return new IllegalArgumentException(
                "\"" + name + "\": " + value + " is not a valid " + kind);
    }

    /// Takes `1.0`, too, but only then uses `BigDecimal`, whose first use would delay the start.
    private static long exact(JsonElement number) {
        try {
            return Long.parseLong(number.getAsString());
        } catch (NumberFormatException _) {
            return number.getAsBigDecimal().longValueExact();
        }
    }
}
