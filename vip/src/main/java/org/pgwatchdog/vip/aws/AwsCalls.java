package org.pgwatchdog.vip.aws;

import java.util.function.Function;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.api.CallTerms;

/// One way to make calls to AWS: with which clients, how long and how often each is tried, and whether it is a dry run.
///
/// The class of each resource, such as [RouteTables], says which calls there are and what their answers mean. A takeover, a
/// monitor, a single step and `doctor` differ in the way that they pass to it.
public interface AwsCalls {
    AwsClients clients();

    /// Makes the call. Blocks.
    <T> ApiResult<T> ask(Function<CallTerms, ApiResult<T>> call);
}
