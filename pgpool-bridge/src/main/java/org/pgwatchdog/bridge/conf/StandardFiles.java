package org.pgwatchdog.bridge.conf;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Finds the configuration of this host's service for commands that are called without a file: the pgpool.conf of the
/// distribution's Pgpool-II, and the file that only pgwatchdog reads, which overrides it. `packaging/notify.sh`
/// searches the same places.
public final class StandardFiles {
    /// The variable that names the pgpool.conf if it is in an unusual place; set in `/etc/pgwatchdog/environment`.
    public static final String PGPOOL_CONF_VARIABLE = "PGPOOL_CONF";

    /// The variable beside it that names the pgpool.conf which pgpool reads, if that is in an unusual place and
    /// [#PGPOOL_CONF_VARIABLE] names its translation.
    public static final String OWN_CONF_VARIABLE = "PGPOOL_OWN_CONF";

    /// The file that only pgwatchdog reads, below the root directory.
    public static final String OWN_FILE = "etc/pgwatchdog/pgwatchdog.conf";

    /// The file with this node's number, beside the first configuration file.
    public static final String NODE_ID_FILE = "pgpool_node_id";

    /// Created by the package or the service (`StateDirectory=`); survives a restart of the host. After the archive was
    /// unpacked it is not there before the first start.
    public static final String STATE_DIRECTORY = "/var/lib/pgwatchdog";

    /// The usual places below the root directory: of Debian and Ubuntu, of RHEL and its derivatives, and of a build
    /// from source.
    private static final List<String> POOL_FILES =
            List.of(
                    "etc/pgpool2/pgpool.conf",
                    "etc/pgpool-II/pgpool.conf",
                    "usr/local/etc/pgpool.conf");

    private StandardFiles() {}

    /// The default directory for sockets: that of Debian's packages if it exists, otherwise that of the original
    /// Pgpool-II.
    public static Path socketDirectory() {
        Path debian = Path.of("/var/run/postgresql");
        return Files.isDirectory(debian) ? debian : Path.of("/tmp");
    }

    /// The existing files of this host, in the order of `-f`; empty if there are none.
    public static List<Path> find() {
        return find(Path.of("/"), System.getenv());
    }

    /// The same below `root`.
    static List<Path> find(Path root, Map<String, String> environment) {
        Optional<Path> pool = pgpoolConf(root, environment);
        Optional<Path> own = Optional.of(root.resolve(OWN_FILE)).filter(Files::exists);
        // The place of the file before there were packages.
        Optional<Path> beside =
                pool.map(file -> file.resolveSibling("pgwatchdog.conf")).filter(Files::exists);
        return Stream.of(pool, own.or(() -> beside)).flatMap(Optional::stream).toList();
    }

    /// The pgpool.conf of this host. If [#PGPOOL_CONF_VARIABLE] names it, it need not exist.
    public static Optional<Path> pgpoolConf() {
        return pgpoolConf(Path.of("/"), System.getenv());
    }

    /// The pgpool.conf that exists in a usual place below `root`.
    public static Optional<Path> pgpoolConf(Path root) {
        return pgpoolConf(root, Map.of());
    }

    /// The file that pgpool itself reads. Where its names are those of 4.1 or earlier, [#PGPOOL_CONF_VARIABLE] names
    /// pgwatchdog's translation of it.
    public static Optional<Path> poolsOwn() {
        return poolsOwn(Path.of("/"), System.getenv());
    }

    static Optional<Path> poolsOwn(Path root, Map<String, String> environment) {
        return pgpoolConf(root, environment)
                .filter(file -> !isTranslation(root, file))
                .or(() -> Optional.ofNullable(environment.get(OWN_CONF_VARIABLE)).map(Path::of))
                .or(() -> pgpoolConf(root));
    }

    /// Whether `pgwatchdog setup` has made this pgpool.conf from the one that pgpool reads.
    public static boolean isTranslation(Path file) {
        return isTranslation(Path.of("/"), file);
    }

    private static boolean isTranslation(Path root, Path file) {
        return file.equals(root.resolve(OWN_FILE).resolveSibling("pgpool.conf"));
    }

    private static Optional<Path> pgpoolConf(Path root, Map<String, String> environment) {
        String named = environment.getOrDefault(PGPOOL_CONF_VARIABLE, "");
        return named.isEmpty()
                ? POOL_FILES.stream().map(root::resolve).filter(Files::exists).findFirst()
                : Optional.of(Path.of(named));
    }
}
