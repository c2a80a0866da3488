package org.pgwatchdog.daemon.loop;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.pgwatchdog.core.effect.Effect;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.message.PeerMessage;

/// Translates the command ids of a record into those of its replay. A core that sends one packet more than the recorded one
/// numbers all later ones differently, and would take the recorded replies for those to other questions.
final class ReplayedIds {
    /// By the recorded id; one entry at most for each recorded packet.
    private final TreeMap<Integer, Integer> replayedIds = new TreeMap<>();

    /// Takes packets of one kind to the same node, in their order within a step, for the same.
    void pair(List<?> recorded, List<?> replayed) {
        List<Object> unpaired = new ArrayList<>(replayed);
        for (Object effect : recorded) {
            if (!(asSend(effect) instanceof Effect.Send before)) {
                continue;
            }
            for (int index = 0; index < unpaired.size(); index++) {
                if (asSend(unpaired.get(index)) instanceof Effect.Send now
                        && now.to().equals(before.to())
                        && kindOf(now.message()).equals(kindOf(before.message()))) {
                    replayedIds.putIfAbsent(before.commandId(), now.commandId());
                    unpaired.remove(index);
                    break;
                }
            }
        }
    }

    private static Object asSend(Object effect) {
        return effect instanceof Effect.SendOutbound(var to, int id, var message)
                ? new Effect.Send(to, id, message)
                : effect;
    }

    private static Object kindOf(PeerMessage message) {
        return message instanceof PeerMessage.Plain ? message : message.getClass();
    }

    /// A recorded event or effect with the id that its packet has in the replay.
    @SuppressWarnings("unchecked") // Each is replaced by one of its own class.
    <T> T translated(T recorded) {
        return (T)
                switch (recorded) {
                    case Event.MessageReceived(var from, int id, var message) ->
                            new Event.MessageReceived(from, of(id), message);
                    case Event.SendFailed(var to, int id) -> new Event.SendFailed(to, of(id));
                    case Effect.Send(var to, int id, var message) ->
                            new Effect.Send(to, of(id), message);
                    case Effect.SendOutbound(var to, int id, var message) ->
                            new Effect.SendOutbound(to, of(id), message);
                    default -> recorded;
                };
    }

    private int of(int recorded) {
        return replayedIds.getOrDefault(recorded, recorded);
    }
}
