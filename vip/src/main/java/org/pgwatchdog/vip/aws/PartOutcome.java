package org.pgwatchdog.vip.aws;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.pgwatchdog.vip.aws.api.ApiResult;

/// The result of one change at AWS.
///
/// @param reached whether the virtual IP leads here by it, at least in part
/// @param evidence what was achieved, for the log; may be empty
/// @param problems what is wrong
record PartOutcome(boolean reached, String evidence, List<AwsProblem> problems) {
    private static final String OVERTURNED =
            "AWS accepted the change, but another client has overwritten it since";

    PartOutcome {
        problems = List.copyOf(problems);
    }

    static PartOutcome done(String evidence) {
        return new PartOutcome(true, evidence, List.of());
    }

    /// AWS accepted the change, and somebody else has changed it since.
    static PartOutcome overturned(List<AwsProblem> problems) {
        return new PartOutcome(true, OVERTURNED, problems);
    }

    static PartOutcome failed(AwsProblem problem) {
        return new PartOutcome(false, "", List.of(problem));
    }

    /// What follows from an answer; a failure if the call failed.
    static <T> PartOutcome after(ApiResult<T> result, Function<T, PartOutcome> next) {
        return result.fold(next, fault -> failed(AwsProblem.of(fault)));
    }

    /// The result as one line.
    String text() {
        String faults = problems.stream().map(AwsProblem::text).collect(Collectors.joining("; "));
        return evidence + (evidence.isEmpty() || faults.isEmpty() ? "" : ", but ") + faults;
    }
}
