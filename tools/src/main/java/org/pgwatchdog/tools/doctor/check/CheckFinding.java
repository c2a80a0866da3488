package org.pgwatchdog.tools.doctor.check;

import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import org.pgwatchdog.replication.fitness.FindingKind;
import org.pgwatchdog.replication.rules.HostFinding;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.vip.aws.AwsProblem;

/// One line of the report.
///
/// @param check the id of the check
/// @param result the result
/// @param code the documented code of AWS steps, plus 100 for a warning; empty if there is none
/// @param text what was found, and where
/// @param remedy what to do; empty if nothing must be done
/// @param took the duration of the check
public record CheckFinding(
        String check, Result result, OptionalInt code, String text, String remedy, Duration took) {

    public static CheckFinding ok(String text) {
        return of(Result.OK, OptionalInt.empty(), text, "");
    }

    public static CheckFinding warn(String text, String remedy) {
        return of(Result.WARN, OptionalInt.empty(), text, remedy);
    }

    public static CheckFinding fail(String text, String remedy) {
        return of(Result.FAIL, OptionalInt.empty(), text, remedy);
    }

    /// The finding of a skipped check.
    public static CheckFinding skipped(String reason) {
        return of(Result.SKIPPED, OptionalInt.empty(), reason, "");
    }

    /// The finding of a check that has no result.
    ///
    /// @param remedy what to do if further runs have no result either
    public static CheckFinding undecided(String text, String remedy) {
        return of(
                Result.UNDECIDED,
                OptionalInt.empty(),
                text,
                "run doctor again; if the check remains undecided: " + remedy);
    }

    /// The line for a finding about the fitness of a host, whose kind determines the result.
    public static CheckFinding from(HostFinding finding) {
        Trouble trouble = finding.trouble();
        return switch (finding.result()) {
            case FAILS -> fail(trouble.cause(), trouble.remedy());
            case WARNS -> warn(trouble.cause(), trouble.remedy());
            case UNCHECKED ->
                    finding.kind() != FindingKind.INCONCLUSIVE
                            ? warn(trouble.cause(), trouble.remedy()).asTimeout()
                            : skipped(trouble.toString());
        };
    }

    /// A failure with a code.
    public static CheckFinding fail(AwsProblem problem) {
        return of(
                Result.FAIL,
                OptionalInt.of(problem.code().number()),
                problem.cause(),
                problem.remedy());
    }

    /// A problem with a code that does not prevent a failover.
    public static CheckFinding warn(AwsProblem problem) {
        return of(
                Result.WARN,
                OptionalInt.of(problem.code().warning()),
                problem.cause(),
                problem.remedy());
    }

    /// The findings; if there are none, one that says that all is well.
    public static List<CheckFinding> okIfNone(List<CheckFinding> findings, String text) {
        return findings.isEmpty() ? ok(text).alone() : findings;
    }

    public List<CheckFinding> alone() {
        return List.of(this);
    }

    /// This problem as an undecided finding, because only a timeout indicates it. Its code becomes that of a warning.
    public CheckFinding asTimeout() {
        CheckFinding plain = undecided("the check ran out of time: " + text, remedy);
        OptionalInt warning =
                code.isPresent() ? OptionalInt.of(AwsProblem.Code.TIMEOUT.warning()) : code;
        return of(plain.result(), warning, plain.text(), plain.remedy());
    }

    /// This problem, or [#asTimeout] if a timeout has caused it.
    public CheckFinding undecidedIf(boolean timedOut) {
        return timedOut ? asTimeout() : this;
    }

    /// Whether an operator must act.
    public boolean isBad() {
        return result != Result.OK && result != Result.SKIPPED;
    }

    /// This finding as a result of the check `id`.
    public CheckFinding of(String id) {
        return by(id, Duration.ZERO);
    }

    CheckFinding by(String id, Duration time) {
        return new CheckFinding(id, result, code, text, remedy, time);
    }

    private static CheckFinding of(Result result, OptionalInt code, String text, String remedy) {
        return new CheckFinding("", result, code, text.replace('\n', ' '), remedy, Duration.ZERO);
    }
}
