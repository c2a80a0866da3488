package org.pgwatchdog.vip.aws;

import java.util.function.Function;
import java.util.function.Supplier;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.api.CallTerms;
import org.pgwatchdog.vip.drift.MonitorId;

/// Makes the calls of the daemon and of single steps, each with the attempts of [CallTries].
///
/// @param meter counts each attempt
record Caller(AwsClients clients, CallTries tries, CallMeter meter) {
    /// A caller whose counts nobody reads.
    Caller(AwsClients clients, CallTries tries) {
        this(clients, tries, new CallMeter(tries.pace()));
    }

    /// For reads, and for changes that need no lease because they only withdraw what is this node's.
    AwsCalls until(Deadline deadline) {
        return new Counted() {

            @Override
            public <T> ApiResult<T> ask(Function<CallTerms, ApiResult<T>> call) {
                return tries.read(deadline, call);
            }
        };
    }

    /// For changes that lead the virtual IP here: only as long as the permit lasts.
    ///
    /// @param made counts each attempt as a change of `what`
    AwsCalls changing(MonitorId what, Changes made, Deadline deadline, WritePermit permit) {
        return new Counted() {

            @Override
            public <T> ApiResult<T> ask(Function<CallTerms, ApiResult<T>> call) {
                return tries.write(deadline, permit, terms -> made.note(what, call.apply(terms)));
            }
        };
    }

    /// For a single attempt.
    AwsCalls once(CallTerms terms) {
        return new Counted() {
            @Override
            public <T> ApiResult<T> ask(Function<CallTerms, ApiResult<T>> call) {
                return call.apply(terms);
            }
        };
    }

    private abstract class Counted implements AwsCalls {
        @Override
        public AwsClients clients() {
            return clients;
        }

        @Override
        public <T> ApiResult<T> counted(String action, Supplier<ApiResult<T>> attempt) {
            return meter.measure(action, attempt);
        }
    }
}
