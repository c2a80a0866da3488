package org.pgwatchdog.wire.pcp;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.pgwatchdog.core.message.IpcReply;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.NodeSnapshot;
import org.pgwatchdog.wire.ProtocolException;
import org.pgwatchdog.wire.ProtocolLimits;
import org.pgwatchdog.wire.json.JsonWriter;
import org.pgwatchdog.wire.payload.NodeListPayload;

/// The server's side: decodes requests and encodes answers (native `pcp_process_command`). Immutable; any thread.
///
/// @param layout the form that the tools in use understand; their requests do not show the release, except one for all
///     nodes, which exists since 4.3
public record PcpServerCodec(PcpNode.Layout layout) {

    // The status of a node as the tools of 3.3 and 3.4 know it (native `WD_STATUS`).
    private static final int OLD_INIT = 1;
    private static final int OLD_NORMAL = 2;
    private static final int OLD_MASTER = 3;
    private static final int OLD_DOWN = 4;

    /// Decodes a request; never throws.
    public PcpRequest decode(PcpFrame frame) {
        char type = frame.type();
        byte[] payload = frame.payload();
        return switch (type) {
            case PcpType.SALT -> new PcpRequest.Salt();
            case PcpType.LOGIN -> login(payload);
            case PcpType.COUNT_NODES -> new PcpRequest.CountNodes();
            case PcpType.NODES -> new PcpRequest.GetNodes(idOrAll(payload));
            case PcpType.WATCHDOG -> new PcpRequest.GetWatchdog(idOrAll(payload));
            case PcpType.ATTACH -> new PcpRequest.Attach(id(payload));
            case PcpType.DETACH -> new PcpRequest.Detach(id(payload), false);
            case PcpType.DETACH_GRACEFULLY -> new PcpRequest.Detach(id(payload), true);
            case PcpType.PROMOTE, PcpType.PROMOTE_GRACEFULLY -> promotion(type, payload);
            case PcpType.END -> new PcpRequest.End();
            case PcpType.STOP_CLUSTER ->
                    Arrays.stream(PcpRequest.StopMode.values())
                            .filter(mode -> beginsWith(payload, mode.code()))
                            .findFirst()
                            .<PcpRequest>map(
                                    mode -> new PcpRequest.Stop(mode, PcpRequest.Scope.CLUSTER))
                            .orElse(new PcpRequest.Malformed(type, "invalid shutdown mode"));
            case PcpType.RELOAD -> new PcpRequest.Reload(scope(payload));
            case PcpType.ROTATE_LOG -> new PcpRequest.RotateLog(scope(payload));
            case PcpType.PROCESS_IDS,
                    PcpType.PROCESSES,
                    PcpType.HEALTH_STATISTICS,
                    PcpType.CONFIGURATION,
                    PcpType.RECOVER,
                    PcpType.STOP,
                    PcpType.INVALIDATE_CACHE,
                    PcpType.SET_PARAMETER,
                    PcpType.STOP_RECOVERY ->
                    new PcpRequest.NotServed(type);
            default -> new PcpRequest.Unknown(type);
        };
    }

    private static PcpRequest.Scope scope(byte[] payload) {
        return beginsWith(payload, PcpRequest.Scope.CLUSTER.code())
                ? PcpRequest.Scope.CLUSTER
                : PcpRequest.Scope.LOCAL;
    }

    private static boolean beginsWith(byte[] payload, char letter) {
        return payload.length > 0 && payload[0] == letter;
    }

