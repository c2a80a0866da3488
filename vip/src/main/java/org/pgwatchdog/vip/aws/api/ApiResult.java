package org.pgwatchdog.vip.aws.api;

import java.util.Optional;
import java.util.function.Function;

/// The result of one call.
///
/// @param <T> the service's answer to a successful call
public sealed interface ApiResult<T> {
    /// The call succeeded.
    record Done<T>(T value) implements ApiResult<T> {}

    /// The call failed, or its effect is unknown.
    record Failed<T>(ApiFault fault) implements ApiResult<T> {}

    static <T> ApiResult<T> done(T value) {
        return new Done<>(value);
    }

    static <T> ApiResult<T> failed(ApiFault fault) {
        return new Failed<>(fault);
    }

    /// Continues with the answer; an error stays as it is.
    default <R> ApiResult<R> then(Function<T, ApiResult<R>> next) {
        return switch (this) {
            case Done<T>(var value) -> next.apply(value);
            case Failed<T>(var fault) -> new Failed<>(fault);
        };
    }

    /// Converts the answer; an error stays as it is.
    default <R> ApiResult<R> map(Function<T, R> form) {
        return then(value -> new Done<>(form.apply(value)));
    }

    /// Makes one value of the answer or of the error.
    default <R> R fold(Function<T, R> done, Function<ApiFault, R> failed) {
        return switch (this) {
            case Done<T>(var value) -> done.apply(value);
            case Failed<T>(var fault) -> failed.apply(fault);
        };
    }

    /// The answer; empty if the call failed.
    default Optional<T> answer() {
        return this instanceof Done<T>(var value) ? Optional.of(value) : Optional.empty();
    }

    /// The error; empty if the call succeeded.
    default Optional<ApiFault> failure() {
        return this instanceof Failed<T>(var fault) ? Optional.of(fault) : Optional.empty();
    }

    /// Whether the call failed with an error of one of these kinds.
    default boolean failedWith(FaultKind... kinds) {
        return this instanceof Failed<T>(var fault) && fault.is(kinds);
    }
}
