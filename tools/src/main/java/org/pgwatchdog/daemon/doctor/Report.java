package org.pgwatchdog.daemon.doctor;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import org.pgwatchdog.daemon.doctor.check.CheckFinding;
import org.pgwatchdog.daemon.doctor.check.Result;

/// The findings as a table for people and as JSON for programs. Pure.
///
/// @param findings in the order of the report
public record Report(List<CheckFinding> findings) {
    private static final String REMEDY_INDENT = " ".repeat(40);

    public Report {
        findings = List.copyOf(findings);
    }

    /// Reads the result of [#json].
    public static Report parse(JsonArray array) {
        var findings = new ArrayList<CheckFinding>();
        for (JsonElement one : array) {
            JsonObject object = one.getAsJsonObject();
            JsonElement code = object.get("code");
            findings.add(
                    new CheckFinding(
                            object.get("id").getAsString(),
                            Result.of(object.get("result").getAsString()),
                            code.isJsonNull()
                                    ? OptionalInt.empty()
                                    : OptionalInt.of(code.getAsInt()),
                            object.get("finding").getAsString(),
                            object.get("remedy").getAsString(),
                            Duration.ofMillis(object.get("ms").getAsLong())));
        }
        return new Report(findings);
    }

    /// This report with an additional finding at the beginning.
    public Report after(CheckFinding first) {
        var all = new ArrayList<CheckFinding>(List.of(first));
        all.addAll(findings);
        return new Report(all);
    }

    /// Whether no check failed; warnings do not matter.
    public boolean passed() {
        return count(Result.FAIL) == 0;
    }

    /// The table: one line per finding, with the remedy below it, and a summary at the end.
    public String table(Duration took) {
        var text = new StringBuilder();
        row(text, "CHECK", "RESULT", "CODE", "FINDING");
        for (CheckFinding one : findings) {
            row(
                    text,
                    one.check(),
                    one.result().word(),
                    one.code().isPresent() ? Integer.toString(one.code().getAsInt()) : "",
                    one.text());
            if (!one.remedy().isEmpty()) {
                text.append(REMEDY_INDENT).append("-> ").append(one.remedy()).append('\n');
            }
        }
        text.append('\n')
                .append(count(Result.OK))
                .append(" ok, ")
                .append(count(Result.WARN))
                .append(" warn, ")
                .append(count(Result.FAIL))
                .append(" FAIL, ")
                .append(count(Result.SKIPPED))
                .append(" skipped in ")
                .append(String.format(Locale.ROOT, "%.1f s", took.toMillis() / 1e3));
        return text.toString();
    }

    /// A JSON array of objects with `id`, `result`, `code`, `finding`, `remedy` and `ms`.
    public String json() {
        var array = new JsonArray();
        for (CheckFinding one : findings) {
            var object = new JsonObject();
            object.addProperty("id", one.check());
            object.addProperty("result", one.result().word());
            if (one.code().isPresent()) {
                object.addProperty("code", one.code().getAsInt());
            } else {
                object.add("code", JsonNull.INSTANCE);
            }
            object.addProperty("finding", one.text());
            object.addProperty("remedy", one.remedy());
            object.addProperty("ms", one.took().toMillis());
            array.add(object);
        }
        return array.toString();
    }

    private long count(Result result) {
        return findings.stream().filter(one -> one.result() == result).count();
    }

    private static void row(
            StringBuilder text, String check, String result, String code, String finding) {
        text.append(
                        String.format(Locale.ROOT, "%-24s%-10s%-6s%s", check, result, code, finding)
                                .stripTrailing())
                .append('\n');
    }
}