    /// The packets that answer `asked`, in order.
    ///
    /// @throws IllegalArgumentException for process counts and parameters, which pgwatchdog's server does not have
    public List<PcpFrame> encode(PcpRequest asked, PcpAnswer answer) {
        char type = PcpType.answerTo(asked);
        return switch (answer) {
            case PcpAnswer.Salt(byte[] bytes) -> List.of(new PcpFrame(type, bytes));
            case PcpAnswer.LoggedIn _ -> List.of(texts(type, PcpAnswerReader.AUTHENTICATED));
            case PcpAnswer.NodeCount(int count) -> complete(type, List.of(Integer.toString(count)));
            case PcpAnswer.Nodes(List<PcpNode> nodes) ->
                    isForOneNode(asked) && !layout.hasLists()
                            ? complete(type, nodes.getFirst().write(layout))
                            : nodes(type, nodes);
            case PcpAnswer.HealthStatistics(PcpHealthStatistics statistics) ->
                    complete(type, statistics.write());
            case PcpAnswer.Watchdog(String json) -> complete(type, List.of(json));
            case PcpAnswer.WatchdogNode node ->
                    complete(
                            type,
                            List.of(
                                    node.host(),
                                    Integer.toString(node.pgpoolPort()),
                                    Integer.toString(node.watchdogPort()),
                                    Integer.toString(node.status())));
            case PcpAnswer.Accepted _ -> complete(type, List.of());
            case PcpAnswer.Failure(PcpReport report) -> List.of(failure(asked, report));
            case PcpAnswer.Clients _, PcpAnswer.Parameters _ ->
                    throw new IllegalArgumentException("never answered: " + answer);
        };
    }

    private static boolean isForOneNode(PcpRequest asked) {
        return asked instanceof PcpRequest.GetNodes(OptionalInt id) && id.isPresent();
    }

    private PcpFrame failure(PcpRequest asked, PcpReport report) {
        if (layout != PcpNode.Layout.V3_3) {
            return new PcpFrame(PcpType.ERROR, report.bytes());
        }
        return asked instanceof PcpRequest.Login
                ? texts(
                        PcpType.answerTo(asked),
                        PcpAnswerReader.NOT_AUTHENTICATED,
                        report.detail().orElse(report.message()))
                : texts(PcpType.OLD_ERROR, report.line());
    }

    /// The watchdog cluster in the form that the tools in use understand. Up to 4.1 they number the nodes by their
    /// position in the list, the local one being 0, and say "master"; those of 3.3 and 3.4 ask for one node at a time.
    public PcpAnswer cluster(ClusterSnapshot cluster, OptionalInt id) {
        OptionalInt wanted = id;
        if (id.isPresent() && !layout.hasHealthStatistics()) {
            int place = id.getAsInt();
            boolean known = place < cluster.nodes().size();
            if (layout == PcpNode.Layout.V3_3) {
                return known
                        ? oldNodeRecord(cluster.nodes().get(place))
                        : new PcpAnswer.Failure(
                                PcpReport.error("invalid watchdog index", "there is no such node"));
            }
            wanted =
                    known
                            ? OptionalInt.of(cluster.nodes().get(place).id().value())
                            : OptionalInt.of(Integer.MAX_VALUE);
        }
        return withOldNames(cluster, watchdog(cluster, wanted));
    }

    private static PcpAnswer oldNodeRecord(NodeSnapshot node) {
        int status =
                switch (node.state()) {
                    case LEADER -> OLD_MASTER;
                    case STANDBY -> OLD_NORMAL;
                    case LOST, SHUTDOWN, IN_NETWORK_TROUBLE -> OLD_DOWN;
                    case DEAD,
                            LOADING,
                            JOINING,
                            INITIALIZING,
                            PARTICIPATING_IN_ELECTION,
                            STANDING_FOR_LEADER,
                            ADD_MESSAGE_SENT,
                            NETWORK_ISOLATION ->
                            OLD_INIT;
                };
        return new PcpAnswer.WatchdogNode(
                node.address().host(),
                node.address().pgpoolPort(),
                node.address().wdPort(),
                status);
    }

    /// Adds the old names of the leader's keys for the tools of 3.5 to 4.1. All tools skip unknown keys.
    private static PcpAnswer withOldNames(ClusterSnapshot cluster, PcpAnswer.Watchdog modern) {
        byte[] old =
                NodeListPayload.writeLeader(
                                new JsonWriter(), cluster, "MasterNodeName", "MasterHostName")
                        .bytes();
        String head = new String(old, 0, old.length - 1, StandardCharsets.UTF_8);
        return new PcpAnswer.Watchdog(head + "," + modern.json().substring(1));
    }

