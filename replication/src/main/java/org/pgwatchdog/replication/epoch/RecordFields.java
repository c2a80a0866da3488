package org.pgwatchdog.replication.epoch;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pgwatchdog.database.WalPosition;
import org.pgwatchdog.replication.membership.Members;
import org.pgwatchdog.replication.membership.MembersText;
import org.pgwatchdog.replication.rules.ClusterRecord;

/// The text of the fields that format 3 adds to the cluster record: `name=value` pairs, separated by periods. It can be part of a
/// file name. See docs/development/adr/0014-verified-promotions.md.
public final class RecordFields {
    /// A later release gives a field an upper-case name if this release must refuse the record instead of preserving the field.
    private static final Pattern FIELD = Pattern.compile("([a-z][a-z0-9-]*)=([A-Za-z0-9,-]*)");

    private RecordFields() {}

    public static String format(FullRecord record) {
        Map<String, String> fields = new TreeMap<>(record.laterFields());
        if (record.members().isStored()) {
            fields.put("members", MembersText.format(record.members()));
        }
        Epoch epoch = record.epoch();
        if (epoch.isStored()) {
            fields.put("epoch", Long.toString(epoch.number()));
            fields.put("required", text(epoch.required()));
            fields.put("synchronous", epoch.synchronous() ? "1" : "0");
            fields.put("exclusive", epoch.exclusive() ? "1" : "0");
            if (epoch.demoted()) {
                fields.put("demoted", Long.toString(epoch.number()));
            }
            fields.put("start", text(epoch.start()));
            fields.put(
                    "superseded",
                    list(
                            record.promotions().superseded(),
                            end -> end.epoch() + "-" + end.timeline()));
            fields.put("confirmers", list(record.promotions().confirmers(), String::valueOf));
            if (!record.promotions().redirected().isEmpty()) {
                fields.put(
                        "redirected",
                        record.promotions().redirected().stream()
                                .map(String::valueOf)
                                .collect(Collectors.joining(",")));
            }
        }
        return fields.entrySet().stream()
                .map(field -> field.getKey() + "=" + field.getValue())
                .collect(Collectors.joining("."));
    }

    private static String text(WalPosition position) {
        return position.timeline() + "-" + position.offset();
    }

    private static <T> String list(Map<Integer, T> byBackend, Function<T, String> text) {
        return byBackend.entrySet().stream()
                .map(one -> one.getKey() + "-" + text.apply(one.getValue()))
                .collect(Collectors.joining(","));
    }

    /// Reads the result of [#format]; empty for any other text.
    static Optional<FullRecord> parse(ClusterRecord base, String text) {
        Map<String, String> fields = new TreeMap<>();
        for (String part : text.split("\\.", -1)) {
            Matcher field = FIELD.matcher(part);
            if (!field.matches() || fields.put(field.group(1), field.group(2)) != null) {
                return Optional.empty();
            }
        }
        try {
            Promotions promotions =
                    fields.containsKey("epoch") ? takePromotions(base, fields) : Promotions.NONE;
            Members members =
                    fields.containsKey("members")
                            ? MembersText.parse(take(fields, "members"))
                            : Members.NONE;
            return Optional.of(new FullRecord(base, promotions, members, fields));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /// Removes the fields that it reads.
    private static Promotions takePromotions(ClusterRecord base, Map<String, String> fields) {
        String number = take(fields, "epoch");
        var epoch =
                new Epoch(
                        Long.parseLong(number),
                        base.primary(),
                        position(take(fields, "required")),
                        take(fields, "synchronous").equals("1"),
                        take(fields, "exclusive").equals("1"),
                        number.equals(fields.remove("demoted")),
                        position(take(fields, "start")));
        Map<Integer, Promotions.End> superseded = new TreeMap<>();
        entries(take(fields, "superseded"), 3)
                .forEach(it ->
                        superseded.put(
                                it.getFirst().intValue(),
                                new Promotions.End(it.get(1), it.get(2))));
        Map<Integer, Long> confirmers = new TreeMap<>();
        entries(take(fields, "confirmers"), 2)
                .forEach(it -> confirmers.put(it.getFirst().intValue(), it.get(1)));
        Set<Integer> redirected = new TreeSet<>();
        entries(Objects.requireNonNullElse(fields.remove("redirected"), ""), 1)
                .forEach(it -> redirected.add(it.getFirst().intValue()));
        return new Promotions(epoch, superseded, confirmers, redirected);
    }

    private static String take(Map<String, String> fields, String name) {
        return Optional.ofNullable(fields.remove(name))
                .orElseThrow(() -> new IllegalArgumentException(name + " is missing"));
    }

    private static WalPosition position(String text) {
        List<Long> numbers = numbers(text, 2);
        return new WalPosition(numbers.getFirst(), numbers.getLast());
    }

    private static Stream<List<Long>> entries(String list, int count) {
        return Stream.of(list.split(",", -1))
                .filter(entry -> !entry.isEmpty())
                .map(entry -> numbers(entry, count));
    }

    private static List<Long> numbers(String text, int count) {
        List<Long> numbers = Stream.of(text.split("-", -1)).map(Long::valueOf).toList();
        if (numbers.size() != count) {
            throw new IllegalArgumentException(text + " does not have " + count + " numbers");
        }
        return numbers;
    }
}
