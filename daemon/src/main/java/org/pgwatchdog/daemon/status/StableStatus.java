package org.pgwatchdog.daemon.status;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.util.Set;

/// The part of a status document whose change is worth an update for open pages: everything except times and
/// measurements, which change constantly.
public final class StableStatus {
    /// Shorter silence is normal between heartbeats and not reported as a change.
    static final long SILENCE_MILLIS = 5_000;

    private static final Set<String> TICKING =
            Set.of(
                    "at",
                    "since",
                    "checkedAt",
                    "pending",
                    "latencyMs",
                    "lastHeardMs",
                    "inStateMs",
                    "leaseRemainingMs",
                    "phi",
                    "lagBytes",
                    "lossBytes",
                    "replayMs",
                    "lagMs",
                    "doneBytes",
                    "totalBytes",
                    "remainingMs",
                    "idleMs",
                    "slotBytes");

    private static final String HEARD = "heardMs";
    private static final String ELAPSED = "elapsedMs";

    /// The progress of a long step is worth an update this often.
    private static final long PROGRESS_MILLIS = 3_000;

    private StableStatus() {}

    /// The document without the changing values, as text to compare.
    ///
    /// @param status the result of [StatusDocument#toJson]
    public static String of(String status) {
        return of(JsonParser.parseString(status)).toString();
    }

    private static JsonElement of(JsonElement element) {
        if (element.isJsonArray()) {
            JsonArray all = new JsonArray();
            element.getAsJsonArray().forEach(one -> all.add(of(one)));
            return all;
        }
        if (!element.isJsonObject()) {
            return element;
        }
        JsonObject rest = new JsonObject();
        element.getAsJsonObject()
                .entrySet()
                .forEach(member -> {
                    JsonElement value = member.getValue();
                    if (member.getKey().equals(HEARD) && !value.isJsonNull()) {
                        rest.addProperty(HEARD, value.getAsLong() < SILENCE_MILLIS);
                    } else if (member.getKey().equals(ELAPSED)) {
                        rest.addProperty(ELAPSED, value.getAsLong() / PROGRESS_MILLIS);
                    } else if (!TICKING.contains(member.getKey())) {
                        rest.add(member.getKey(), of(value));
                    }
                });
        return rest;
    }
}
