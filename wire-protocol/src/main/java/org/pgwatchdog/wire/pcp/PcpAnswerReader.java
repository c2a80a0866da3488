package org.pgwatchdog.wire.pcp;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.pgwatchdog.wire.ProtocolException;
import org.pgwatchdog.wire.ProtocolLimits;

/// Combines the packets that follow one request to its answer. Skips notices, which may come at any place; an error
/// ends the answer at any place. One request, one thread.
public final class PcpAnswerReader {
    static final String COMPLETE = "CommandComplete";
    static final String AUTHENTICATED = "AuthenticationOK";
    static final String ARRAY_SIZE = "ArraySize";
    static final String NODE = "NodeInfo";
    static final String PROCESS = "ProcessInfo";
    static final String NOT_AUTHENTICATED = "AuthenticationFailed";
    private static final String PARAMETER = "ProcessConfig";

    /// Values of a process record in 4.3; later releases append some.
    private static final int PROCESS_VALUES_MIN = 17;

    private static final int PROCESS_CONNECTED = 15;

    /// Values of a process record up to 4.2; the last one says whether a client is connected.
    private static final int OLD_PROCESS_VALUES = 11;

    /// The first answer of 3.3 and 3.4 to a command while another one is carried out; the real answer follows.
    private static final String BUSY = "InProgress";

    /// The answer of 3.3 and 3.4 to a command that they did not accept.
    private static final String FAILED = "CommandFailed";

    private final PcpRequest asked;
    private final List<PcpNode> nodes = new ArrayList<>();
    private final Set<Integer> processes = new HashSet<>();
    private final Set<Integer> connected = new HashSet<>();
    private final Set<String> parameters = new HashSet<>();
    private int announced = -1;
    private int records;
    private int notices;
    private long length;
    private boolean quarantineReported;

    /// Creates a reader for the answer to `asked`.
    public PcpAnswerReader(PcpRequest asked) {
        this.asked = asked;
    }

    /// Takes the next packet. Returns the answer if it is complete.
    ///
    /// @throws ProtocolException if the packet does not belong to an answer to the request, or is beyond a limit; the
    ///     connection cannot be used afterwards
    public Optional<PcpAnswer> accept(PcpFrame frame) {
        length += frame.payload().length;
        if (length > ProtocolLimits.PCP_ANSWER_TOTAL_MAX) {
            throw new ProtocolException(
                    "PCP answer of more than " + ProtocolLimits.PCP_ANSWER_TOTAL_MAX + " bytes");
        }
        if (frame.type() == PcpType.NOTICE) {
            countNotice();
            return Optional.empty();
        }
        if (frame.type() == PcpType.ERROR) {
            return Optional.of(new PcpAnswer.Failure(PcpReport.read(frame.payload())));
        }
        if (frame.type() == PcpType.OLD_ERROR) {
            return oldError(frame);
        }
        if (frame.type() != PcpType.answerTo(asked)) {
            throw new ProtocolException(
                    "PCP packet "
                            + frame
                            + " is not an answer to request "
                            + PcpType.shown(PcpType.of(asked)));
        }
        return understand(frame);
    }

    private void countNotice() {
        if (++notices > ProtocolLimits.PCP_NOTICES_MAX) {
            throw new ProtocolException(
                    "more than " + ProtocolLimits.PCP_NOTICES_MAX + " PCP notices to one request");
        }
    }

    private Optional<PcpAnswer> oldError(PcpFrame frame) {
        List<String> texts = PcpTexts.read(frame.payload());
        String reason = texts.isEmpty() || texts.getFirst().isEmpty() ? "error" : texts.getFirst();
        boolean order =
                asked instanceof PcpRequest.Attach
                        || asked instanceof PcpRequest.Detach
                        || asked instanceof PcpRequest.Promote
                        || asked instanceof PcpRequest.Recover;
        if (order && reason.endsWith(BUSY)) {
            countNotice();
            return Optional.empty();
        }
        return Optional.of(failure(PcpTexts.shortened(reason), Optional.empty()));
    }

