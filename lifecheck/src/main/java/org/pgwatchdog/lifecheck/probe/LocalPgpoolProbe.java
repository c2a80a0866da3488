package org.pgwatchdog.lifecheck.probe;

import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.pgwatchdog.command.PidFiles;
import org.pgwatchdog.lifecheck.LifecheckLimits;
import org.pgwatchdog.lifecheck.LocalPgpoolSettings;
import org.pgwatchdog.lifecheck.detect.PortSight;
import org.pgwatchdog.lifecheck.detect.ProcessSight;
import org.pgwatchdog.session.HostMounts;

/// Checks the local pgpool: its pid file and process, and its port. Blocks: microseconds for the process, up to
/// [LifecheckLimits#LOCAL_CONNECT_MAX] for the port.
public final class LocalPgpoolProbe {
    /// Maximum number of bytes to read; a pid with a newline is shorter.
    private static final int PID_FILE_MAX = 64;

    /// The first packet of each PCP tool asks for a salt: `M`, and the length of the rest.
    private static final byte[] SALT_REQUEST = {'M', 0, 0, 0, 4};

    /// What each PCP tool says last.
    private static final byte[] GOODBYE = {'X', 0, 0, 0, 4};

    private static final Pattern PID = Pattern.compile("[1-9][0-9]{0,9}");

    private final LocalPgpoolSettings settings;
    private final QuietGreeting greeting = new QuietGreeting();

    /// A request on an open connection, and the wait for its answer.
    private interface Exchange {
        void make(Socket socket) throws IOException;
    }

    public LocalPgpoolProbe(LocalPgpoolSettings settings) {
        this.settings = settings;
    }

    /// Reads the pid file and checks whether the process that wrote it is running.
    public ProcessSight process() {
        if (settings.pidFile().isEmpty()) {
            return new ProcessSight.NotWatched();
        }
        Path file = settings.pidFile().get();
        String text;
        try (InputStream in = Files.newInputStream(file)) {
            String content = new String(in.readNBytes(PID_FILE_MAX), StandardCharsets.US_ASCII);
            // Pgpool-II writes a NUL after the digits (main.c, write_pid_file).
            text = content.split("\0", 2)[0].strip();
        } catch (NoSuchFileException _) {
            Optional<Long> survivor = PidFiles.survivingWriter(file, "pgpool");
            if (survivor.isPresent()) {
                return new ProcessSight.Running(survivor.get());
            }
            return HostMounts.isHidden(file)
                    ? new ProcessSight.NotWatched()
                    : new ProcessSight.NoPid("there is no pid file " + file);
        } catch (IOException _) {
            // This user may not be allowed to read pgpool's file. Then only the port is checked.
            return new ProcessSight.NotWatched();
        }
        if (!PID.matcher(text).matches()) {
            return new ProcessSight.NoPid("the pid file " + file + " contains no process id");
        }
        long pid = Long.parseLong(text);
        return PidFiles.isWriterRunning(file, pid, "pgpool")
                ? new ProcessSight.Running(pid)
                : new ProcessSight.Gone(pid);
    }

    /// Whether the pgpool surely does not run: neither its process nor one that a killed pgpool left behind.
    public boolean isStopped() {
        boolean gone =
                switch (process()) {
                    case ProcessSight.NoPid _, ProcessSight.Gone _ -> true;
                    case ProcessSight.Running _, ProcessSight.NotWatched _ -> false;
                };
        return gone
                && switch (port()) {
                    case REFUSED, NOT_WATCHED -> true;
                    case ACCEPTED, SILENT, UNSEEN -> false;
                };
    }

    /// Whether the program that accepts connections on the port is not Pgpool-II. A proxy such as HAProxy answers in the same way.
    /// The PID file alone is no proof, because Pgpool-II may write it elsewhere or run in a container.
    public boolean isOtherProgram() {
        ProcessSight process = process();
        return (process instanceof ProcessSight.NoPid || process instanceof ProcessSight.Gone)
                && !settings.otherSockets().isEmpty()
                && settings.otherSockets().stream().allMatch(LocalPgpoolProbe::hasNoListener);
    }

