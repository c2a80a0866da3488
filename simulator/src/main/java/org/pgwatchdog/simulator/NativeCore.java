package org.pgwatchdog.simulator;

import java.util.List;
import java.util.Optional;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.message.NodeInfo;
import org.pgwatchdog.core.message.PeerMessage;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.MonotonicTime;

/// A core that behaves like a native node. It neither sends nor understands extensions of the native protocol. It
/// therefore waits as long as natives do, votes for every candidate, and knows no leases.
final class NativeCore extends SimulatedCore.Decorated<Event, Effect, ClusterSnapshot> {
    /// @param core a core without leases
    NativeCore(SimulatedCore<Event, Effect, ClusterSnapshot> core) {
        super(core);
    }

    @Override
    public List<Effect> step(MonotonicTime now, Event event) {
        return real.step(now, heard(event)).stream().map(NativeCore::said).toList();
    }

    private static Event heard(Event event) {
        return switch (event) {
            case Event.MessageReceived(var from, var id, var message) ->
                    new Event.MessageReceived(from, id, plain(message));
            case Event.PeerAccepted(var peer, var id, var info) ->
                    new Event.PeerAccepted(peer, id, plain(info));
            default -> event;
        };
    }

    private static Effect said(Effect effect) {
        return switch (effect) {
            case Effect.Send(var to, var id, var message) ->
                    new Effect.Send(to, id, plain(message));
            case Effect.SendOutbound(var to, var id, var message) ->
                    new Effect.SendOutbound(to, id, plain(message));
            default -> effect;
        };
    }

    private static PeerMessage plain(PeerMessage message) {
        return switch (message) {
            case PeerMessage.AddNode(var info) -> new PeerMessage.AddNode(plain(info));
            case PeerMessage.NodeInformation(var info) ->
                    new PeerMessage.NodeInformation(plain(info));
            case PeerMessage.IAmLeader(var state, var standing, _) ->
                    new PeerMessage.IAmLeader(state, standing, Optional.empty());
            case PeerMessage.Candidacy candidacy -> new PeerMessage.Plain(candidacy.type());
            default -> message;
        };
    }

    private static NodeInfo plain(NodeInfo info) {
        return new NodeInfo(
                info.pgpoolVersion(),
                info.dataVersionMajor(),
                info.dataVersionMinor(),
                info.state(),
                info.wdPort(),
                info.pgpoolPort(),
                info.priority(),
                info.nodeId(),
                info.nodeName(),
                info.hostName(),
                info.delegateIp(),
                info.standing(),
                info.lifecheckStarted(),
                Optional.empty());
    }
}
