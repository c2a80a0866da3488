package org.pgwatchdog.tools.demo;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.tools.client.Status;

/// Replaces the virtual IP on machines where the user may not add an address: a loopback port that leads to the node
/// whose `if_up_cmd` ran last. The commands are small scripts that write the node's id into a file, or remove the file
/// if it still contains that id.
final class VipStandIn implements DemoVip {
    private static final Duration LOOK_PERIOD = Duration.ofMillis(10);

    private final String address = unusedAddress();
    private final Path holderFile;
    private final Path up;
    private final Path down;
    private final TcpRelay relay;
    private final AtomicBoolean closed = new AtomicBoolean();

    /// @param poolPorts the port of each node's pgpool, by node id
    VipStandIn(Path directory, List<Integer> poolPorts) throws IOException {
        this.holderFile = directory.resolve("vip-holder");
        this.up =
                script(
                        directory.resolve("vip-up"),
                        "#!/bin/sh\necho \"$1\" > \"$2.$1\" && mv \"$2.$1\" \"$2\"\n");
        this.down =
                script(
                        directory.resolve("vip-down"),
                        "#!/bin/sh\n[ \"$(cat \"$2\" 2>/dev/null)\" != \"$1\" ] || rm -f \"$2\"\n");
        this.relay = new TcpRelay(0, () -> holder().map(poolPorts::get));
        Thread.ofVirtual().name("vip holder").start(this::cutWhenMoved);
    }

    /// An address reserved for documentation that is in no network of this host. It is never added; only its text is
    /// needed.
    ///
    /// @throws IOException if this host is in all of these networks
    private static String unusedAddress() throws IOException {
        for (String candidate : List.of("203.0.113.100", "198.51.100.100", "192.0.2.100")) {
            if (DemoVip.interfaceNear(candidate).isEmpty()) {
                return candidate;
            }
        }
        throw new IOException("this host uses all networks meant for documentation (RFC 5737)");
    }

    @Override
    public int port() {
        return relay.port();
    }

    @Override
    public List<String> settings(int node) {
        return List.of(
                "# The address is a name only: nothing could be seen by looking for it.",
                "vip_check_interval = '1h'",
                "vip_method = 'command'",
                "delegate_ip = '" + address + "'",
                "if_up_cmd = '" + up + " " + node + " " + holderFile + "'",
                "if_down_cmd = '" + down + " " + node + " " + holderFile + "'",
                "arping_cmd = ''");
    }

    @Override
    public boolean isPrepared(Status status) {
        return true;
    }

    @Override
    public void addTo(DemoTimeline timeline) {
        // The nodes' own events already show when they ran the commands.
    }

    @Override
    public List<String> invitation() {
        return List.of();
    }

    /// The id of the node that holds the address.
    private Optional<Integer> holder() {
        try {
            return Optional.of(Integer.parseInt(Files.readString(holderFile).strip()));
        } catch (IOException | NumberFormatException _) {
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        closed.set(true);
        relay.close();
    }

    /// Closes all connections when the holder changes, because they do not survive the move of a real address.
    private void cutWhenMoved() {
        Optional<Integer> before = holder();
        while (!closed.get()) {
            Optional<Integer> now = holder();
            if (!now.equals(before)) {
                relay.cutConnections();
                before = now;
            }
            if (!Waits.sleep(LOOK_PERIOD)) {
                return;
            }
        }
    }

    private static Path script(Path file, String text) throws IOException {
        Files.writeString(file, text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
        return file;
    }
}
