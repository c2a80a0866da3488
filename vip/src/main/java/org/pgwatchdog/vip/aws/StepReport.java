package org.pgwatchdog.vip.aws;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.pgwatchdog.vip.aws.api.ApiResult;

/// The result of one step of [AwsSteps].
///
/// @param entries what was done or seen, one for each item
/// @param problems what is wrong, in the order of the items; empty if everything succeeded
/// @param warning whether the problems are only warnings
public record StepReport(List<Entry> entries, List<AwsProblem> problems, boolean warning) {
    /// One item that was changed or checked.
    ///
    /// @param text one line for operators
    /// @param facts the same for programs, in a fixed order; ids and addresses as AWS writes them
    public record Entry(String text, Map<String, String> facts) {
        public Entry {
            facts = Collections.unmodifiableMap(new LinkedHashMap<>(facts));
        }
    }

    public StepReport {
        entries = List.copyOf(entries);
        problems = List.copyOf(problems);
    }

    StepReport(List<Entry> entries, List<AwsProblem> problems) {
        this(entries, problems, false);
    }

    static StepReport done(Entry entry) {
        return new StepReport(List.of(entry), List.of());
    }

    static StepReport failed(AwsProblem problem) {
        return new StepReport(List.of(), List.of(problem));
    }

    /// What follows from an answer; a failure if the call failed.
    static <T> StepReport after(ApiResult<T> result, Function<T, StepReport> next) {
        return result.fold(next, fault -> failed(AwsProblem.of(fault)));
    }

    /// The report of a change, with the facts of its one item.
    static StepReport of(PartOutcome outcome, Map<String, String> facts) {
        return new StepReport(
                outcome.evidence().isEmpty()
                        ? List.of()
                        : List.of(new Entry(outcome.evidence(), facts)),
                outcome.problems());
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