    private static PcpAnswer failure(String message, Optional<String> detail) {
        return new PcpAnswer.Failure(new PcpReport("ERROR", message, detail));
    }

    private Optional<PcpAnswer> understand(PcpFrame frame) {
        return switch (asked) {
            case PcpRequest.Salt _ -> Optional.of(salt(frame));
            case PcpRequest.Login _ -> Optional.of(login(PcpTexts.read(frame.payload())));
            case PcpRequest.CountNodes _ -> Optional.of(nodeCount(frame));
            case PcpRequest.GetNodes _, PcpRequest.CountClients _ -> partOfList(frame);
            case PcpRequest.ListParameters _ -> partOfConfiguration(frame);
            case PcpRequest.GetHealthStatistics _ ->
                    Optional.of(
                            new PcpAnswer.HealthStatistics(
                                    PcpHealthStatistics.read(completed(frame))));
            case PcpRequest.GetWatchdog _ -> Optional.of(watchdog(frame));
            case PcpRequest.Attach _,
                    PcpRequest.Detach _,
                    PcpRequest.Promote _,
                    PcpRequest.Recover _,
                    PcpRequest.Stop _,
                    PcpRequest.Reload _,
                    PcpRequest.InvalidateCache _,
                    PcpRequest.RotateLog _ ->
                    Optional.of(accepted(PcpTexts.read(frame.payload())));
            case PcpRequest.End _,
                    PcpRequest.NotServed _,
                    PcpRequest.Malformed _,
                    PcpRequest.Unknown _ ->
                    throw new ProtocolException(
                            "PCP packet " + frame + " was received without a request");
        };
    }

    /// Reads the answer to a login. Up to 3.4 a refusal is a normal answer, not an error packet.
    private static PcpAnswer login(List<String> texts) {
        if (texts.size() == 2 && texts.getFirst().equals(NOT_AUTHENTICATED)) {
            return failure(
                    "authentication failed", Optional.of(PcpTexts.shortened(texts.getLast())));
        }
        only(AUTHENTICATED, texts);
        return new PcpAnswer.LoggedIn();
    }

    private static PcpAnswer accepted(List<String> texts) {
        if (texts.equals(List.of(FAILED))) {
            return failure(
                    "command failed", Optional.of("see the log of Pgpool-II for the reason"));
        }
        only(COMPLETE, texts);
        return new PcpAnswer.Accepted();
    }

    private static PcpAnswer salt(PcpFrame frame) {
        if (frame.payload().length != PcpAnswer.Salt.LENGTH) {
            throw new ProtocolException("PCP salt of " + frame.payload().length + " bytes, not 4");
        }
        return new PcpAnswer.Salt(frame.payload());
    }

    private static PcpAnswer nodeCount(PcpFrame frame) {
        List<String> values = completed(frame);
        if (values.size() != 1) {
            throw new ProtocolException("PCP node count with " + values.size() + " values, not 1");
        }
        return new PcpAnswer.NodeCount(
                PcpTexts.number("node count", values.getFirst(), ProtocolLimits.ARRAY_LENGTH_MAX));
    }

    private static PcpAnswer watchdog(PcpFrame frame) {
        List<String> values = completed(frame);
        if (values.size() != 1) {
            throw new ProtocolException("PCP watchdog answer is not one document");
        }
        return new PcpAnswer.Watchdog(values.getFirst());
    }

    private Optional<PcpAnswer> partOfList(PcpFrame frame) {
        List<String> texts = PcpTexts.read(frame.payload());
        switch (texts.isEmpty() ? "" : texts.getFirst()) {
            case ARRAY_SIZE -> announce(texts);
            case NODE, PROCESS -> addRecord(texts);
            case COMPLETE -> {
                if (announced < 0 && asked instanceof PcpRequest.GetNodes && texts.size() > 1) {
                    // Up to 4.2: a single packet with one node.
                    return Optional.of(
                            new PcpAnswer.Nodes(List.of(node(texts.subList(1, texts.size())))));
                }
                only(COMPLETE, texts);
                return Optional.of(list());
            }
            default -> throw unexpected(ARRAY_SIZE, texts);
        }
        return Optional.empty();
    }

