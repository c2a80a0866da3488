package org.pgwatchdog.simulator;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.core.PeerAdmission;
import org.pgwatchdog.core.PeerNews;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.event.LinkSide;
import org.pgwatchdog.core.message.NodeInfo;
import org.pgwatchdog.core.message.PeerAside;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.message.PeerMessageType;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.wire.peer.PeerMessageCodec;
import org.pgwatchdog.wire.peer.PeerPacket;
import org.pgwatchdog.wire.peer.PeerPacketDecoder;

/// The connections of one process, with the rules of the daemon's mesh: two per peer. The outbound one carries nothing
/// before this node's ADD NODE, and an inbound one belongs to the peer that its ADD NODE names.
final class SimMesh {
    private final NodeLife life;
    private final SimCluster cluster;
    private final PeerMessageCodec codec;
    private final MessageCache messageCache;
    private final SimHybridClock clock;
    private final TreeMap<NodeId, ConnectAttempt> attempts = new TreeMap<>();
    private final TreeMap<NodeId, Link> outbound = new TreeMap<>();
    private final TreeMap<NodeId, Link> inbound = new TreeMap<>();
    private final List<Link> unidentified = new ArrayList<>();
    private final TreeMap<NodeId, PeerNews> news = new TreeMap<>();
    private final PeerNews.Places places;

    /// @param process the number of the process in its packets
    SimMesh(NodeLife life, SimCluster cluster, long process) {
        this.life = life;
        this.cluster = cluster;
        this.codec = new PeerMessageCodec(cluster.plan.authentication());
        this.messageCache = new MessageCache(codec);
        this.clock = new SimHybridClock(life.host, cluster.wallClocks);
        this.places = new PeerNews.Places(process);
    }

    void connect(NodeId to) {
        if (outbound.containsKey(to) || attempts.containsKey(to)) {
            return;
        }
        ConnectAttempt attempt =
                cluster.network.connect(
                        life.host,
                        cluster.host(to.value()),
                        new ConnectAttempt.Caller() {
                            @Override
                            public void opened(SimEndpoint endpoint) {
                                attempts.remove(to);
                                outbound.put(to, new Link(endpoint, LinkSide.OUTBOUND, to));
                                life.offer(new Event.LinkOpened(to));
                            }

                            @Override
                            public void failed(boolean refused, String reason) {
                                attempts.remove(to);
                                life.offer(new Event.ConnectFailed(to, refused, reason));
                            }
                        });
        attempts.put(to, attempt);
    }

    void send(NodeId to, int commandId, PeerMessage message) {
        Link first = outbound.get(to);
        Link link = first != null && first.introduced ? first : inbound.get(to);
        write(link, to, commandId, message);
    }

    void sendOutbound(NodeId to, int commandId, PeerMessage message) {
        Link link = outbound.get(to);
        if (link != null) {
            link.introduced = true;
        }
        write(link, to, commandId, message);
    }

    private void write(@Nullable Link link, NodeId to, int commandId, PeerMessage message) {
        if (link == null) {
            life.offer(new Event.SendFailed(to, commandId));
        } else {
            link.write(commandId, message, clock.next());
        }
    }

    void disconnect(NodeId peer) {
        Optional.ofNullable(attempts.remove(peer)).ifPresent(ConnectAttempt::abandon);
        Optional.ofNullable(outbound.remove(peer)).ifPresent(Link::close);
        Optional.ofNullable(inbound.remove(peer)).ifPresent(Link::close);
    }

    /// Closes all connections at the orderly end of the process. Written data is still sent.
    void closeAll() {
        life.config.remotes().forEach(node -> disconnect(node.id()));
        unidentified.forEach(Link::close);
        unidentified.clear();
    }

    /// Handles the death of the process: it gets no more events. The kernel closes the connections.
    void abandon() {
        attempts.values().forEach(ConnectAttempt::abandon);
        attempts.clear();
    }

    /// Handles a new inbound connection, whose peer is still unknown.
    void accepted(SimEndpoint endpoint) {
        unidentified.add(new Link(endpoint, LinkSide.INBOUND, null));
    }

