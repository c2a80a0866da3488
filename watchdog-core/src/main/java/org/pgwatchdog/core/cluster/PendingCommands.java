package org.pgwatchdog.core.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.message.PeerMessageType;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;

/// The cluster commands whose replies the state machine waits for, at most one per type (protocol v4, 6.2 and 6.3).
/// All are dropped when the state changes, so that an old command cannot end a new state.
public final class PendingCommands {
    private final List<Command> pending = new ArrayList<>();

    /// How a command ended.
    public sealed interface Ending {
        /// Every receiver that is not lost agreed, or enough of them did.
        record AllReplied() implements Ending {}

        /// One receiver replied REJECT or ERROR.
        record Rejected(NodeId by, boolean error) implements Ending {}

        /// The time is up. Some states take silence as consent.
        record TimedOut() implements Ending {}
    }

    /// A command with its ending.
    public record Finished(Command command, Ending ending) {}

    /// How many agreements end a command of each type although other nodes are silent.
    public record Quota(int candidacy, int declaration) {
        boolean isReached(Command command) {
            int agreed = command.accepted().size();
            return switch (command.type()) {
                case STAND_FOR_COORDINATOR -> agreed >= candidacy;
                case DECLARE_COORDINATOR -> agreed >= declaration;
                default -> false;
            };
        }
    }

    void add(Command command) {
        pending.removeIf(old -> old.type() == command.type());
        pending.add(command);
    }

    /// The pending command of this type; there is at most one.
    Optional<Command> ofType(PeerMessageType type) {
        return pending.stream().filter(command -> command.type() == type).findFirst();
    }

    public void cancelAll() {
        pending.clear();
    }

    /// Whether the packet is a reply to a pending command. Such a reply must not be treated as a message of its own,
    /// except for NODE INFO.
    public boolean expects(NodeId from, int id, PeerMessage message) {
        return find(from, id, message.type()).isPresent();
    }

    /// Handles a reply.
    ///
    /// @return the command if the reply ended it, perhaps because the quota is reached
    public Optional<Finished> reply(NodeId from, int id, PeerMessage message, Quota quota) {
        Optional<Command> found = find(from, id, message.type());
        if (found.isEmpty()) {
            return Optional.empty();
        }
        Command command = found.get();
        PeerMessageType type = message.type();
        if (type == PeerMessageType.REJECT || type == PeerMessageType.ERROR) {
            return end(command, new Ending.Rejected(from, type == PeerMessageType.ERROR));
        }
        return accept(command, from, quota);
    }

    /// Counts a node as agreeing to a command of this type because of what it did, not because of a reply.
    ///
    /// @return the command if that ended it
    public Optional<Finished> agreed(NodeId node, PeerMessageType type, Quota quota) {
        return ofType(type)
                .filter(command -> command.awaits(node))
                .flatMap(command -> accept(command, node, quota));
    }

    private Optional<Finished> accept(Command command, NodeId node, Quota quota) {
        command.accept(node);
        return command.isAnswered() || quota.isReached(command)
                ? end(command, new Ending.AllReplied())
                : Optional.empty();
    }

    /// Ends the command of this type as agreed, because enough nodes have shown their consent by what they did,
    /// whether or not they received the command.
    public Optional<Finished> conclude(PeerMessageType type) {
        return ofType(type).flatMap(command -> end(command, new Ending.AllReplied()));
    }

    /// Whether a command of this type still waits for this node.
    public boolean awaits(NodeId node, PeerMessageType type) {
        return ofType(type).filter(command -> command.awaits(node)).isPresent();
    }

    /// Whether a command of this type is pending that had no receivers.
    public boolean wentToNobody(PeerMessageType type) {
        return ofType(type).filter(Command::wentToNobody).isPresent();
    }

    /// Stops waiting for a lost node.
    ///
    /// @return the commands that waited only for it, and have ended
    public List<Finished> nodeLost(NodeId node) {
        List<Finished> finished = new ArrayList<>();
        for (Command command : List.copyOf(pending)) {
            if (command.forgive(node) && command.isAnswered()) {
                end(command, new Ending.AllReplied()).ifPresent(finished::add);
            }
        }
        return finished;
    }

    /// Ends the commands whose time is up.
    public List<Finished> expire(MonotonicTime now) {
        if (!now.hasReached(deadline())) {
            return List.of();
        }
        List<Finished> finished = new ArrayList<>();
        for (Command command : List.copyOf(pending)) {
            if (now.hasReached(command.deadline())) {
                end(command, new Ending.TimedOut()).ifPresent(finished::add);
            }
        }
        return finished;
    }

    public MonotonicTime deadline() {
        MonotonicTime earliest = MonotonicTime.NEVER;
        for (Command command : pending) {
            earliest = earliest.earlierOf(command.deadline());
        }
        return earliest;
    }

    private Optional<Command> find(NodeId from, int id, PeerMessageType reply) {
        for (Command command : pending) {
            if (command.isSentAs(id) && command.awaits(from) && isReply(command.type(), reply)) {
                return Optional.of(command);
            }
        }
        return Optional.empty();
    }

    /// Whether a packet of type `reply` answers a command of type `command`. A NODE INFO answers only what asks for
    /// one. Native nodes also take it as consent to a candidacy; we do not (protocol v4, 21.5).
    private static boolean isReply(PeerMessageType command, PeerMessageType reply) {
        return switch (reply) {
            case ACCEPT, REJECT, ERROR -> true;
            case NODE_INFO ->
                    command == PeerMessageType.REQUEST_INFO
                            || command == PeerMessageType.IAM_COORDINATOR;
            default -> false;
        };
    }

    private Optional<Finished> end(Command command, Ending ending) {
        pending.remove(command);
        return Optional.of(new Finished(command, ending));
    }

    /// A cluster command that waits for replies (protocol v4, 6.3; native `WDCommandData`).
    public static final class Command {
        /// Ids of the packets that carried it: one, and one more for each receiver that came later.
        private final TreeSet<Integer> ids = new TreeSet<>();

        private final PeerMessageType type;
        private final MonotonicTime deadline;
        private final TreeSet<NodeId> awaited;
        private final TreeSet<NodeId> accepted = new TreeSet<>();
        private int sentCount;

        Command(int id, PeerMessageType type, List<NodeId> sentTo, MonotonicTime deadline) {
            ids.add(id);
            this.type = type;
            this.deadline = deadline;
            this.awaited = new TreeSet<>(sentTo);
            this.sentCount = sentTo.size();
        }

        public PeerMessageType type() {
            return type;
        }

        boolean isSentAs(int id) {
            return ids.contains(id);
        }

        /// Records one more receiver.
        void sentAlso(NodeId to, int id) {
            ids.add(id);
            awaited.add(to);
            sentCount++;
        }

        MonotonicTime deadline() {
            return deadline;
        }

        /// The receivers that have not replied.
        public List<NodeId> silent() {
            return List.copyOf(awaited);
        }

        /// The receivers that agreed.
        public List<NodeId> accepted() {
            return List.copyOf(accepted);
        }

        boolean awaits(NodeId node) {
            return awaited.contains(node);
        }

        void accept(NodeId node) {
            if (awaited.remove(node)) {
                accepted.add(node);
            }
        }

        /// Stops waiting for a node that is lost.
        ///
        /// @return true if its reply was due
        boolean forgive(NodeId node) {
            return awaited.remove(node);
        }

        boolean wentToNobody() {
            return sentCount == 0;
        }

        /// Whether all replies have come. A command without receivers ends only by its time-out.
        boolean isAnswered() {
            return sentCount > 0 && awaited.isEmpty();
        }
    }
}
