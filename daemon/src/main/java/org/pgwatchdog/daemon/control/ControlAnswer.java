package org.pgwatchdog.daemon.control;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonParser;
import org.pgwatchdog.daemon.failover.OrderJson;
import org.pgwatchdog.daemon.json.JsonIn;
import org.pgwatchdog.daemon.json.JsonOut;

/// The daemon's answer to a [ControlRequest].
///
/// @param done whether the request was carried out
/// @param text one line for people: what was done, or what failed and what to do about it
/// @param data the requested data; `JsonNull` if there is none
public record ControlAnswer(boolean done, String text, JsonElement data) {
    public static ControlAnswer done(String text) {
        return new ControlAnswer(true, text, JsonNull.INSTANCE);
    }

    public static ControlAnswer of(JsonElement data) {
        return new ControlAnswer(true, "", data);
    }

    /// An answer whose data are this message, in the form of [OrderJson].
    public static ControlAnswer ofMessage(Record message) {
        return of(JsonParser.parseString(OrderJson.text(message)));
    }

    public static ControlAnswer failed(String text) {
        return new ControlAnswer(false, text, JsonNull.INSTANCE);
    }

    /// The answer as one line of JSON, without the newline.
    public String toJson() {
        return new JsonOut().put("done", done).put("text", text).put("data", data).toString();
    }

    /// Reads one line of JSON.
    ///
    /// @throws IllegalArgumentException if the line is not an answer
    public static ControlAnswer parse(String line) {
        try {
            JsonIn json = JsonIn.parse(line);
            return new ControlAnswer(
                    json.truth("done"),
                    json.text("text"),
                    JsonOut.element(json.members().get("data")));
        } catch (IllegalArgumentException bad) {
            throw new IllegalArgumentException("the daemon's answer is unreadable", bad);
        }
    }
}
