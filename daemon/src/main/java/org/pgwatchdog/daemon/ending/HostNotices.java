package org.pgwatchdog.daemon.ending;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Parses the notices of the instance metadata about the end of the host, in the formats of the AWS user guides. A
/// notice with unreadable details still counts. Pure.
final class HostNotices {
    /// The path that announces the interruption of a Spot Instance.
    static final String SPOT = "spot/instance-action";

    /// The path that announces a higher risk of such an interruption.
    static final String REBALANCE = "events/recommendations/rebalance";

    /// The path that announces maintenance and retirement, days in advance.
    static final String SCHEDULED = "events/maintenance/scheduled";

    /// The path with the state that the Auto Scaling group plans for the instance.
    static final String LIFECYCLE = "autoscaling/target-lifecycle-state";

    /// How long before its earliest time a scheduled event becomes urgent.
    static final Duration AHEAD = Duration.ofMinutes(5);

    private static final int SHOWN_MAX = 100;

    /// The planned states in which the instance is stopped or terminated. `Standby` and `Detached` leave it running.
    private static final Set<String> ENDS =
            Set.of("Terminated", "Warmed:Terminated", "Warmed:Stopped", "Warmed:Hibernated");

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("d MMM yyyy HH:mm:ss 'GMT'", Locale.ENGLISH)
                    .withZone(ZoneOffset.UTC);

    private HostNotices() {}

    /// The most urgent notice.
    ///
    /// @param texts the found notices, by path below `meta-data/`
    static Optional<HostNotice> gravest(Map<String, String> texts, Instant now) {
        List<HostNotice> all = new ArrayList<>();
        Optional.ofNullable(texts.get(SPOT)).ifPresent(text -> all.add(spot(text)));
        Optional.ofNullable(texts.get(LIFECYCLE))
                .filter(ENDS::contains)
                .ifPresent(state -> all.add(lifecycle(state)));
        Optional.ofNullable(texts.get(SCHEDULED))
                .ifPresent(text -> all.addAll(scheduled(text, now)));
        Optional.ofNullable(texts.get(REBALANCE)).ifPresent(text -> all.add(rebalance(text)));
        // The first one, if several are equally urgent.
        return all.stream().min(Comparator.comparing(HostNotice::grade).reversed());
    }

    private static HostNotice spot(String text) {
        JsonObject json = object(parse(text));
        return new HostNotice(
                HostNotice.Grade.ENDS,
                SPOT,
                "AWS is reclaiming this Spot Instance: "
                        + member(json, "action", "interruption")
                        + " at "
                        + member(json, "time", "an unknown time"));
    }

    private static HostNotice rebalance(String text) {
        String noticed = member(object(parse(text)), "noticeTime", "an unknown time");
        return new HostNotice(
                HostNotice.Grade.MAY_END,
                REBALANCE + " " + noticed,
                "AWS recommends moving off this Spot Instance, which may soon be reclaimed (since "
                        + noticed
                        + ")");
    }

    private static HostNotice lifecycle(String state) {
        return new HostNotice(
                HostNotice.Grade.ENDS,
                LIFECYCLE,
                "the Auto Scaling group is terminating this instance: target lifecycle state "
                        + state);
    }

    private static List<HostNotice> scheduled(String text, Instant now) {
        JsonElement json = parse(text);
        return json.isJsonArray()
                ? json.getAsJsonArray().asList().stream()
                        .map(HostNotices::object)
                        .flatMap(event -> scheduled(event, now).stream())
                        .toList()
                : List.of();
    }

    private static Optional<HostNotice> scheduled(JsonObject event, Instant now) {
        String begins = member(event, "NotBefore", "an unknown time");
        Optional<Instant> begin = time(begins);
        Optional<Instant> end =
                time(member(event, "NotAfter", ""))
                        .filter(last -> begin.filter(last::isAfter).isPresent());
        if (!member(event, "State", "active").equals("active")
                || end.filter(now::isAfter).isPresent()) {
            return Optional.empty();
        }
        boolean near = begin.filter(first -> !now.isBefore(first.minus(AHEAD))).isPresent();
        return Optional.of(
                new HostNotice(
                        near ? HostNotice.Grade.ENDS : HostNotice.Grade.LATER,
                        SCHEDULED + " " + member(event, "EventId", begins),
                        "AWS has scheduled "
                                + member(event, "Code", "an event")
                                + " of this host for "
                                + begin.map(Instant::toString).orElse(begins)));
    }

    private static Optional<Instant> time(String text) {
        try {
            return Optional.of(TIME.parse(text, Instant::from));
        } catch (DateTimeParseException _) {
            return Optional.empty();
        }
    }

    private static JsonElement parse(String text) {
        try {
            return JsonParser.parseString(text);
        } catch (JsonParseException _) {
            return new JsonObject();
        }
    }

    private static JsonObject object(JsonElement json) {
        return json.isJsonObject() ? json.getAsJsonObject() : new JsonObject();
    }

    private static String member(JsonObject json, String name, String otherwise) {
        JsonElement value = json.get(name);
        if (value == null || !value.isJsonPrimitive() || value.getAsString().isBlank()) {
            return otherwise;
        }
        String text = value.getAsString().strip();
        return text.length() > SHOWN_MAX ? text.substring(0, SHOWN_MAX) : text;
    }
}