    private static boolean hasNoListener(SocketAddress socket) {
        if (socket instanceof InetSocketAddress named) {
            return sight(
                            new InetSocketAddress(named.getHostString(), named.getPort()),
                            LifecheckLimits.LOCAL_CONNECT_MAX)
                    == PortSight.REFUSED;
        }
        try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            channel.configureBlocking(false);
            channel.connect(socket);
            return false;
        } catch (ConnectException _) {
            return true;
        } catch (IOException _) {
            return socket instanceof UnixDomainSocketAddress file
                    && Files.notExists(file.getPath());
        }
    }

    /// Whether pgpool answers neither a client nor a PCP tool, though its kernel accepts their connections. One that has no
    /// free process for a client still answers over PCP.
    public boolean hangs() {
        return settings.port() != 0
                && settings.pcpPort() != 0
                && ignoresClients()
                && settings.pcpIsMute()
                        .orElse(() ->
                                isMute(
                                        new InetSocketAddress(
                                                InetAddress.getLoopbackAddress(),
                                                settings.pcpPort()),
                                        LocalPgpoolProbe::askForSalt))
                        .getAsBoolean();
    }

    /// Whether pgpool leaves a new client without an answer.
    public boolean ignoresClients() {
        return isMute(new InetSocketAddress(settings.host(), settings.port()), greeting::exchange);
    }

    /// Whether pgpool refuses a new client with the SQLSTATE `too_many_connections`, which it does before any login.
    public boolean refusesAsFull() {
        var full = new AtomicBoolean();
        boolean _ =
                isMute(
                        new InetSocketAddress(settings.host(), settings.port()),
                        socket -> {
                            if (greeting.exchange(socket) == 'E') {
                                InputStream error = socket.getInputStream();
                                full.set(
                                        new String(
                                                        error.readNBytes(error.available()),
                                                        StandardCharsets.ISO_8859_1)
                                                .contains("C53300\0"));
                            }
                        });
        return full.get();
    }

    /// Whether pgpool accepts a request for TLS; empty if it gives neither answer. It logs the missing handshake.
    public Optional<Boolean> offersTls() {
        var answer = new AtomicInteger();
        boolean _ =
                isMute(
                        new InetSocketAddress(settings.host(), settings.port()),
                        socket -> answer.set(new QuietGreeting().exchange(socket)));
        return Optional.of(answer.get() == 'S').filter(yes -> yes || answer.get() == 'N');
    }

    private static void askForSalt(Socket socket) throws IOException {
        socket.getOutputStream().write(SALT_REQUEST);
        int _ = socket.getInputStream().read();
        discardRest(socket);
        socket.getOutputStream().write(GOODBYE);
    }

    /// A socket that is closed with unread data resets the connection.
    private static void discardRest(Socket socket) throws IOException {
        InputStream answer = socket.getInputStream();
        answer.skipNBytes(answer.available());
    }

    private static boolean isMute(InetSocketAddress port, Exchange exchange) {
        int millis = (int) LifecheckLimits.HANG_ANSWER_MAX.toMillis();
        try (Socket socket = new Socket()) {
            socket.setSoTimeout(millis);
            socket.connect(port, millis);
            exchange.make(socket);
            discardRest(socket);
            return false;
        } catch (SocketTimeoutException _) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /// Connects to the port and closes the connection at once.
    public PortSight port() {
        if (settings.port() == 0) {
            return PortSight.NOT_WATCHED;
        }
        return sight(
                new InetSocketAddress(settings.host(), settings.port()),
                LifecheckLimits.LOCAL_CONNECT_MAX);
    }

    /// Tries to connect to `port`.
    static PortSight sight(InetSocketAddress port, Duration limit) {
        try (Socket socket = new Socket()) {
            socket.connect(port, (int) Math.max(1, limit.toMillis()));
            return PortSight.ACCEPTED;
        } catch (ConnectException _) {
            return PortSight.REFUSED;
        } catch (SocketTimeoutException | NoRouteToHostException _) {
            return PortSight.SILENT;
        } catch (IOException _) {
            return PortSight.UNSEEN;
        }
    }
}
