package org.pgwatchdog.tools.cli;

import java.util.List;
import java.util.Optional;
import org.pgwatchdog.daemon.json.JsonOut;
import org.pgwatchdog.vip.aws.AwsProblem;
import org.pgwatchdog.vip.aws.StepReport;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/// Converts the report of a step to output and exit code. Results go to standard output, problems with cause and remedy
/// to standard error, one line each.
///
/// @param json whether to print everything as one line of JSON on standard output instead
/// @param severity which problems count as warnings
record StepOutput(CommandSpec spec, boolean json, Severity severity) {
    /// Which problems count as warnings; the code of a warning is higher by 100.
    enum Severity {
        /// None, except those that the step itself reports as warnings.
        ERROR,
        /// Failed calls of AWS (105, 106).
        API_WARNING,
        /// All problems.
        WARNING
    }

    /// Prints the report. Returns the code of the first error, or else of the first warning.
    int print(StepReport report) {
        CommandLine line = spec.commandLine();
        if (json) {
            line.getOut().println(document(report));
        } else {
            report.entries().forEach(entry -> line.getOut().println(entry.text()));
            report.problems()
                    .forEach(problem ->
                            line.getErr()
                                    .println(
                                            spec.qualifiedName(" ")
                                                    + ": "
                                                    + (isWarning(problem, report)
                                                            ? problem.warning()
                                                            : problem.text())));
        }
        line.getOut().flush();
        line.getErr().flush();
        return code(report);
    }

    private int code(StepReport report) {
        List<AwsProblem> problems = report.problems();
        Optional<AwsProblem> error =
                problems.stream().filter(problem -> !isWarning(problem, report)).findFirst();
        return error.map(problem -> problem.code().number())
                .orElseGet(() -> problems.isEmpty() ? 0 : problems.getFirst().code().warning());
    }

    private boolean isWarning(AwsProblem problem, StepReport report) {
        return switch (severity) {
            case WARNING -> problem.code() != AwsProblem.Code.INTERNAL;
            case API_WARNING -> report.warning() || isOfApi(problem);
            case ERROR -> report.warning();
        };
    }

    private static boolean isOfApi(AwsProblem problem) {
        return switch (problem.code()) {
            case CALL_FAILED, TIMEOUT -> true;
            case MISPLACED, CHANGED, UNRESOLVED, RESOLVED_OTHERWISE, SOURCE_DEST_CHECK, INTERNAL ->
                    false;
        };
    }

    private JsonOut document(StepReport report) {
        return new JsonOut()
                .put("code", code(report))
                .put("results", report.entries().stream().map(StepOutput::result).toList())
                .put(
                        "problems",
                        report.problems().stream().map(one -> problem(one, report)).toList());
    }

    private static JsonOut result(StepReport.Entry entry) {
        var facts = new JsonOut();
        entry.facts().forEach(facts::put);
        return facts;
    }

    private JsonOut problem(AwsProblem problem, StepReport report) {
        AwsProblem.Code code = problem.code();
        return new JsonOut()
                .put("code", isWarning(problem, report) ? code.warning() : code.number())
                .put("kind", problem.kind().map(Enum::name).orElse(code.name()))
                .put("cause", problem.cause())
                .put("remedy", problem.remedy());
    }
}
