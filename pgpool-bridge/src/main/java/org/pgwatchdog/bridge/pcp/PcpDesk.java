package org.pgwatchdog.bridge.pcp;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.pgwatchdog.core.message.ClusterCommand;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.wire.pcp.PcpNode;

/// The PCP request handler, which answers the requests that [PcpServer] receives. Its methods are called on the
/// server's event loop and must not block. The returned stages may be completed on any thread, within
/// [PcpLimits#DESK_TIME_MAX]. If a stage fails or a method throws an exception, the client receives an error.
public interface PcpDesk {
    /// The number of configured backends.
    CompletionStage<Reply<Integer>> nodeCount();

    /// All backends in the order of their ids; the server selects the requested one.
    CompletionStage<Reply<List<PcpNode>>> nodes();

    /// The watchdog cluster; the server selects the requested node.
    CompletionStage<Reply<ClusterSnapshot>> cluster();

    /// Detaches a backend; the id has not been checked.
    CompletionStage<Reply<PcpAccepted>> detach(int id, boolean gracefully);

    /// Attaches a backend; the id has not been checked.
    CompletionStage<Reply<PcpAccepted>> attach(int id);

    /// Promotes a backend; the id has not been checked.
    CompletionStage<Reply<PcpAccepted>> promote(int id, boolean switchover, boolean gracefully);

    /// Carries out a command on all nodes, as `--scope=cluster` requests.
    default CompletionStage<Reply<PcpAccepted>> onAllNodes(ClusterCommand command) {
        return CompletableFuture.completedFuture(
                new Reply.Declined<>(
                        "not supported by pgwatchdog",
                        "run the command on each host, at the PCP port of Pgpool-II"));
    }

    /// The answer to a request.
    sealed interface Reply<T> {
        record Given<T>(T value) implements Reply<T> {}

        /// An error for the client, which may send further requests.
        ///
        /// @param message what failed, beginning with a small letter
        /// @param detail why
        record Declined<T>(String message, String detail) implements Reply<T> {}
    }
}
