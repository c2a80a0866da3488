package org.pgwatchdog.daemon.readiness;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.pgwatchdog.bridge.conf.BridgeSettings;
import org.pgwatchdog.bridge.conf.ConfEntry;
import org.pgwatchdog.bridge.conf.PgpoolConf;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.bridge.health.BackendTarget;
import org.pgwatchdog.bridge.health.Login;
import org.pgwatchdog.bridge.pcp.PcpOutcome;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.daemon.bridge.BackendTargets;
import org.pgwatchdog.daemon.bridge.DatabaseDriver;
import org.pgwatchdog.daemon.failover.DerivedLogins;
import org.pgwatchdog.daemon.placement.BackendHosts;
import org.pgwatchdog.daemon.servicefiles.PoolFileErrors;
import org.pgwatchdog.daemon.wiring.LifecheckWiring;
import org.pgwatchdog.daemon.wiring.RunOptions;
import org.pgwatchdog.replication.Expiry;
import org.pgwatchdog.replication.ServerReadiness;
import org.pgwatchdog.replication.fitness.FindingKind;
import org.pgwatchdog.replication.rules.ClusterView;
import org.pgwatchdog.replication.rules.HostFinding;
import org.pgwatchdog.replication.rules.HostFinding.Result;
import org.pgwatchdog.replication.rules.HostFinding.Step;
import org.pgwatchdog.session.FailureKind;
import org.pgwatchdog.session.LoginLine;
import org.pgwatchdog.session.LoginTarget;
import org.pgwatchdog.session.PgSession;
import org.pgwatchdog.session.SessionException;

