package org.pgwatchdog.core.common;

import java.util.Optional;
import org.pgwatchdog.core.message.RecoveryLimits;

/// What an operator is answered who begins or ends the second stage of an online recovery.
public final class RecoveryTexts {
    private RecoveryTexts() {}

    /// Why none may begin because of an earlier one; empty if there is none in the way.
    ///
    /// @param initiator who began the one in progress; empty if there is none
    /// @param asking whether the answers to an operator's earlier order are outstanding
    public static Optional<String> whyNotBegin(Optional<String> initiator, boolean asking) {
        if (initiator.isPresent()) {
            return Optional.of(
                    "online recovery is already in progress, started by "
                            + initiator.get()
                            + "; it ends when that node ends it, or "
                            + RecoveryLimits.LENGTH_MAX.toMinutes()
                            + " min after its start");
        }
        if (asking) {
            return Optional.of(
                    "the other nodes are being told that online recovery has ended; try again in a few"
                            + " seconds");
        }
        return Optional.empty();
    }

    /// Why it may not be ended here; empty if it may. The first two arguments are those of [#whyNotBegin].
    ///
    /// @param entitled whether it began here, or the operator forces the end
    public static Optional<String> whyNotEnd(
            Optional<String> initiator, boolean asking, boolean entitled) {
        if (asking) {
            return Optional.of(
                    "the other nodes have not all answered yet; try again in a few seconds");
        }
        if (entitled) {
            return Optional.empty();
        }
        String reason =
                initiator
                        .map(name -> "online recovery was started by " + name + ": end it there")
                        .orElse("no online recovery was started here");
        return Optional.of(reason + "; --force tells all nodes anyway that it has ended");
    }

    /// The answer if all other nodes agree.
    ///
    /// @param agreed their names; empty if there are none
    public static String agreement(boolean begins, String agreed) {
        return (begins ? "online recovery begins" : "online recovery has ended")
                + (agreed.isEmpty() ? "; no other node is there" : "; agreed: " + agreed);
    }

    /// Why a node has refused the beginning, judged by how soon it did ([RecoveryLimits#isAtOnce]).
    public static String causeOfRefusal(boolean atOnce) {
        return atOnce
                ? "it is in another online recovery, or a pgwatchdog without"
                        + " bridge_recovery_begin_command; see its log"
                : "its clients did not leave within its recovery_timeout; see"
                        + " client_idle_limit_in_recovery";
    }
}
