package org.pgwatchdog.database;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.command.CommandOutcome;

/// Has systemd start a server by its own unit, so that `systemctl` and the host's shutdown know of it. This process may not
/// ask systemd itself; `pgwatchdog-postgresql@.service` does, for the units that `setup` has named.
final class UnitStart {
    private static final Path SOCKET = Path.of("/run/pgwatchdog-postgresql.sock");

    /// What the service answers if no unit is known for the data directory.
    private static final String NO_UNIT = "no unit";

    private static final int ANSWER_BYTES_MAX = 4096;

    private UnitStart() {}

    /// Asks for the start, and waits for it.
    ///
    /// @return how `systemctl` ended; empty if the server has to be started in another way
    static Optional<CommandOutcome> of(DataDirectory data, Duration limit) {
        SocketChannel channel;
        try {
            channel = SocketChannel.open(UnixDomainSocketAddress.of(SOCKET));
        } catch (IOException _) {
            return Optional.empty();
        }
        try (channel) {
            channel.write(StandardCharsets.UTF_8.encode(data.path() + "\n"));
            String answer = Timeouts.files(limit, () -> read(channel));
            if (answer.equals(NO_UNIT)) {
                return Optional.empty();
            }
            return Optional.of(
                    new CommandOutcome.Exited(answer.endsWith("started") ? 0 : 1, answer));
        } catch (IOException _) {
            // The unit may still be at work.
            return Optional.of(new CommandOutcome.TimedOut(limit, "", List.of()));
        }
    }

    private static String read(SocketChannel channel) throws IOException {
        byte[] bytes = Channels.newInputStream(channel).readNBytes(ANSWER_BYTES_MAX);
        return new String(bytes, StandardCharsets.UTF_8).strip();
    }
}