    private void received(Link link, PeerPacket packet) {
        NodeId peer = link.peer;
        if (peer != null) {
            PeerMessageCodec.Opened opened = codec.open(packet);
            clock.heard(opened.aside());
            deliver(peer, packet.commandId(), opened.message(), opened.aside().place());
        } else if (!link.ownId) {
            identify(link, packet);
        }
    }

    private void deliver(
            NodeId from, int commandId, PeerMessage message, Optional<PeerAside.Place> place) {
        life.offer(new Event.MessageReceived(from, commandId, news(from).inOrder(message, place)));
    }

    private PeerNews news(NodeId from) {
        return news.computeIfAbsent(from, _ -> new PeerNews());
    }

    private void identify(Link link, PeerPacket packet) {
        PeerMessageCodec.Opened opened = codec.open(packet);
        if (!(opened.message() instanceof PeerMessage.AddNode(var info))) {
            boolean malformed = packet.typeCode() == PeerMessageType.ADD_NODE.code();
            refuse(link, packet.commandId(), malformed);
            return;
        }
        String source = link.endpoint.remoteHost().address();
        switch (PeerAdmission.decide(life.config, source, info, codec.isAuthentic(packet))) {
            case PeerAdmission.Admit(NodeId peer) -> {
                unidentified.remove(link);
                link.peer = peer;
                Optional.ofNullable(inbound.put(peer, link)).ifPresent(Link::close);
                NodeInfo now = news(peer).inOrder(info, opened.aside().place());
                life.offer(new Event.PeerAccepted(peer, packet.commandId(), now));
            }
            case PeerAdmission.OwnId _ -> link.ownId = true;
            case PeerAdmission.Refuse _ -> refuse(link, packet.commandId(), true);
        }
    }

    private void refuse(Link link, int commandId, boolean answer) {
        if (answer) {
            link.write(commandId, new PeerMessage.Plain(PeerMessageType.REJECT), PeerAside.NONE);
        }
        unidentified.remove(link);
        link.close();
    }

    private void ended(Link link, String reason) {
        unidentified.remove(link);
        NodeId peer = link.peer;
        if (peer != null) {
            TreeMap<NodeId, Link> side =
                    switch (link.side) {
                        case OUTBOUND -> outbound;
                        case INBOUND -> inbound;
                    };
            if (side.remove(peer, link)) {
                life.offer(new Event.LinkClosed(peer, link.side, reason));
            }
        }
    }

    /// One connection with its framing.
    private final class Link implements SimEndpoint.Reader {
        private final SimEndpoint endpoint;
        private final LinkSide side;
        private final PacketStream packets = new PacketStream();
        private @Nullable NodeId peer;
        private boolean introduced;
        private boolean ownId;

        Link(SimEndpoint endpoint, LinkSide side, @Nullable NodeId peer) {
            this.endpoint = endpoint;
            this.side = side;
            this.peer = peer;
            endpoint.readWith(this);
        }

        void write(int commandId, PeerMessage message, PeerAside aside) {
            if (message instanceof PeerMessage.AddNode || !aside.equals(PeerAside.NONE)) {
                // These packets are sent as bytes, because their receiver checks the digest or the
                // stamp.
                PeerAside whole = places.next(message).map(aside::placed).orElse(aside);
                byte[] bytes = PacketStream.write(codec.encode(commandId, message, whole));
                cluster.trace.packet(Trace.fingerprint(bytes, PeerPacketDecoder.HEADER_LENGTH));
                endpoint.write(bytes);
            } else {
                SimPacket packet =
                        messageCache.packet(commandId, message).placed(places.next(message));
                cluster.trace.packet(packet.fingerprint());
                endpoint.write(packet);
            }
        }

        void close() {
            endpoint.close();
        }

        @Override
        public void packet(SimPacket packet) {
            if (peer != null) {
                deliver(peer, packet.commandId(), packet.heard(), packet.place());
            } else if (!ownId) {
                refuse(this, packet.commandId(), false);
            }
        }

        @Override
        public void bytes(byte[] bytes) {
            for (PeerPacket packet : packets.read(bytes)) {
                if (!endpoint.isOpen()) {
                    return;
                }
                received(this, packet);
            }
        }

        @Override
        public void closed(String reason) {
            ended(this, reason);
        }
    }
}
