package org.pgwatchdog.vip.aws;

import java.time.Duration;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.Waits;

/// Finds out during an acquire whether this host has lost its way to AWS: the changes are late, and not even a
/// connection can be opened. Another node may then do better. Tells that at most once; the acquire goes on. Ends when
/// closed.
final class ApiReachabilityCheck implements AutoCloseable {
    private final Task<?> task;

    /// @param patience how long the acquire may take before that is checked, but for [AwsLimits#CONNECT_MAX] at most: a
    /// long `aws_api_timeout` is for slow answers
    /// @param lost told that the way is lost, on another thread
    ApiReachabilityCheck(AwsClients clients, Duration patience, Runnable lost) {
        Duration first = Deadline.shorter(patience, AwsLimits.CONNECT_MAX);
        this.task =
                Task.run(
                        "aws-way",
                        () -> {
                            if (Waits.sleep(first)
                                    && clients.isOutOfReach(AwsLimits.CONNECT_MAX)
                                    && !Thread.currentThread().isInterrupted()) {
                                lost.run();
                            }
                        });
    }

    @Override
    public void close() {
        task.interrupt();
    }
}
