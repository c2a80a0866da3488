package org.pgwatchdog.tools.doctor.aws;

import java.util.List;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.vip.aws.AwsProblem;
import org.pgwatchdog.vip.aws.AwsProblem.Code;

/// Writes the findings of the AWS checks, which have a code. Pure.
final class Findings {
    /// Maximum number of ids in one line; the others are only counted.
    private static final int NAMED_MAX = 5;

    private Findings() {}

    static CheckFinding failure(Code code, String cause, String remedy) {
        return CheckFinding.fail(new AwsProblem(code, cause, remedy));
    }

    static CheckFinding warning(Code code, String cause, String remedy) {
        return CheckFinding.warn(new AwsProblem(code, cause, remedy));
    }

    /// Ids in one line, such as `a, b, c and 4 more`.
    static String some(List<String> ids) {
        String first = String.join(", ", ids.stream().limit(NAMED_MAX).toList());
        int more = ids.size() - NAMED_MAX;
        return more > 0 ? first + " and " + more + " more" : first;
    }
}
