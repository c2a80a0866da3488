package org.pgwatchdog.testrunner;

import java.util.List;

/// What has happened to one test.
///
/// @param messages the reason for a skip, or the message of each failed attempt
record TestResult(String name, Outcome outcome, List<String> messages) {
    /// Assertions on lost rows, on two primaries and on two holders of the virtual IP have this word in their messages.
    private static final String SAFETY = "SAFETY";

    enum Outcome {
        PASSED,
        SKIPPED,
        /// The test has failed, and passed when it was repeated.
        REPEATED,
        FAILED
    }

    /// A repetition does not excuse the violation of a safety rule.
    TestResult {
        if (outcome == Outcome.REPEATED
                && messages.stream().anyMatch(message -> message.contains(SAFETY))) {
            outcome = Outcome.FAILED;
        }
    }
}
