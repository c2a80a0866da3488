package org.pgwatchdog.awsstandin.api;

import java.time.Instant;
import org.pgwatchdog.awsstandin.http.ApiRequest;
import org.pgwatchdog.awsstandin.sign.AccessKey;

/// A call whose signature is valid.
///
/// @param action for example `ReplaceRoute`
/// @param now the stand-in's time at which it takes effect
public record Call(
        String service,
        String action,
        Params params,
        ApiRequest request,
        AccessKey caller,
        Instant now,
        String requestId) {
    /// `service:Action`, as IAM policies write it.
    public String fullAction() {
        return service + ":" + action;
    }

    /// Whether the action is meant to change something.
    public boolean isWrite() {
        return isWrite(action);
    }

    static boolean isWrite(String action) {
        return !action.matches("(Describe|Get|List|Assume|Decode|Simulate).*");
    }
}