    /// The watchdog cluster in the form of the native PCP process: the watchdog's answer to its local clients,
    /// unchanged ([NodeListPayload]).
    ///
    /// @param id the requested node; an unknown one gives a placeholder, not an error
    public static PcpAnswer.Watchdog watchdog(ClusterSnapshot cluster, OptionalInt id) {
        Optional<Integer> only = id.isPresent() ? Optional.of(id.getAsInt()) : Optional.empty();
        byte[] json = NodeListPayload.bytes(new IpcReply.Nodes(cluster, only));
        return new PcpAnswer.Watchdog(new String(json, 0, json.length - 1, StandardCharsets.UTF_8));
    }

    private static PcpRequest login(byte[] payload) {
        try {
            List<String> texts = PcpTexts.read(payload);
            return texts.size() == 2
                    ? new PcpRequest.Login(texts.get(0), texts.get(1))
                    : new PcpRequest.Malformed(PcpType.LOGIN, "expected a user name and a digest");
        } catch (ProtocolException | IllegalArgumentException unusable) {
            return new PcpRequest.Malformed(PcpType.LOGIN, String.valueOf(unusable.getMessage()));
        }
    }

    /// Decodes a promotion: id, a blank, NUL and the flag. Releases up to 4.2 send no flag and mean `n`.
    private static PcpRequest promotion(char type, byte[] payload) {
        int blank = 0;
        while (blank < payload.length && payload[blank] != ' ' && payload[blank] != 0) {
            blank++;
        }
        boolean switchover = blank + 2 < payload.length && payload[blank + 2] == 's';
        if (blank == 0) {
            return new PcpRequest.Malformed(type, "a promotion request without a node");
        }
        return new PcpRequest.Promote(id(payload), switchover, type == PcpType.PROMOTE_GRACEFULLY);
    }

    private static OptionalInt idOrAll(byte[] payload) {
        int id = id(payload);
        return id < 0 ? OptionalInt.empty() : OptionalInt.of(id);
    }

    /// Reads a number as C's `atoi` does: blanks, a sign, digits up to any other character; 0 if there are none.
    private static int id(byte[] payload) {
        int index = 0;
        while (index < payload.length
                && (payload[index] == ' ' || isControlBlank(payload[index]))) {
            index++;
        }
        boolean negative = index < payload.length && payload[index] == '-';
        if (negative || (index < payload.length && payload[index] == '+')) {
            index++;
        }
        long value = 0;
        while (index < payload.length
                && payload[index] >= '0'
                && payload[index] <= '9'
                && value <= Integer.MAX_VALUE) {
            value = value * 10 + (payload[index] - '0');
            index++;
        }
        return (int) Math.min(Integer.MAX_VALUE, value) * (negative ? -1 : 1);
    }

    private static boolean isControlBlank(byte character) {
        return character >= '\t' && character <= '\r';
    }

    private List<PcpFrame> nodes(char type, List<PcpNode> nodes) {
        if (nodes.size() > ProtocolLimits.ARRAY_LENGTH_MAX) {
            throw new IllegalArgumentException(
                    nodes.size() + " nodes, at most " + ProtocolLimits.ARRAY_LENGTH_MAX);
        }
        PcpNode.Layout listed = layout.hasLists() ? layout : PcpNode.Layout.V4_3;
        List<PcpFrame> frames = new ArrayList<>(nodes.size() + 2);
        frames.add(texts(type, PcpAnswerReader.ARRAY_SIZE, Integer.toString(nodes.size())));
        for (PcpNode node : nodes) {
            frames.add(record(type, PcpAnswerReader.NODE, node.write(listed)));
        }
        frames.add(texts(type, PcpAnswerReader.COMPLETE));
        return frames;
    }

    /// An answer of one packet.
    private static List<PcpFrame> complete(char type, List<String> values) {
        return List.of(record(type, PcpAnswerReader.COMPLETE, values));
    }

    private static PcpFrame record(char type, String kind, List<String> values) {
        List<String> texts = new ArrayList<>(values.size() + 1);
        texts.add(kind);
        texts.addAll(values);
        return new PcpFrame(type, PcpTexts.write(texts));
    }

    private static PcpFrame texts(char type, String... texts) {
        return new PcpFrame(type, PcpTexts.write(List.of(texts)));
    }
}
