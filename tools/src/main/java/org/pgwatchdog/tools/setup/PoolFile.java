package org.pgwatchdog.tools.setup;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.pgwatchdog.bridge.conf.StandardFiles;
import org.pgwatchdog.command.CommandOutcome;
import org.pgwatchdog.tools.setup.Host.Pool;

/// Finds the pgpool.conf of this host.
final class PoolFile {
    /// The user of pgpool can choose the arguments of its processes, and must not have root edit an unrelated file that way.
    private static final Pattern USUAL_NAME = Pattern.compile("\\P{Cc}*/pgpool[\\w.-]*\\.conf");

    private PoolFile() {}

    /// The pgpool.conf given by the option, or else that of the running pgpool, or else the one at a usual path.
    static Path find(SetupRequest request, Host host) throws SetupRefusal {
        if (request.poolConf().isPresent()) {
            return existing(request.poolConf().get().toAbsolutePath().normalize());
        }
        TreeSet<Path> running = new TreeSet<>();
        host.pools().forEach(pool -> pool.conf().ifPresent(running::add));
        if (running.size() > 1) {
            throw new SetupRefusal(
                    "several instances of Pgpool-II are running on this host, with "
                            + String.join(", ", running.stream().map(Path::toString).toList())
                            + "; select one with -f FILE");
        }
        Optional<Path> named = named(request.root());
        Optional<Path> found = running.stream().findFirst().or(() -> named);
        if (found.isPresent()
                && !found.equals(named)
                && !USUAL_NAME.matcher(found.get().toString()).matches()) {
            throw new SetupRefusal(
                    "the configuration of pgpool seems to be "
                            + CommandOutcome.printable(found.get().toString())
                            + ", which is an unusual name; if that is correct, confirm it with -f FILE");
        }
        return existing(
                found.orElseThrow(() ->
                        new SetupRefusal(
                                "this host has no pgpool.conf in the usual places; specify it with -f FILE, or install Pgpool-II first")));
    }

    /// The running pgpool that uses `file`.
    static Optional<Pool> runningWith(Path file, SetupRequest request, Host host) {
        Optional<Path> usual = StandardFiles.pgpoolConf(request.root());
        return host.pools().stream()
                .filter(pool -> pool.conf().or(() -> usual).equals(Optional.of(file)))
                .findFirst();
    }

    static Optional<Path> named(Path root) {
        return root.equals(Path.of("/"))
                ? StandardFiles.poolsOwn()
                : StandardFiles.pgpoolConf(root);
    }

    private static Path existing(Path file) throws SetupRefusal {
        if (!Files.isRegularFile(file)) {
            throw new SetupRefusal(file + " does not exist");
        }
        return file;
    }
}
