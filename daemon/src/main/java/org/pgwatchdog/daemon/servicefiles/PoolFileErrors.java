package org.pgwatchdog.daemon.servicefiles;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.pgwatchdog.bridge.conf.PgpoolConf;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.daemon.wiring.LifecheckWiring;
import org.pgwatchdog.lifecheck.detect.ProcessSight;
import org.pgwatchdog.lifecheck.probe.LocalPgpoolProbe;
import org.pgwatchdog.replication.hba.HbaFile;
import org.pgwatchdog.replication.hba.HbaFile.Dialect;

/// Finds the errors in spite of which the Pgpool-II of this host starts. It only logs them, and then refuses clients or returns
/// outdated rows. A running Pgpool-II hides such an error, because it keeps its rules and its keys. Blocks, with a limit. Thread-safe.
///
/// The files are not judged if Pgpool-II runs in a container or as another user, because it may then see other files.
public final class PoolFileErrors {
    private static final String CACHE_DIRECTORY = "/var/log/pgpool/oiddir";

    private final Supplier<WatchdogSettings> settings;
    private final Optional<Path> keyFile;

    /// The process that is known to offer TLS. It is not asked again, because it would log the missing handshake.
    private volatile long offersTls;

    /// @param settings returns the settings in force
    /// @param keyFile the `.pgpoolkey` of the daemon
    public PoolFileErrors(Supplier<WatchdogSettings> settings, Optional<Path> keyFile) {
        this.settings = settings;
        this.keyFile = keyFile;
    }

    /// A sentence about what would go wrong after a restart with these files.
    public Optional<String> afterRestart(PgpoolConf conf) {
        return ofRules(conf)
                .map(error -> "refuse all clients after a restart: " + error)
                .or(() -> ofTls(conf).map(error -> "offer no TLS after a restart: " + error))
                .or(() -> ofKey().map(error -> "refuse logins after a restart: " + error))
                .or(() -> ofCache(conf).map(error -> "return outdated rows: " + error))
                .map(effect -> pool() + " would " + effect);
    }

    /// A sentence about the rules, if the running Pgpool-II has not loaded any.
    public Optional<String> missingRules(PgpoolConf conf) {
        return ofRules(conf)
                .filter(_ -> pid().isPresent() && isUnchangedSinceStart(rulesFile(conf)))
                .map(error -> pool() + " refuses all clients: " + error);
    }

    /// A sentence about TLS, if the running Pgpool-II declines it although it has a certificate.
    public Optional<String> missingTls(PgpoolConf conf) {
        Optional<Long> pid = pid().filter(one -> one != offersTls && hasCertificate(conf));
        Optional<Boolean> offers = pid.flatMap(_ -> probe().offersTls());
        if (offers.orElse(false)) {
            offersTls = pid.orElseThrow();
        }
        return offers.filter(yes -> !yes).map(_ -> pool() + " offers no TLS, although ssl is on");
    }

    private Optional<String> ofRules(PgpoolConf conf) {
        if (!conf.isOn("enable_pool_hba", false) || !seesSameFiles()) {
            return Optional.empty();
        }
        Path file = rulesFile(conf);
        try {
            HbaFile parsed = HbaFile.read(Dialect.PGPOOL, file);
            return parsed.poolError()
                    .or(() ->
                            Optional.of(file + " has no rules")
                                    .filter(_ -> parsed.rules().isEmpty()));
        } catch (IOException _) {
            return Optional.of(file + " cannot be read");
        }
    }

    private Path rulesFile(PgpoolConf conf) {
        return ServiceHost.namedFile(process(), ServiceHost.RULES_OPTION)
                .map(Path::of)
                .orElseGet(() -> ServiceTexts.rulesFile(conf));
    }

    private Optional<String> ofTls(PgpoolConf conf) {
        return Stream.of("ssl_cert", "ssl_key", "ssl_ca_cert")
                .flatMap(name -> conf.value(name).filter(value -> !value.isEmpty()).stream())
                .map(conf.directory()::resolve)
                .filter(file -> !Files.isRegularFile(file) || !Files.isReadable(file))
                .findFirst()
                .filter(_ -> hasCertificate(conf) && seesSameFiles())
                .map(file -> file + " is missing, or its user may not read it");
    }

    /// One entry that cannot be decrypted among others is only outdated.
    private Optional<String> ofKey() {
        Optional<Path> file = settings.get().bridge().passwordFile();
        Optional<Path> key =
                ServiceHost.namedFile(process(), ServiceHost.KEY_OPTION)
                        .map(Path::of)
                        .or(() -> keyFile);
        if (file.isEmpty() || key.isEmpty() || !seesSameFiles()) {
            return Optional.empty();
        }
        try {
            String text = ServiceTexts.text(file.get(), StandardCharsets.UTF_8).orElse("");
            return new PoolPasswords(text, key).lacksKey()
                    ? Optional.of(
                            key.get()
                                    + " is missing, unreadable or not the key of the entries in "
                                    + file.get())
                    : Optional.empty();
        } catch (IOException _) {
            return Optional.empty(); // The callers read that file too, and report the error.
        }
    }

    Optional<String> ofCache(PgpoolConf conf) {
        return ofCacheDirectory(conf).filter(_ -> seesSameFiles());
    }

    /// Pgpool-II notes in a directory which tables each cached result depends on. Without it, no write invalidates a result.
    /// The process must run as the user of Pgpool-II.
    public static Optional<String> ofCacheDirectory(PgpoolConf conf) {
        Path directory =
                Path.of("/").resolve(conf.value("memqcache_oiddir").orElse(CACHE_DIRECTORY));
        Path existing = Files.exists(directory) ? directory : directory.resolve("..").normalize();
        return Optional.of(
                        "the query cache needs the directory "
                                + directory
                                + " (memqcache_oiddir); create it for the user of Pgpool-II")
                .filter(_ ->
                        conf.isOn("memory_cache_enabled", false)
                                && conf.isOn("memqcache_auto_cache_invalidation", true)
                                && !(Files.isDirectory(existing) && Files.isWritable(existing)));
    }

    /// Without a certificate, `ssl` affects only the connections to PostgreSQL.
    private static boolean hasCertificate(PgpoolConf conf) {
        return conf.isOn("ssl", false) && !conf.value("ssl_cert").orElse("").isEmpty();
    }

    private boolean isUnchangedSinceStart(Path file) {
        try {
            // Unlike the time of modification, it also shows a new owner or mode.
            var changed = (FileTime) Files.getAttribute(file, "unix:ctime");
            return changed.toInstant()
                    .isBefore(ServiceHost.modified(settings.get().local().pidFile()));
        } catch (IOException _) {
            return false;
        }
    }

    private boolean seesSameFiles() {
        return !(probe().process() instanceof ProcessSight.NotWatched)
                && process()
                        .map(info -> info.user().equals(ProcessHandle.current().info().user()))
                        .orElse(true);
    }

    private Optional<ProcessHandle.Info> process() {
        return pid().flatMap(ProcessHandle::of).map(ProcessHandle::info);
    }

    private Optional<Long> pid() {
        return probe().process() instanceof ProcessSight.Running(long pid)
                ? Optional.of(pid)
                : Optional.empty();
    }

    private LocalPgpoolProbe probe() {
        return new LocalPgpoolProbe(LifecheckWiring.localOf(settings.get()));
    }

    private String pool() {
        return "Pgpool-II on node " + settings.get().cluster().localId();
    }
}
