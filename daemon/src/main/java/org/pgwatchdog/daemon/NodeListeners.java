package org.pgwatchdog.daemon;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.pgwatchdog.bridge.conf.Endpoint;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.daemon.control.ControlServer;
import org.pgwatchdog.daemon.http.DatabaseCheckPort;
import org.pgwatchdog.daemon.http.HttpEndpoint;
import org.pgwatchdog.daemon.http.LeaderPort;
import org.pgwatchdog.daemon.status.NoticeLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// All ports and sockets that a node listens on: for peers and local clients, then for operators and HTTP.
///
/// @param page the port of `http`, if configured
/// @param leader the port for load balancers in front of Pgpool-II, if configured
/// @param checks the same for load balancers in front of PostgreSQL
record NodeListeners(
        ProtocolStack peers,
        ControlServer control,
        HttpEndpoint http,
        Optional<RetryingListener> page,
        Optional<LeaderPort> leader,
        Optional<Checks> checks)
        implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeListeners.class);

    /// The interval at which the files of the Unix sockets are checked.
    private static final long SOCKET_CHECK_SECONDS = 5;

    /// The port of `database_check_listen`, and the listener that opens it.
    record Checks(DatabaseCheckPort port, RetryingListener listener) {
        static Checks of(DatabaseCheckPort port, Endpoint at, NoticeLog notices) {
            return new Checks(
                    port,
                    new RetryingListener(
                            "the health checks of PostgreSQL",
                            () -> port.start(new InetSocketAddress(at.host(), at.port())),
                            notices));
        }

        void close() {
            listener.close();
            port.close();
        }
    }

    /// @param httpListen where the page is, if anywhere
    static NodeListeners of(
            ProtocolStack peers,
            ControlServer control,
            HttpEndpoint http,
            Optional<Endpoint> httpListen,
            Optional<LeaderPort> leader,
            Optional<Checks> checks,
            NoticeLog notices) {
        return new NodeListeners(
                peers,
                control,
                http,
                httpListen.map(at ->
                        new RetryingListener(
                                "its status page and metrics",
                                () -> http.start(new InetSocketAddress(at.host(), at.port())),
                                notices)),
                leader,
                checks);
    }

    /// Opens all of them. Only those without which the node cannot work must be free.
    ///
    /// @throws IOException with one line that names the obstacle and the remedy; the caller must then call [#close]
    void open(WatchdogSettings settings) throws IOException {
        try {
            peers.listen(settings);
        } catch (IOException taken) {
            throw new IOException(
                    taken.getMessage() + "; " + remedy(settings.ipc().socket()), taken);
        }
        control.start();
        page.ifPresent(RetryingListener::open);
        leader.ifPresent(LeaderPort::start);
        checks.map(Checks::listener).ifPresent(RetryingListener::open);
    }

    /// Creates the Unix sockets again whenever their files are removed, until the timer is shut down. Their directory is not created,
    /// because it belongs to PostgreSQL, Pgpool-II or the service manager.
    void keepSockets(ScheduledExecutorService timer) {
        var _ =
                timer.scheduleWithFixedDelay(
                        () -> {
                            boolean _ = Task.tryRun("socket-files", 1, this::restoreSockets);
                        },
                        SOCKET_CHECK_SECONDS,
                        SOCKET_CHECK_SECONDS,
                        TimeUnit.SECONDS);
    }

    private void restoreSockets() {
        try {
            control.restore();
            peers.restoreSocket();
        } catch (IOException e) {
            LOG.debug("could not create a socket again", e);
        }
    }

    /// @param socket that for local clients; its directory mostly belongs to pgpool's user
    static String remedy(Path socket) {
        Path directory = socket.toAbsolutePath().getParent();
        return Files.isWritable(directory)
                ? "is Pgpool-II with use_watchdog = on, or another pgwatchdog, running on this host?"
                : "this process must have write access to "
                        + directory
                        + ", like the user of Pgpool-II";
    }

    @Override
    public void close() {
        peers.close();
        control.close();
        page.ifPresent(RetryingListener::close);
        http.close();
        leader.ifPresent(LeaderPort::close);
        checks.ifPresent(Checks::close);
    }

    /// The address that peers connect to.
    static InetSocketAddress addressOf(WatchdogSettings.Peers peers) throws IOException {
        Optional<String> host = peers.listenAddress();
        return host.isEmpty()
                ? new InetSocketAddress(peers.listenPort())
                : new InetSocketAddress(InetAddress.getByName(host.get()), peers.listenPort());
    }
}
