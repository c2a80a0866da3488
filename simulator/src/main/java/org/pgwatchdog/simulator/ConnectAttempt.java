package org.pgwatchdog.simulator;

/// A connection that is being opened.
final class ConnectAttempt {
    /// Receives the outcome.
    interface Caller {
        void opened(SimEndpoint endpoint);

        void failed(boolean refused, String reason);
    }

    final SimHost from;

    private final Caller caller;
    private boolean over;

    ConnectAttempt(SimHost from, Caller caller) {
        this.from = from;

        this.caller = caller;
    }

    boolean over() {
        return over;
    }

    /// Cancels the attempt because the caller no longer needs it or has died. The caller gets no outcome.
    void abandon() {
        over = true;
    }

    void open(SimEndpoint endpoint) {
        if (over) {
            endpoint.kill(Segment.Kind.RESET);
            return;
        }
        from.receive(() -> {
            if (over) {
                endpoint.kill(Segment.Kind.RESET);
                return;
            }
            over = true;
            caller.opened(endpoint);
        });
    }

    void fail(boolean refused, String reason) {
        from.receive(() -> {
            if (!over) {
                over = true;
                caller.failed(refused, reason);
            }
        });
    }
}
