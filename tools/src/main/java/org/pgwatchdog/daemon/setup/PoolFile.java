package org.pgwatchdog.daemon.setup;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.TreeSet;
import org.pgwatchdog.bridge.conf.StandardFiles;
import org.pgwatchdog.daemon.setup.Host.Pool;

/// Finds the pgpool.conf of this host.
final class PoolFile {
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
                    "several pgpools run here, with "
                            + String.join(", ", running.stream().map(Path::toString).toList())
                            + "; say by -f FILE which is meant");
        }
        Optional<Path> found = running.stream().findFirst().or(() -> named(request.root()));
        return existing(
                found.orElseThrow(() ->
                        new SetupRefusal(
                                "this host has no pgpool.conf in the usual places; name it by -f FILE, or"
                                        + " install Pgpool-II first")));
    }

    /// The running pgpool that uses `file`.
    static Optional<Pool> runningWith(Path file, SetupRequest request, Host host) {
        Optional<Path> usual = StandardFiles.pgpoolConf(request.root());
        return host.pools().stream()
                .filter(pool -> pool.conf().or(() -> usual).equals(Optional.of(file)))
                .findFirst();
    }

    private static Optional<Path> named(Path root) {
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
