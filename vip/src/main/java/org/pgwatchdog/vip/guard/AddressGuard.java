package org.pgwatchdog.vip.guard;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import org.pgwatchdog.vip.linux.AddressText;
import org.pgwatchdog.vip.linux.ExitDelay;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The fastest guard: a running `ip -batch -` that has already read the command that removes the address, except for
/// the end of its line. When this process ends, the pipe closes, and `ip` runs the command. No program has to be
/// started then, and the address is gone a fraction of a millisecond later. That is soon enough even if the kernel or
/// systemd is about to kill everything that belonged to this process.
///
/// The kernel ends a PID namespace together with its process 1, guards included. If this process is process 1,
/// [ExitDelay] delays its end, so that the guard has some ten milliseconds.
///
/// The guard can remove only an address of this host that this process may change, but from any interface.
public final class AddressGuard implements Guard {
    private static final Logger LOG = LoggerFactory.getLogger(AddressGuard.class);

    /// Ignores signals that stop the daemon from a terminal, or a whole service, because the guard must not end first.
    /// Raises the priority, because the guard needs the processor at once when it acts.
    private static final String AT_ONCE =
            "trap '' INT TERM HUP; renice -n -20 -p $$ >/dev/null 2>&1; exec \"$@\"";

    private final Process process;
    private final OutputStream pipe;
    private final String command;
    private final Optional<ExitDelay> farewell;
    private boolean armed;
    private boolean killed;

    private AddressGuard(Process process, InetAddress address, Optional<ExitDelay> farewell) {
        this.process = process;
        this.farewell = farewell;
        this.pipe = process.getOutputStream();
        this.command = "addr flush to " + AddressText.of(address);
    }

    /// Starts a guard that is not armed.
    ///
    /// @param ip the path of the program `ip` (iproute2)
    public static AddressGuard start(Path ip, InetAddress address) throws IOException {
        // Opened before the pipe, because the kernel closes later descriptors first.
        Optional<ExitDelay> farewell =
                ProcessHandle.current().pid() == 1 ? ExitDelay.open() : Optional.empty();
        Process process =
                new ProcessBuilder("/bin/sh", "-c", AT_ONCE, "guard", ip.toString(), "-batch", "-")
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
        return new AddressGuard(process, address, farewell);
    }

    @Override
    public synchronized void arm() {
        if (armed) {
            return;
        }
        try {
            pipe.write(command.getBytes(StandardCharsets.US_ASCII));
            pipe.flush();
            armed = true;
        } catch (IOException e) {
            LOG.debug("the guard process has exited", e);
            kill();
        }
    }

    /// Kills the guard if it is armed, because it cannot forget the command that it has read.
    @Override
    public synchronized void disarm() {
        if (armed) {
            kill();
        }
    }

    private void kill() {
        killed = true;
        process.destroyForcibly();
    }

    @Override
    public synchronized boolean isAlive() {
        return !killed && process.isAlive();
    }

    @Override
    public synchronized void close() {
        try {
            pipe.close();
        } catch (IOException e) {
            LOG.debug("closing the guard's pipe", e);
        }
        farewell.ifPresent(ExitDelay::close);
    }
}
