package org.pgwatchdog.simulator;

import java.util.Arrays;
import java.util.stream.Collectors;

/// The violation of a rule by the code under test. It ends the run.
final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final int FRAMES_MAX = 8;

    private final SimulationResult.Kind kind;

    Violation(SimulationResult.Kind kind, String text) {
        super(text);
        this.kind = kind;
    }

    static Violation safety(String text) {
        return new Violation(SimulationResult.Kind.SAFETY, text);
    }

    static Violation liveness(String text) {
        return new Violation(SimulationResult.Kind.LIVENESS, text);
    }

    /// Turns an exception of the code under test into a violation with the top of its stack trace.
    static Violation crash(String where, Throwable fault) {
        if (fault instanceof Violation violation) {
            return violation;
        }
        String frames =
                Arrays.stream(fault.getStackTrace())
                        .limit(FRAMES_MAX)
                        .map(frame -> "\n    at " + frame)
                        .collect(Collectors.joining());
        Violation violation =
                new Violation(SimulationResult.Kind.CRASH, where + ": " + fault + frames);
        violation.initCause(fault);
        return violation;
    }

    SimulationResult.Kind kind() {
        return kind;
    }
}
