package org.pgwatchdog.tools.cli;

import java.io.IOException;
import java.util.List;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.daemon.members.MemberReply;
import org.pgwatchdog.daemon.members.MemberRequest;
import org.pgwatchdog.replication.Order;
import org.pgwatchdog.replication.Reply;

/// What the cluster has said about a command before it is carried out.
///
/// @param consequences sentences for the operator
/// @param refusal why the command would be refused; empty if it would not
/// @param unchecked why the cluster could not be asked; empty if it has answered
record Preview(List<String> consequences, String refusal, String unchecked) {
    static final Preview ACCEPTED = new Preview(List.of(), "", "");

    static Preview refused(String reason) {
        return new Preview(List.of(), reason, "");
    }

    /// Sends a request that checks a change of the members. A leader of release 0.3.0 does not understand it.
    static Preview of(DaemonAddress daemon, MemberRequest check) throws BadConfiguration {
        try {
            MemberReply reply = daemon.members(check);
            return new Preview(reply.consequences(), reply.refusal(), "");
        } catch (IOException e) {
            return new Preview(List.of(), "", String.valueOf(e.getMessage()));
        }
    }

    /// Sends an order that checks a switchover.
    static Preview of(DaemonAddress daemon, Order check) throws BadConfiguration {
        try {
            Reply reply = DatabaseStep.replyOf(daemon.ask(new ControlRequest.Database(check)));
            return reply.succeeded() ? ACCEPTED : refused(reply.failure().toString());
        } catch (IOException e) {
            return new Preview(List.of(), "", String.valueOf(e.getMessage()));
        }
    }

    /// The last line of a dry run.
    String verdict() {
        if (!refusal.isEmpty()) {
            return "dry run: nothing was changed, and the command would be refused: " + refusal;
        }
        return "dry run: nothing was changed"
                + (unchecked.isEmpty()
                        ? ""
                        : "; the cluster could not check the command: " + unchecked);
    }

    void printWarnings(DaemonCommand command) {
        consequences.forEach(line -> command.printProgress("warning: " + line));
    }
}
