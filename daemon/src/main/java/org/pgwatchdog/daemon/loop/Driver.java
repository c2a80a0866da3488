package org.pgwatchdog.daemon.loop;

import java.util.List;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.message.IpcReply;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.VoteRecord;
import org.pgwatchdog.core.model.WitnessRecord;

/// What the core's effects ask of the drivers. Each method is called on the core's thread and never blocks: it queues the
/// work or starts a task. That for the local pgpool is `bridge.LocalPool`.
public interface Driver {
    /// The connections to the peers.
    interface Peers {
        void send(NodeId to, int commandId, PeerMessage message);

        void sendOutbound(NodeId to, int commandId, PeerMessage message);

        void connect(NodeId to);

        void disconnect(NodeId peer);
    }

    /// The virtual IP.
    interface Vip {
        void up(long ticket);

        void down(long ticket);

        void reassert(long ticket);

        void renew(MonotonicTime until, long term);

        void prepare(long ticket);

        void yieldAddress();

        void leave(MonotonicTime until, long term);
    }

    /// The store of this node's votes.
    @FunctionalInterface
    interface Votes {
        void persist(VoteRecord record);
    }

    /// The witness store of two nodes.
    interface Witness {
        void read(long ticket);

        void write(long ticket, String version, WitnessRecord record);
    }

    /// The databases of this host that this node can keep from accepting writes.
    interface Databases {
        void permit(List<Integer> backends, MonotonicTime until);

        void end(int backend, boolean orderly);

        void resume(int backend);

        void readRecord(Effect.ReadRecord question);
    }

    /// The way of new clients to the local pgpool.
    interface Gate {
        /// Blocks new clients and waits for the others to leave.
        void drain(long ticket);

        /// Admits clients again.
        void admit();
    }

    /// Local clients on the IPC socket.
    @FunctionalInterface
    interface Clients {
        void reply(long client, IpcReply reply);
    }

    /// Operators on the control socket.
    @FunctionalInterface
    interface Operators {
        void answer(long client, boolean done, String text);
    }

    /// The life check.
    @FunctionalInterface
    interface Lifecheck {
        void pauseForRecovery(boolean active);
    }

    /// Ends the process.
    @FunctionalInterface
    interface Ending {
        void halt(String reason);
    }
}
