package org.pgwatchdog.vip.aws.api;

import java.util.List;

/// Why a call failed.
///
/// @param kind what can be done about it
/// @param call the action as AWS names it, such as `ReplaceRoute`; its permission has the prefix `ec2:`
/// @param target what the call should change or read, such as `rtb-…`
/// @param code the service's code, or the exception's name if there was no answer
/// @param message the service's text
/// @param requestId identifies the request for AWS support; empty if there was no answer
public record ApiFault(
        FaultKind kind, String call, String target, String code, String message, String requestId) {
    /// An error that was found on this side, without an answer from AWS.
    public static ApiFault local(FaultKind kind, String call, String target, String message) {
        return new ApiFault(kind, call, target, kind.name(), message, "");
    }

    /// The error of a change that was not sent, because its permit had ended.
    public static ApiFault withheld(String call, String target) {
        return local(
                FaultKind.WITHHELD,
                call,
                target,
                "not sent: this node's lease or leadership has ended");
    }

    /// The error of a call that was not made, because those before it have taken all the time.
    public static ApiFault noTimeLeft() {
        return local(
                FaultKind.TIMED_OUT,
                "all calls",
                "together",
                "AWS answers, but too slowly: no time is left for the next call");
    }

    /// Whether it is of one of these kinds.
    public boolean is(FaultKind... kinds) {
        return List.of(kinds).contains(kind);
    }

    /// Whether the call may have been sent and its effect is unknown.
    public boolean outcomeUnknown() {
        return kind == FaultKind.TIMED_OUT || kind == FaultKind.UNREACHABLE;
    }

    /// One line for the log: call, target, code, text.
    public String text() {
        return call
                + " "
                + target
                + ": "
                + code
                + (message.isEmpty() ? "" : " (" + message + ")")
                + (requestId.isEmpty() ? "" : " request=" + requestId);
    }
}
