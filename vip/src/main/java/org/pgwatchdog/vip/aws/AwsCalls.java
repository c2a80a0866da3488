package org.pgwatchdog.vip.aws;

import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.api.CallTerms;
import org.pgwatchdog.vip.aws.api.Ec2Calls;
import org.pgwatchdog.vip.aws.api.Route53Calls;

/// One way to make calls to AWS: with which clients, how long and how often each is tried, and whether it is a dry run.
///
/// The class of each resource, such as [RouteTables], says which calls there are and what their answers mean. A takeover, a
/// monitor, a single step and `doctor` differ in the way that they pass to it.
public interface AwsCalls {
    AwsClients clients();

    /// Makes the call. Blocks.
    <T> ApiResult<T> ask(Function<CallTerms, ApiResult<T>> call);

    /// Makes one attempt of a call. The daemon counts it for its metrics.
    ///
    /// @param action as AWS names it, such as `ReplaceRoute`
    default <T> ApiResult<T> counted(String action, Supplier<ApiResult<T>> attempt) {
        return attempt.get();
    }

    /// Makes a call with [AwsClients#ec2].
    default <T> ApiResult<T> ec2(
            String action, BiFunction<Ec2Calls, CallTerms, ApiResult<T>> call) {
        return ask(AwsClients::ec2, action, call);
    }

    /// Makes a call with [AwsClients#routes].
    default <T> ApiResult<T> routes(
            String action, BiFunction<Ec2Calls, CallTerms, ApiResult<T>> call) {
        return ask(AwsClients::routes, action, call);
    }

    /// Makes a call with [AwsClients#route53].
    default <T> ApiResult<T> route53(
            String action, BiFunction<Route53Calls, CallTerms, ApiResult<T>> call) {
        return ask(AwsClients::route53, action, call);
    }

    private <S, T> ApiResult<T> ask(
            Function<AwsClients, S> service,
            String action,
            BiFunction<S, CallTerms, ApiResult<T>> call) {
        return ask(terms -> {
            // Before the time is taken, because the first use creates the client.
            S client = service.apply(clients());
            return counted(action, () -> call.apply(client, terms));
        });
    }
}
