package org.pgwatchdog.awsstandin.ec2;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.pgwatchdog.awsstandin.api.Params;
import org.pgwatchdog.awsstandin.world.Refusal;

/// The filters that a Describe call knows, each with the values that an object has for it. Each filter of a call must
/// match with one of its values; `*` and `?` are wildcards.
final class Filters<T> {
    private final Function<T, Map<String, String>> tags;
    private final Map<String, Function<T, Stream<String>>> known = new TreeMap<>();

    /// Knows `tag:…` and `tag-key`.
    Filters(Function<T, Map<String, String>> tags) {
        this.tags = tags;
        known.put("tag-key", thing -> tags.apply(thing).keySet().stream());
    }

    /// Adds a filter for which an object has one value.
    Filters<T> one(String name, Function<T, String> value) {
        return any(name, thing -> Stream.of(value.apply(thing)));
    }

    /// Adds a filter for which an object has any number of values.
    Filters<T> any(String name, Function<T, Stream<String>> values) {
        known.put(name, values);
        return this;
    }

    /// Reads `Filter.n.Name` and `Filter.n.Value.m`.
    Predicate<T> read(Params params) {
        Predicate<T> all = _ -> true;
        for (int i = 1; params.text("Filter." + i + ".Name").isPresent(); i++) {
            Function<T, Stream<String>> values = named(params.require("Filter." + i + ".Name"));
            Predicate<String> wanted =
                    params.list("Filter." + i + ".Value").stream()
                            .map(value -> pattern(value).asMatchPredicate())
                            .reduce(_ -> false, Predicate::or);
            all = all.and(thing -> values.apply(thing).anyMatch(wanted));
        }
        return all;
    }

    private Function<T, Stream<String>> named(String name) {
        if (name.startsWith("tag:")) {
            return thing ->
                    Stream.ofNullable(tags.apply(thing).get(name.substring("tag:".length())));
        }
        Function<T, Stream<String>> values = known.get(name);
        if (values == null) {
            throw Refusal.invalidValue("The filter '" + name + "' is invalid");
        }
        return values;
    }

    private static Pattern pattern(String value) {
        StringBuilder regex = new StringBuilder();
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            regex.append(
                    switch (c) {
                        case '*' -> ".*";
                        case '?' -> ".";
                        default -> Pattern.quote(String.valueOf(c));
                    });
        }
        return Pattern.compile(regex.toString(), Pattern.DOTALL);
    }
}
