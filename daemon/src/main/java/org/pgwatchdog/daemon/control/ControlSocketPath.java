package org.pgwatchdog.daemon.control;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.pgwatchdog.bridge.conf.DaemonPlace;
import org.pgwatchdog.bridge.conf.PgpoolConf;

/// The paths of the control socket and of the spool directory beside it.
public final class ControlSocketPath {
    private ControlSocketPath() {}

    /// The socket that these configuration files name. If they have a syntax error, a daemon can still be running, so the other lines
    /// are used if that socket exists.
    public static Optional<Path> find(List<Path> files, OptionalInt nodeId) {
        PgpoolConf conf = PgpoolConf.read(files);
        return DaemonPlace.inValidLines(conf, nodeId)
                .map(place -> of(place.directory(), place.wdPort()))
                .filter(socket -> conf.problems().isEmpty() || Files.exists(socket));
    }

    /// The path of one node's socket.
    ///
    /// @param wdPort the node's own `wd_port<N>`
    public static Path of(Path directory, int wdPort) {
        return directory.resolve(".s.PGWATCHDOG." + wdPort);
    }

    /// The path of the spool directory that belongs to this socket.
    public static Path noticeBox(Path socket) {
        return socket.resolveSibling(socket.getFileName() + ".notices");
    }
}
