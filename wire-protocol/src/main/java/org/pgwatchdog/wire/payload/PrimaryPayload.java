package org.pgwatchdog.wire.payload;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pgwatchdog.core.message.GuardedDatabases;
import org.pgwatchdog.core.message.PrimaryPermit;
import org.pgwatchdog.core.message.PrimaryRole;
import org.pgwatchdog.wire.json.JsonObject;
import org.pgwatchdog.wire.json.JsonWriter;

/// The objects `Databases` and `Permit` within `PgWatchdog`: which databases a node guards, and what its leader permits them
/// (docs/development/protocol/peer.md). An object in an unknown form counts as absent.
final class PrimaryPayload {
    private static final String DATABASES = "Databases";
    private static final String PERMIT = "Permit";

    /// Backend numbers with commas between them. An array would do as well, but natives get these packets, too, and their
    /// parser is known to crash on an empty object.
    private static final Pattern BACKENDS = Pattern.compile("(\\d{1,3}(,\\d{1,3})*)?");

    /// Backend numbers, each with its timeline.
    private static final Pattern ROLES =
            Pattern.compile("(\\d{1,3}@\\d{1,9}(,\\d{1,3}@\\d{1,9})*)?");

    private PrimaryPayload() {}

    static void write(JsonWriter out, GuardedDatabases said) {
        out.beginObject(DATABASES);
        write(out, "Guarded", said.guarded());
        writeRoles(out, "Primaries", said.primaries());
        writeRoles(out, "Held", said.held());
        if (said.limited()) {
            out.field("Limited", true);
        }
        out.end();
    }

    static void write(JsonWriter out, PrimaryPermit permit) {
        out.beginObject(PERMIT)
                .field("Answered", permit.answered())
                .field("RestMs", permit.rest().toMillis());
        write(out, "Allowed", permit.allowed());
        write(out, "Ending", permit.ending());
        write(out, "Resuming", permit.resuming());
        out.field("Orderly", permit.orderly()).end();
    }

    private static void write(JsonWriter out, String key, List<Integer> backends) {
        out.field(key, backends.stream().map(String::valueOf).collect(Collectors.joining(",")));
    }

    private static void writeRoles(JsonWriter out, String key, List<PrimaryRole> roles) {
        out.field(
                key,
                roles.stream()
                        .map(role -> role.backend() + "@" + role.timeline())
                        .collect(Collectors.joining(",")));
    }

    static Optional<GuardedDatabases> databases(JsonObject extension) {
        return extension.optionalObject(DATABASES).flatMap(PrimaryPayload::databasesOf);
    }

    private static Optional<GuardedDatabases> databasesOf(JsonObject object) {
        Optional<List<Integer>> guarded = backends(object, "Guarded");
        Optional<List<PrimaryRole>> primaries = roles(object, "Primaries");
        Optional<List<PrimaryRole>> held = roles(object, "Held");
        return guarded.isPresent() && primaries.isPresent() && held.isPresent()
                ? Optional.of(
                        new GuardedDatabases(
                                guarded.get(),
                                primaries.get(),
                                held.get(),
                                object.optionalFlag("Limited").orElse(false)))
                : Optional.empty();
    }

    static Optional<PrimaryPermit> permit(JsonObject extension) {
        return extension.optionalObject(PERMIT).flatMap(PrimaryPayload::permitOf);
    }

    private static Optional<PrimaryPermit> permitOf(JsonObject object) {
        OptionalInt answered = object.optionalInteger("Answered");
        Optional<Duration> rest =
                ExtensionPayload.duration(object, "RestMs", PrimaryPermit.UNLIMITED.toMillis());
        Optional<List<Integer>> allowed = backends(object, "Allowed");
        Optional<List<Integer>> ending = backends(object, "Ending");
        if (answered.isEmpty() || rest.isEmpty() || allowed.isEmpty() || ending.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                new PrimaryPermit(
                        answered.getAsInt(),
                        rest.get(),
                        allowed.get(),
                        ending.get(),
                        object.optionalFlag("Orderly").orElse(false),
                        backends(object, "Resuming").orElse(List.of())));
    }

    private static Optional<List<Integer>> backends(JsonObject object, String key) {
        return list(object, key, BACKENDS, Integer::valueOf);
    }

    private static Optional<List<PrimaryRole>> roles(JsonObject object, String key) {
        return list(object, key, ROLES, PrimaryPayload::role);
    }

    private static PrimaryRole role(String text) {
        String[] numbers = text.split("@", 2);
        return new PrimaryRole(Integer.parseInt(numbers[0]), Integer.parseInt(numbers[1]));
    }

    /// The entries between the commas of a text of that form.
    private static <T> Optional<List<T>> list(
            JsonObject object, String key, Pattern form, Function<String, T> entry) {
        return object.optionalText(key)
                .filter(text -> form.matcher(text).matches())
                .map(text ->
                        text.isEmpty()
                                ? List.<T>of()
                                : Stream.of(text.split(",", -1)).map(entry).toList())
                .filter(list -> list.size() <= GuardedDatabases.BACKENDS_MAX);
    }
}
