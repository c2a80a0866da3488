package org.pgwatchdog.wire.pcp;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.OptionalInt;

/// Encodes the packets of a client (native `pcp.c` of 4.3 and later; servers from 3.3 on understand them).
/// [PcpAnswerReader] reads the answers.
public final class PcpClientCodec {
    private static final String ALL = "-1";

    /// The argument for the processes of all children.
    private static final String ALL_PROCESSES = "0";

    /// The packet for `request`.
    ///
    /// @throws IllegalArgumentException for requests that only servers use
    public static PcpFrame encode(PcpRequest request) {
        byte[] payload =
                switch (request) {
                    case PcpRequest.Salt _,
                            PcpRequest.CountNodes _,
                            PcpRequest.ListParameters _,
                            PcpRequest.InvalidateCache _,
                            PcpRequest.End _ ->
                            new byte[0];
                    case PcpRequest.Login(String user, String answer) ->
                            PcpTexts.write(List.of(user, answer));
                    case PcpRequest.GetNodes(OptionalInt id) -> idOrAll(id);
                    case PcpRequest.GetWatchdog(OptionalInt id) -> idOrAll(id);
                    case PcpRequest.CountClients _ -> PcpTexts.write(List.of(ALL_PROCESSES));
                    case PcpRequest.GetHealthStatistics(int id) -> id(id);
                    case PcpRequest.Attach(int id) -> id(id);
                    case PcpRequest.Detach(int id, boolean _) -> id(id);
                    case PcpRequest.Promote promote -> promotion(promote);
                    case PcpRequest.Recover(int id) -> id(id);
                    case PcpRequest.Stop(PcpRequest.StopMode mode, PcpRequest.Scope _) ->
                            letter(mode.code());
                    case PcpRequest.Reload(PcpRequest.Scope scope) -> letter(scope.code());
                    case PcpRequest.RotateLog(PcpRequest.Scope scope) -> letter(scope.code());
                    case PcpRequest.NotServed _, PcpRequest.Malformed _, PcpRequest.Unknown _ ->
                            throw new IllegalArgumentException("never sent: " + request);
                };
        return new PcpFrame(PcpType.of(request), payload);
    }

    private static byte[] idOrAll(OptionalInt id) {
        return id.isPresent() ? id(id.getAsInt()) : PcpTexts.write(List.of(ALL));
    }

    private static byte[] id(int id) {
        return PcpTexts.write(List.of(Integer.toString(id)));
    }

    /// Encodes a promotion: id, a blank, NUL and the flag. Up to 4.2 there was no flag, but a server from 4.3 on would
    /// read beyond a packet without it (`process_promote_node`). Older servers read only the id and act as for `n`.
    private static byte[] promotion(PcpRequest.Promote promote) {
        return ascii(promote.id() + " \0" + (promote.switchover() ? 's' : 'n'));
    }

    private static byte[] letter(char letter) {
        return ascii(String.valueOf(letter));
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    private PcpClientCodec() {}
}