/// Checks whether the Pgpool-II of this host would serve clients after a failover. Blocks, with a limit.
///
/// @param settings as the files have them now, because Pgpool-II may have been reloaded without pgwatchdog
record PoolReadiness(
        WatchdogSettings settings, PgpoolConf conf, RunOptions options, PoolFileErrors defects) {
    private static final Duration LIMIT = Duration.ofSeconds(3);

    /// The SQLSTATE with which a standby refuses a serializable transaction.
    private static final String NOT_ON_A_STANDBY = "0A000";

    /// The files on which the results depend.
    List<Path> files() {
        BridgeSettings bridge = settings.bridge();
        List<Path> files = new ArrayList<>(conf.files());
        files.addAll(
                List.of(
                        settings.local().pidFile(),
                        bridge.pcpConf(),
                        bridge.pcpPassfile().orElse(options.pcpPassfile())));
        Stream.of(
                        bridge.passwordFile(),
                        options.keyFile(),
                        accessRules(),
                        tlsFile("ssl_cert"),
                        tlsFile("ssl_key"))
                .flatMap(Optional::stream)
                .forEach(files::add);
        conf.entries().stream()
                .map(ConfEntry::value)
                .filter(value -> value.startsWith("file:/"))
                .forEach(value -> files.add(Path.of(value.substring("file:".length()))));
        return files;
    }

    ClientAccess access() throws IOException {
        return ClientAccess.read(
                conf.isOn("ssl", false) && defects.missingTls(conf).isEmpty(),
                accessRules(),
                settings.bridge().passwordFile(),
                options.keyFile());
    }

    /// How the nodes that do not run on the primary's host connect to PostgreSQL.
    ServerReadiness.Clients clients(int primary) {
        List<InetAddress> addresses = new ArrayList<>();
        settings.bridge().backends().stream()
                .filter(one -> one.isUsed() && one.id() != primary)
                .forEach(one -> addresses.addAll(BackendHosts.addressesOf(one.host())));
        boolean verifies =
                Stream.of("ssl_ca_cert", "ssl_ca_cert_dir")
                        .anyMatch(key -> !conf.value(key).orElse("").isEmpty());
        return new ServerReadiness.Clients(
                DerivedLogins.checkUsers(settings.bridge()),
                addresses,
                conf.isOn("ssl", false),
                conf.isOn("ssl", false) && verifies);
    }

    List<HostFinding> check(ClusterView view) {
        BackendTargets all =
                BackendTargets.of(
                        settings.bridge(),
                        new DatabaseDriver.Secrets(options.keyFile(), options.pcpPassfile()));
        List<BackendTarget> standbys =
                all.targets().stream()
                        .filter(one -> view.isAttached(one.id()) && one.id() != view.primary())
                        .toList();
        List<Optional<HostFinding>> found =
                new ArrayList<>(
                        Task.each(
                                "readiness-login",
                                standbys,
                                standbys.size(),
                                one -> logins(one, all.replication())));
        found.addAll(
                List.of(
                        pcp(view),
                        rules().ofPoolAddresses(),
                        defect(),
                        tlsFile("ssl_cert").flatMap(this::expiryOf)));
        return found.stream().flatMap(Optional::stream).toList();
    }

    /// Missing TLS is only a warning, because the clients may not use it. [ClientAccess] compares it with the leader.
    private Optional<HostFinding> defect() {
        return defects.missingRules(conf)
                .map(cause ->
                        FindingKind.POOL_CANNOT_SERVE.onHost(
                                cause, "correct the file, and reload Pgpool-II"))
                .or(() ->
                        defects.missingTls(conf)
                                .map(cause ->
                                        FindingKind.WOULD_NOT_RESTART.onHost(
                                                cause,
                                                "see the log of Pgpool-II, correct the certificate or the key, and restart Pgpool-II")))
                .or(() ->
                        defects.afterRestart(conf)
                                .map(cause ->
                                        FindingKind.WOULD_NOT_RESTART.onHost(
                                                cause, "correct that on its host")));
    }

    private Optional<HostFinding> logins(BackendTarget target, Login search) {
        Login health = target.login();
        boolean same =
                health.user().equals(search.user())
                        && health.database().equals(search.database())
                        && health.password().configured().equals(search.password().configured());
        Optional<HostFinding> found =
                search.isPossible()
                        ? login(target, search, "sr_check", "SELECT pg_catalog.pg_is_in_recovery()")
                        : Optional.empty();
        if (rules().ofRefusedRoleCheck() == FindingKind.CHECK_LOGIN_REFUSED) {
            found = found.map(one -> one.result() == Result.FAILS ? harmless(one) : one);
        }
        if (found.isPresent() || same || !target.isChecked()) {
            return found;
        }
        return login(target, health, "health_check", "SELECT 1")
                .map(one ->
                        rules().ofRefusedHealthCheck() == FindingKind.CHECK_LOGIN_REFUSED
                                ? harmless(one)
                                : one);
    }

    private static HostFinding harmless(HostFinding refusal) {
        return FindingKind.CHECK_LOGIN_REFUSED.onBackend(
                refusal.backend(), refusal.trouble().cause(), refusal.trouble().remedy());
    }

    private Optional<HostFinding> login(
            BackendTarget target, Login as, String check, String query) {
        LoginTarget login =
                new LoginTarget(
                        target.host(),
                        target.port(),
                        as.database(),
                        as.user(),
                        as.password(),
                        "pgwatchdog_readiness");
        try (LoginLine line = new LoginLine("readiness", login, LoginTarget.Limits.of(LIMIT));
                PgSession session = line.open()) {
            session.ask(query, LIMIT);
            return Optional.empty();
        } catch (SessionException e) {
            String who = "the " + check + "_user of " + name() + ": " + e.getMessage();
            if (e.sqlState().equals(Optional.of(NOT_ON_A_STANDBY))) {
                return Optional.of(
                        FindingKind.CHECK_LOGIN_REFUSED.onBackend(
                                target.id(),
                                "until it is promoted, backend " + target.id() + " refuses " + who,
                                "set default_transaction_isolation = 'read committed' for the role "
                                        + as.user()));
            }
            return Optional.of(
                    e.kind() == FailureKind.REFUSES
                            ? FindingKind.BACKEND_REFUSES_POOL.onBackend(
                                    target.id(),
                                    "backend " + target.id() + " refuses " + who,
                                    "check pg_hba.conf of that backend, and the password, VALID UNTIL and privileges of the role "
                                            + as.user())
                            : HostFinding.unchecked(
                                    Step.SERVE,
                                    target.id(),
                                    "backend " + target.id() + " could not be queried as " + who));
        }
    }

    private Optional<HostFinding> pcp(ClusterView view) {
        if (settings.bridge().pcpUser().isEmpty()) {
            return Optional.empty();
        }
        PcpOutcome<Integer> outcome =
                LifecheckWiring.pcpOf(settings.bridge(), options.pcpPassfile(), LIMIT).nodeCount();
        if (outcome instanceof PcpOutcome.Done<Integer>(Integer count)) {
            return view.attached().stream()
                    .filter(id -> id >= count)
                    .sorted()
                    .findFirst()
                    .map(id ->
                            FindingKind.POOL_LACKS_BACKEND.onBackend(
                                    id,
                                    name() + " does not know backend " + id,
                                    "add it to pgpool.conf, and reload Pgpool-II"));
        }
        return Optional.of(rules().ofPcpFailure(outcome));
    }

    /// Pgpool-II reads its certificate only when it starts. If the file has changed since, it is asked for the one that it uses.
    private Optional<HostFinding> expiryOf(Path file) {
        try {
            List<X509Certificate> chain = new ArrayList<>(Expiry.certificatesIn(file));
            FileTime changed = (FileTime) Files.getAttribute(file, "unix:ctime");
            if (changed.toMillis() > settings.local().pidFile().toFile().lastModified()) {
                chain.addAll(
                        PresentedCertificates.of(
                                LifecheckWiring.localOf(settings).host(), settings.local().port()));
            }
            return Expiry.ofChain(
                    chain, Instant.now(), name(), "renew " + file + ", and restart Pgpool-II");
        } catch (IOException e) {
            return Optional.of(
                    HostFinding.unchecked(
                            Step.SERVE,
                            HostFinding.ANY,
                            "the TLS certificate of "
                                    + name()
                                    + " could not be checked: "
                                    + e.getMessage()));
        }
    }

    private Optional<Path> tlsFile(String key) {
        return conf.value(key)
                .filter(name -> conf.isOn("ssl", false) && !name.isEmpty())
                .map(conf.directory()::resolve);
    }

    private Optional<Path> accessRules() {
        return Optional.of(conf.directory().resolve("pool_hba.conf"))
                .filter(_ -> conf.isOn("enable_pool_hba", false));
    }

    private String name() {
        return rules().pool();
    }

    private ServiceFindings rules() {
        return new ServiceFindings(settings);
    }
}
