package org.pgwatchdog.tools.doctor.check;

/// The result of a check.
public enum Result {
    /// No problem.
    OK("ok"),
    /// A failover will work, but an operator should look at the problem.
    WARN("warn"),
    /// A failover will fail, at least for some clients.
    FAIL("FAIL"),
    /// The check was not run; the finding tells why.
    SKIPPED("skipped"),
    /// The check has no result, usually because it ran out of time. A failover may or may not work.
    UNDECIDED("undecided");

    private final String word;

    Result(String word) {
        this.word = word;
    }

    /// The result with this text form.
    ///
    /// @throws IllegalArgumentException if there is none
    public static Result of(String word) {
        for (Result one : values()) {
            if (one.word.equals(word)) {
                return one;
            }
        }
        throw new IllegalArgumentException("no result is called '" + word + "'");
    }

    /// The text form in tables.
    public String word() {
        return word;
    }
}
