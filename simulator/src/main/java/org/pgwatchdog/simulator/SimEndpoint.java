package org.pgwatchdog.simulator;

import org.jspecify.annotations.Nullable;

/// One end of a connection, as its process sees it.
final class SimEndpoint {
    /// Receives data and events of this end.
    interface Reader {
        void bytes(byte[] bytes);

        /// Called for a complete packet that is delivered as an object.
        void packet(SimPacket packet);

        /// Called when the other side has closed the connection or it broke; never after this side's own [#close].
        void closed(String reason);
    }

    private final SimNetwork network;
    private final SimHost host;
    private @Nullable SimStream outgoing;
    private @Nullable Reader reader;
    private boolean open = true;

    SimEndpoint(SimNetwork network, SimHost host) {
        this.network = network;
        this.host = host;
    }

    SimHost host() {
        return host;
    }

    boolean isOpen() {
        return open;
    }

    SimHost remoteHost() {
        return outgoing().target().host();
    }

    SimStream outgoing() {
        if (outgoing == null) {
            throw new IllegalStateException("an endpoint without a connection");
        }
        return outgoing;
    }

    void attach(SimStream stream) {
        outgoing = stream;
    }

    void readWith(Reader newReader) {
        reader = newReader;
    }

    void write(byte[] bytes) {
        network.write(writable(), bytes);
    }

    void write(SimPacket packet) {
        network.write(writable(), packet);
    }

    private SimStream writable() {
        if (!open) {
            throw new IllegalStateException("write on a closed connection");
        }
        return outgoing();
    }

    /// Closes the connection after all written data has been sent.
    void close() {
        kill(Segment.Kind.END);
    }

    /// Handles the death of the process: the kernel closes the connection, or resets it if data was left unread.
    void kill(Segment.Kind how) {
        if (open) {
            open = false;
            network.finish(outgoing(), how);
        }
    }

    /// Handles a power failure: the other side gets no message.
    void vanish() {
        open = false;
        outgoing().clear();
    }

    void arrived(Segment segment) {
        if (open && reader != null) {
            SimPacket packet = segment.packet();
            if (packet != null) {
                reader.packet(packet);
            } else if (segment.bytes().length > 0) {
                reader.bytes(segment.bytes());
            }
        }
    }

    void ended(String reason) {
        if (open) {
            open = false;
            if (reader != null) {
                reader.closed(reason);
            }
        }
    }
}
