package org.pgwatchdog.tools.doctor;

import com.google.gson.JsonArray;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import org.pgwatchdog.daemon.json.JsonIn;
import org.pgwatchdog.daemon.json.JsonOut;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.tools.doctor.check.Result;

/// The findings as a table for people and as JSON for programs. Pure.
///
/// @param findings in the order of the report
public record DoctorReport(List<CheckFinding> findings) {
    private static final int CHECK_WIDTH_MIN = 24;

    public DoctorReport {
        findings = List.copyOf(findings);
    }

    /// Reads the result of [#json].
    public static DoctorReport parse(JsonArray array) {
        return new DoctorReport(
                array.asList().stream().map(JsonIn::of).map(DoctorReport::finding).toList());
    }

    private static CheckFinding finding(JsonIn json) {
        return new CheckFinding(
                json.text("id"),
                json.flag("undecided") ? Result.UNDECIDED : Result.of(json.text("result")),
                json.optional("code", json::whole).map(OptionalInt::of).orElse(OptionalInt.empty()),
                json.text("finding"),
                json.text("remedy"),
                Duration.ofMillis(json.wholeLong("ms")));
    }

    /// This report with an additional finding at the beginning.
    public DoctorReport after(CheckFinding first) {
        var all = new ArrayList<CheckFinding>(List.of(first));
        all.addAll(findings);
        return new DoctorReport(all);
    }

    /// This report with an additional finding at the end.
    public DoctorReport before(CheckFinding last) {
        var all = new ArrayList<>(findings);
        all.add(last);
        return new DoctorReport(all);
    }

    /// Whether no check failed; warnings and undecided checks do not matter.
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
                row(text, "", "", "", "-> " + one.remedy());
            }
        }
        long undecided = count(Result.UNDECIDED);
        text.append('\n')
                .append(count(Result.OK))
                .append(" ok, ")
                .append(count(Result.WARN))
                .append(" warn, ")
                .append(count(Result.FAIL))
                .append(" FAIL, ")
                .append(count(Result.SKIPPED))
                .append(undecided == 0 ? " skipped" : " skipped, " + undecided + " undecided")
                .append(String.format(Locale.ROOT, " in %.1f s", took.toMillis() / 1e3))
                .append(undecided == 0 ? "" : ". The result is incomplete; run doctor again.");
        return text.toString();
    }

    /// A JSON array of objects with `id`, `result`, `code`, `finding`, `remedy`, `ms` and `undecided`. The `result` of an
    /// undecided check is `warn`, because scripts and earlier releases know only four values.
    public String json() {
        return JsonOut.element(findings.stream().map(DoctorReport::json).toList()).toString();
    }

    private static JsonOut json(CheckFinding one) {
        boolean isUndecided = one.result() == Result.UNDECIDED;
        return new JsonOut()
                .put("id", one.check())
                .put("result", (isUndecided ? Result.WARN : one.result()).word())
                .put("code", one.code())
                .put("finding", one.text())
                .put("remedy", one.remedy())
                .put("ms", one.took().toMillis())
                .put("undecided", isUndecided);
    }

    private long count(Result result) {
        return findings.stream().filter(one -> one.result() == result).count();
    }

    private void row(StringBuilder text, String check, String result, String code, String finding) {
        int width =
                findings.stream()
                        .mapToInt(one -> one.check().length() + 1)
                        .reduce(CHECK_WIDTH_MIN, Math::max);
        text.append(check).repeat(' ', width - check.length());
        text.append(
                        String.format(Locale.ROOT, "%-10s%-6s%s", result, code, finding)
                                .stripTrailing())
                .append('\n');
    }
}
