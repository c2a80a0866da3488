package org.pgwatchdog.replication.hba;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.pgwatchdog.replication.hba.HbaRule.Name;

/// Queries of `pg_hba_file_rules`, for the errors that PostgreSQL finds and for the rules of another host.
///
/// The rows are in the order in which the rules apply. Do not sort them by `line_number`, which restarts in each included file.
/// The view omits quotes, so it shows the user `"all"` and the keyword `all` alike.
public final class HbaView {
    /// The columns `place` and `error` for the first invalid line. A rule that cannot match because TLS is off also has an
    /// error text, but PostgreSQL accepts it.
    public static final String FIRST_ERROR = firstError("pg_hba_file_rules", "hba_file", "type");

    /// The same for pg_ident.conf, since PostgreSQL 15.
    public static final String FIRST_IDENT_ERROR =
            firstError("pg_ident_file_mappings", "ident_file", "map_name");

    /// Six fields of each rule, and the number of rules. The options are omitted, because they can contain passwords.
    public static final String RULES =
            """
            SELECT type, %s, %s, coalesce(address, ''), coalesce(netmask, ''), auth_method, count(*) OVER ()
            FROM pg_hba_file_rules WHERE type IS NOT NULL AND error IS NULL\
            """
                    .formatted(field("database"), field("user_name"));

    private HbaView() {}

    /// The column `file_name` exists since PostgreSQL 16.
    private static String firstError(String view, String parameter, String column) {
        return """
        (SELECT 'line ' || line_number || coalesce(' of ' || nullif(to_jsonb(r) ->> 'file_name', current_setting('%s')), '') AS place,
          coalesce(error, 'the rule is invalid') AS error FROM %s r WHERE %s IS NULL LIMIT 1) first_error\
        """
                .formatted(parameter, view, column);
    }

    /// An array of names in the syntax of the file.
    private static String field(String column) {
        return """
        (SELECT string_agg(CASE WHEN n ~ '^@|^$|[ ,#"]'
          THEN regexp_replace(replace(n, '"', '""'), '^[+]?', E'\\\\&"') || '"' ELSE n END, ',') FROM unnest(%s) n)\
        """
                .formatted(column);
    }

    /// The rules in the result of [#RULES]; empty if rows are missing because the output of `psql` was truncated.
    public static Optional<List<HbaRule>> rules(List<List<String>> rows) {
        String count = Integer.toString(rows.size());
        if (!rows.stream().allMatch(row -> row.getLast().equals(count))) {
            return Optional.empty();
        }
        return Optional.of(
                rows.stream()
                        .map(row -> HbaRule.bytes(String.join(" ", row.subList(0, 6))))
                        .flatMap(line -> HbaFile.rule(line).stream())
                        .toList());
    }

    /// Restores the quotes in those rules of the view that are also among the `written` ones.
    public static List<HbaRule> withQuotes(List<HbaRule> view, List<HbaRule> written) {
        Map<List<Object>, ArrayDeque<HbaRule>> originals =
                written.stream()
                        .collect(
                                Collectors.groupingBy(
                                        HbaView::key, Collectors.toCollection(ArrayDeque::new)));
        return view.stream()
                .map(rule -> {
                    HbaRule original =
                            Objects.requireNonNullElse(
                                    originals.getOrDefault(key(rule), new ArrayDeque<>()).poll(),
                                    rule);
                    return rule.with(original.databases(), original.users());
                })
                .toList();
    }

    private static List<Object> key(HbaRule rule) {
        return List.of(
                rule.type(),
                rule.databases().stream().map(Name::text).toList(),
                rule.users().stream().map(Name::text).toList(),
                rule.address().base().isPresent() ? rule.address().boundaries() : rule.address());
    }
}
