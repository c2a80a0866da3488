package org.pgwatchdog.bridge.conf;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/// The location of the control socket, on which the daemon listens for pgwatchdog commands. The location is read from
/// the configuration without validating the other settings. This is fast, and it also works with a file that the daemon
/// would reject, such as pgpool.conf without the overrides that the daemon is started with.
///
/// @param directory `control_socket_dir`, else `wd_ipc_socket_dir`, else its default
/// @param wdPort this node's `wd_port<N>`, part of the socket's name
public record DaemonPlace(Path directory, int wdPort) {
    /// Reads `files`; later ones override earlier ones.
    ///
    /// @param files at least one file
    /// @param nodeId the node id of the command line; empty to read the file `pgpool_node_id`
    /// @return empty if the files do not tell it; [WatchdogSettings#load] reports what is wrong
    public static Optional<DaemonPlace> find(List<Path> files, OptionalInt nodeId) {
        PgpoolConf conf = PgpoolConf.read(files);
        return conf.problems().isEmpty() ? inValidLines(conf, nodeId) : Optional.empty();
    }

    /// The same from the lines that can be understood. An invalid line may be meant to name another place.
    public static Optional<DaemonPlace> inValidLines(PgpoolConf conf, OptionalInt nodeId) {
        try {
            Optional<Integer> port =
                    ownPort(conf, nodeId)
                            .flatMap(ValueText::whole)
                            .filter(number -> number.bitLength() < 17 && number.signum() > 0)
                            .map(BigInteger::intValueExact);
            Path directory =
                    value(conf, "control_socket_dir")
                            .or(() -> value(conf, "wd_ipc_socket_dir"))
                            .map(text -> conf.directory().resolve(text).normalize())
                            .orElseGet(StandardFiles::socketDirectory);
            return port.map(number -> new DaemonPlace(directory, number));
        } catch (InvalidPathException | IOException unusable) {
            return Optional.empty();
        }
    }

    /// This node's `wd_port`. The names of 3.x have only one such parameter, and need no node id.
    private static Optional<String> ownPort(PgpoolConf conf, OptionalInt given) throws IOException {
        if (hasOldNames(conf)) {
            Parameter port = LegacyParameters.OWN_WD_PORT;
            return Optional.of(value(conf, port.name()).orElse(port.defaultText()));
        }
        OptionalInt id = given.isPresent() ? given : SettingsLoader.writtenNodeId(conf.directory());
        return id.isPresent() ? value(conf, "wd_port" + id.getAsInt()) : Optional.empty();
    }

    private static boolean hasOldNames(PgpoolConf conf) {
        return LegacyParameters.isMeant(conf)
                && conf.entries().stream()
                        .map(entry -> Parameters.stem(entry.key()))
                        .noneMatch("hostname"::equals);
    }

    private static Optional<String> value(PgpoolConf conf, String key) {
        return conf.value(key).filter(text -> !text.isEmpty());
    }
}
