package org.pgwatchdog.daemon.cli;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.daemon.status.Trouble;

/// What `status` shows of a backend with `manage_replication`, from its JSON.
///
/// @param backend an element of `backends` that has the member `replication`
record ReplicationText(JsonObject backend) {
    static final List<String> HEADS = List.of("TIMELINE", "REPLICATION", "LAG", "SLOT");

    private static final List<String> UNITS = List.of("B", "kB", "MB", "GB", "TB");

    /// Empty without `manage_replication`, or from a daemon of an older version.
    static Optional<ReplicationText> of(JsonObject backend) {
        return backend.get("replication") instanceof JsonObject
                ? Optional.of(new ReplicationText(backend))
                : Optional.empty();
    }

    /// One for each of [#HEADS].
    List<TextTable.Cell> cells() {
        String state = text("state");
        boolean streams = text("streaming").equals("true");
        String follows =
                text("follows").equals("-")
                        ? "streams from elsewhere"
                        : "follows " + text("follows");
        String doing =
                switch (state) {
                    case "primary" -> "writes";
                    case "standby" -> streams ? follows : "receives nothing";
                    case "crashed-primary", "crashed-standby" -> "crashed";
                    case "unknown" -> "no answer";
                    default -> state.replace('-', ' ');
                };
        return List.of(
                TextTable.Cell.of(text("timeline")),
                new TextTable.Cell(
                        doing, streams || state.equals("primary") ? Tone.PLAIN : Tone.DOUBTFUL),
                TextTable.Cell.of(
                        backend.get("lagBytes").isJsonNull()
                                ? "-"
                                : bytes(backend.get("lagBytes").getAsLong())),
                TextTable.Cell.of(text("slot")));
    }

    /// What keeps it from serving, and the remedy, which may be empty.
    Optional<Trouble> trouble() {
        return own().get("trouble") instanceof JsonObject trouble
                ? Optional.of(
                        new Trouble(
                                trouble.get("cause").getAsString(),
                                trouble.get("remedy").getAsString()))
                : Optional.empty();
    }

    private static String bytes(long count) {
        int unit = 0;
        long rest = count;
        while (rest >= 10_240 && unit < UNITS.size() - 1) {
            rest >>= 10;
            unit++;
        }
        return rest + " " + UNITS.get(unit);
    }

    private JsonObject own() {
        return backend.getAsJsonObject("replication");
    }

    private String text(String name) {
        JsonElement value = own().get(name);
        return value == null || value.isJsonNull() ? "-" : value.getAsString();
    }
}
