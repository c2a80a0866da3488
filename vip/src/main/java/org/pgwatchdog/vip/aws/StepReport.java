package org.pgwatchdog.vip.aws;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.vip.aws.api.ApiResult;

/// The result of one step of [AwsSteps].
///
/// @param entries what was done or seen, one for each item
/// @param problems what is wrong, in the order of the items; empty if everything succeeded
/// @param warning whether the problems are only warnings
public record StepReport(List<Entry> entries, List<AwsProblem> problems, boolean warning) {
    /// The report of nothing.
    public static final StepReport EMPTY = new StepReport(List.of(), List.of());

    /// One item that was changed or checked.
    ///
    /// @param text one line for operators
    /// @param facts the same for programs, in a fixed order; ids and addresses as AWS writes them
    public record Entry(String text, Map<String, String> facts) {
        public Entry {
            facts = Collections.unmodifiableMap(new LinkedHashMap<>(facts));
        }

        /// An entry without facts.
        public static Entry of(String text) {
            return new Entry(text, Map.of());
        }

        /// The same entry with one more fact at the end.
        public Entry with(String name, Object value) {
            var more = new LinkedHashMap<>(facts);
            more.put(name, value.toString());
            return new Entry(text, more);
        }
    }

    public StepReport {
        entries = List.copyOf(entries);
        problems = List.copyOf(problems);
    }

    StepReport(List<Entry> entries, List<AwsProblem> problems) {
        this(entries, problems, false);
    }

    public static StepReport done(Entry entry) {
        return new StepReport(List.of(entry), List.of());
    }

    public static StepReport failed(AwsProblem problem) {
        return new StepReport(List.of(), List.of(problem));
    }

    /// What follows from an answer; a failure if the call failed.
    static <T> StepReport after(ApiResult<T> result, Function<T, StepReport> next) {
        return result.fold(next, fault -> failed(AwsProblem.of(fault)));
    }

    /// The report of a change.
    ///
    /// @param entry makes the entry of its one item from a text
    static StepReport of(PartOutcome outcome, Function<String, Entry> entry) {
        return new StepReport(
                outcome.evidence().isEmpty() ? List.of() : List.of(entry.apply(outcome.evidence())),
                outcome.problems());
    }

    /// Makes several reports at the same time, and joins them in the order of the items.
    static <T> StepReport each(List<T> items, Function<T, StepReport> step) {
        return Task.each("aws-part", items, AwsLimits.PARALLEL_TABLES_MAX, step).stream()
                .reduce(EMPTY, StepReport::and);
    }

    /// Both reports in one, this one first.
    public StepReport and(StepReport other) {
        var allEntries = new ArrayList<>(entries);
        allEntries.addAll(other.entries);
        var allProblems = new ArrayList<>(problems);
        allProblems.addAll(other.problems);
        return new StepReport(allEntries, allProblems, warning && other.warning);
    }
}
