package org.pgwatchdog.itest;

import java.util.List;

/// The member `failover` of a node's status document.
record Prediction(
        String verdict,
        boolean ready,
        boolean synchronous,
        Integer successor,
        String obstacle,
        List<Warning> warnings) {
    static final String READY = "ready";

    static final String NOT_POSSIBLE = "not-possible";

    record Warning(int backend, String code, String cause) {}

    boolean is(String expected) {
        return expected.equals(verdict) && ready == expected.equals(READY);
    }

    /// The obstacle, or the warnings if there is none.
    String reason() {
        return obstacle == null ? warnings.toString() : obstacle;
    }
}
