package org.pgwatchdog.awsstandin.control;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// An object of a control request or of a world file, with readable errors for missing values.
public record Json(JsonObject body) {
    public static Json parse(String text) {
        return new Json(JsonParser.parseString(text).getAsJsonObject());
    }

    public boolean has(String name) {
        return body.has(name);
    }

    public String text(String name) {
        return require(name).getAsString();
    }

    public String text(String name, String fallback) {
        return has(name) ? text(name) : fallback;
    }

    public int number(String name, int fallback) {
        return has(name) ? body.get(name).getAsInt() : fallback;
    }

    double real(String name) {
        return require(name).getAsDouble();
    }

    public boolean flag(String name, boolean fallback) {
        return has(name) ? body.get(name).getAsBoolean() : fallback;
    }

    /// A number of milliseconds, fractions allowed; empty if it is missing.
    Optional<Duration> milliseconds(String name) {
        return has(name) ? Optional.of(duration(real(name))) : Optional.empty();
    }

    Duration seconds(String name) {
        return duration(real(name) * 1000);
    }

    /// An object; one without members if it is missing.
    public Json object(String name) {
        return new Json(has(name) ? body.getAsJsonObject(name) : new JsonObject());
    }

    public List<Json> objects(String name) {
        return elements(name).map(one -> new Json(one.getAsJsonObject())).toList();
    }

    public List<String> texts(String name) {
        return elements(name).map(JsonElement::getAsString).toList();
    }

    /// The names of all members.
    public Set<String> names() {
        return body.keySet();
    }

    /// An array; one without elements if it is missing.
    private Stream<JsonElement> elements(String name) {
        return has(name) ? body.getAsJsonArray(name).asList().stream() : Stream.empty();
    }

    private static Duration duration(double milliseconds) {
        return Duration.ofNanos(Math.round(milliseconds * 1e6));
    }

    private JsonElement require(String name) {
        if (!has(name)) {
            throw new IllegalArgumentException("\"" + name + "\" is missing in " + body);
        }
        return body.get(name);
    }
}