    private PcpNode node(List<String> values) {
        quarantineReported = PcpNode.Layout.ofValues(values.size()).hasQuarantine();
        return PcpNode.read(values);
    }

    /// Whether the node records of the answer tell if the node is quarantined; false without such a record.
    public boolean isQuarantineReported() {
        return quarantineReported;
    }

    private void announce(List<String> texts) {
        if (announced >= 0 || texts.size() != 2) {
            throw new ProtocolException("PCP list announced twice or without its size");
        }
        announced =
                PcpTexts.number(
                        "list size",
                        texts.get(1),
                        asked instanceof PcpRequest.GetNodes
                                ? ProtocolLimits.ARRAY_LENGTH_MAX
                                : ProtocolLimits.PCP_PROCESS_RECORDS_MAX);
    }

    private void addRecord(List<String> texts) {
        if (++records > announced) {
            throw new ProtocolException("PCP list with more records than announced");
        }
        String expected = asked instanceof PcpRequest.GetNodes ? NODE : PROCESS;
        if (!texts.getFirst().equals(expected)) {
            throw unexpected(expected, texts);
        }
        List<String> values = texts.subList(1, texts.size());
        if (expected.equals(NODE)) {
            nodes.add(node(values));
        } else {
            addProcess(values);
        }
    }

    /// Reads one record of a process. Each process has one per pool slot and backend.
    private void addProcess(List<String> values) {
        boolean old = values.size() == OLD_PROCESS_VALUES;
        if (values.size() < PROCESS_VALUES_MIN && !old) {
            throw new ProtocolException(
                    "PCP process record with "
                            + values.size()
                            + " values, at least "
                            + PROCESS_VALUES_MIN);
        }
        int pid = PcpTexts.number("process id", values.getFirst(), Integer.MAX_VALUE);
        processes.add(pid);
        String client = old ? values.getLast() : values.get(PROCESS_CONNECTED);
        if (PcpTexts.number("connected", client, 1) == 1) {
            connected.add(pid);
        }
    }

    /// Reads a part of the configuration: first its size, in binary, then one packet per parameter.
    private Optional<PcpAnswer> partOfConfiguration(PcpFrame frame) {
        String head = new String(frame.payload(), StandardCharsets.ISO_8859_1);
        if (head.startsWith(ARRAY_SIZE + '\0')) {
            announced = 0;
            return Optional.empty();
        }
        List<String> texts = PcpTexts.read(frame.payload());
        if (announced == 0 && texts.equals(List.of(COMPLETE))) {
            return Optional.of(new PcpAnswer.Parameters(parameters));
        }
        if (announced != 0 || texts.size() < 2 || !texts.getFirst().equals(PARAMETER)) {
            throw unexpected(PARAMETER, texts);
        }
        parameters.add(texts.get(1));
        return Optional.empty();
    }

    private PcpAnswer list() {
        if (announced != records) {
            throw new ProtocolException(
                    "PCP list with " + records + " records, but " + announced + " were announced");
        }
        return asked instanceof PcpRequest.GetNodes
                ? new PcpAnswer.Nodes(nodes)
                : new PcpAnswer.Clients(processes.size(), connected.size());
    }

    /// The values after `CommandComplete`.
    private static List<String> completed(PcpFrame frame) {
        List<String> texts = PcpTexts.read(frame.payload());
        if (texts.isEmpty() || !texts.getFirst().equals(COMPLETE)) {
            throw unexpected(COMPLETE, texts);
        }
        return texts.subList(1, texts.size());
    }

    private static void only(String expected, List<String> texts) {
        if (!texts.equals(List.of(expected))) {
            throw unexpected(expected, texts);
        }
    }

    private static ProtocolException unexpected(String expected, List<String> texts) {
        return new ProtocolException(
                "PCP answer \""
                        + PcpTexts.shortened(texts.isEmpty() ? "" : texts.getFirst())
                        + "\" with "
                        + texts.size()
                        + " texts, expected "
                        + expected);
    }
}
