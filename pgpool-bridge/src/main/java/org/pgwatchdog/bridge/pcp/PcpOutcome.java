package org.pgwatchdog.bridge.pcp;

import java.time.Duration;
import java.util.function.Function;

/// The result of a call to pgpool. Reasons are one line for an operator and name host and port.
public sealed interface PcpOutcome<T> {
    /// pgpool answered. For commands see [PcpAccepted].
    record Done<T>(T value) implements PcpOutcome<T> {}

    /// pgpool refused the request; repeating it unchanged makes no difference.
    ///
    /// @param message what failed, in pgpool's words
    /// @param detail why, empty if it did not tell
    record Refused<T>(String message, String detail) implements PcpOutcome<T> {}

    /// The login failed: there is no usable password here, or pgpool did not accept it.
    record Denied<T>(String reason) implements PcpOutcome<T> {}

    /// There was no connection, or it was lost before the answer: whether a command took effect is unknown.
    record Unreachable<T>(String reason) implements PcpOutcome<T> {}

    /// There was no answer in time: whether a command took effect is unknown.
    ///
    /// @param what what the call was waiting for
    record TimedOut<T>(String what, Duration limit) implements PcpOutcome<T> {}

    /// The received data is not PCP.
    record Broken<T>(String reason) implements PcpOutcome<T> {}

    /// The same result with a converted value.
    default <R> PcpOutcome<R> map(Function<? super T, ? extends R> change) {
        return switch (this) {
            case Done<T>(T value) -> new Done<>(change.apply(value));
            case Refused<T>(String message, String detail) -> new Refused<>(message, detail);
            case Denied<T>(String reason) -> new Denied<>(reason);
            case Unreachable<T>(String reason) -> new Unreachable<>(reason);
            case TimedOut<T>(String what, Duration limit) -> new TimedOut<>(what, limit);
            case Broken<T>(String reason) -> new Broken<>(reason);
        };
    }

    /// One line for logs: `done`, or what went wrong.
    default String line() {
        return switch (this) {
            case Done<T> _ -> "done";
            case Refused<T>(String message, String detail) ->
                    detail.isEmpty() ? message : message + ": " + detail;
            case Denied<T>(String reason) -> reason;
            case Unreachable<T>(String reason) -> reason;
            case TimedOut<T>(String what, Duration limit) ->
                    "timed out after " + limit.toMillis() + " ms: " + what;
            case Broken<T>(String reason) -> reason;
        };
    }
}
