package org.pgwatchdog.daemon.servicefiles;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.bridge.conf.ConfEdit;
import org.pgwatchdog.bridge.conf.ConfEntry;
import org.pgwatchdog.bridge.conf.ConfSource;
import org.pgwatchdog.bridge.conf.PgpoolConf;
import org.pgwatchdog.bridge.conf.SettingsResult;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.command.Account;
import org.pgwatchdog.daemon.failover.DerivedLogins;
import org.pgwatchdog.daemon.members.MemberLines;
import org.pgwatchdog.daemon.placement.BackendHosts;
import org.pgwatchdog.daemon.servicefiles.ServiceState.PoolRun;
import org.pgwatchdog.replication.parameters.Confidential;

/// Changes that are valid on this host, but have not been made yet. One thread.
public final class CheckedChange {
    /// Pgpool-II starts all of its processes at once, so a mistyped number could exhaust every host.
    public static final int POOL_PROCESSES_MAX = 5001;

    /// Each process of Pgpool-II allocates 2 kB for each entry in one piece, which fails at 1 GB.
    private static final int RELATIONS_MAX = 100_000;

    /// Further differences are only counted.
    private static final int DIFFERENCES_MAX = 100;

    private final ServiceHost host;
    private final ServiceTexts texts;
    private final List<FileEdits.Assignment> assignments = new ArrayList<>();
    private final List<ServiceChange> passwords = new ArrayList<>();
    private final List<String> differences = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private FileEdits.@Nullable Replacement rules;
    private final boolean needsRestart;

    /// Validates the changes together. Blocks, with a limit.
    ///
    /// @throws IOException with the reason why they are refused
    CheckedChange(ServiceHost host, ServiceTexts texts, PoolRun pool, List<ServiceChange> changes)
            throws IOException {
        this.host = host;
        this.texts = texts;
        for (ServiceChange change : changes) {
            if (!change.value().equals(texts.value(change.item()))) {
                switch (change.item().type()) {
                    case PARAMETER -> addParameter(change.item().name(), change.value());
                    case RULES -> addRules(change.value().orElse(""));
                    case PASSWORD -> addPassword(change);
                }
            }
        }
        boolean encrypts =
                changes.stream()
                        .filter(one -> one.item().type() == Item.Type.PASSWORD)
                        .flatMap(one -> one.value().stream())
                        .anyMatch(PoolPasswords::isEncrypted);
        if (!passwords.isEmpty()) {
            requireChangeablePasswords(encrypts);
        }
        tryInPool();
        // An unchanged value can still be waiting for a restart.
        List<ServiceChange> parameters =
                changes.stream().filter(one -> one.item().type() == Item.Type.PARAMETER).toList();
        boolean restartsDaemon =
                !parameters.isEmpty()
                        && tryInDaemon(parameters.stream().map(one -> one.item().name()).toList());
        needsRestart =
                restartsDaemon
                        || (encrypts && !host.poolHasKey())
                        || parameters.stream()
                                .anyMatch(one ->
                                        host.isForPool(one.item().name())
                                                && pool.needsRestart(
                                                        one.item().name(), one.value()));
    }

    private void addParameter(String name, Optional<String> value) throws IOException {
        Optional<String> objection = SettableParameters.objectionTo(name, value.orElse(""));
        if (objection.isPresent()) {
            throw new IOException(objection.get());
        }
        if (SettableParameters.isCommand(name)
                && !value.orElse("").isEmpty()
                && Account.isProcessRoot()) {
            throw new IOException(
                    "pgwatchdog runs as root on this host, so "
                            + name
                            + " can be changed only in its file");
        }
        if (isOfFormerMember(name, host.settings().get())) {
            throw new IOException(name + " refers to a backend that the cluster does not have");
        }
        boolean forPool = host.isForPool(name);
        Optional<ConfSource> source =
                texts.all()
                        .find(name)
                        .map(ConfEntry::source)
                        .filter(where ->
                                !where.file().equals(fileFor(forPool))
                                        && (forPool
                                                || !texts.pool().files().contains(where.file())));
        if (source.isPresent()) {
            throw new IOException(
                    source.get()
                            + " sets "
                            + name
                            + ", which belongs into "
                            + fileFor(forPool)
                            + "; move that line");
        }
        assignments.add(new FileEdits.Assignment(name, forPool, value.orElse(null)));
        texts.value(Item.parameter(name)).ifPresent(old -> differences.add("- " + line(name, old)));
        value.ifPresent(wanted -> differences.add("+ " + line(name, wanted)));
    }

    /// Whether a parameter has the number of a backend that does not exist.
    public static boolean isOfFormerMember(String name, WatchdogSettings settings) {
        return MemberLines.isOfOtherHost(
                name,
                id ->
                        settings.bridge().backends().stream()
                                .anyMatch(one -> one.id() == id && one.isUsed()));
    }

    private Path fileFor(boolean forPool) {
        return forPool ? host.options().files().getFirst() : host.options().files().getLast();
    }

    private static String line(String name, String value) {
        return name
                + " = "
                + (Confidential.isSecret(name, value)
                        ? Confidential.shown(name, value)
                        : ConfEdit.written(value));
    }

    private void addRules(String other) throws IOException {
        String present = texts.value(Item.RULES).orElse("");
        String wanted = PoolHba.keepingChecks(other, present);
        PoolHba.requireValid(wanted);
        host.requirePoolReads(ServiceHost.RULES_OPTION, ServiceTexts.rulesFile(texts.all()));
        WatchdogSettings settings = host.settings().get();
        List<InetAddress> addresses = new ArrayList<>(List.of(InetAddress.getLoopbackAddress()));
        settings.cluster()
                .nodes()
                .forEach(node -> addresses.addAll(BackendHosts.addressesOf(node.host())));
        PoolHba.requireChecks(
                present, wanted, DerivedLogins.checkUsers(settings.bridge()), addresses);
        if (!wanted.equals(present)) {
            rules = FileEdits.Replacement.of(present, wanted);
            differences.addAll(PoolHba.differences(present, wanted));
        }
    }

    private void addPassword(ServiceChange change) throws IOException {
        if (host.settings().get().bridge().passwordFile().isEmpty()) {
            throw new IOException("pool_passwd is turned off in pgpool.conf");
        }
        PoolPasswords.requirePortable(change.item().name(), change.value().orElse(""));
        passwords.add(change);
        differences.add(
                (change.value().isEmpty()
                                ? "- "
                                : texts.value(change.item()).isEmpty()
                                        ? "+ "
                                        : "  a new password in ")
                        + change.item());
    }

    private void requireChangeablePasswords(boolean encrypts) throws IOException {
        texts.passwords().requireChangeable(encrypts);
        // Up to 4.3.12, 4.4.9 and 4.5.4, a reload opens that file again only with enable_pool_hba.
        Path file = host.settings().get().bridge().passwordFile().orElseThrow();
        if (!texts.pool().isOn("enable_pool_hba", false)
                && host.traces().readsPredecessorOf(file)) {
            throw new IOException(
                    file
                            + " has been replaced, but Pgpool-II still reads the old file; restart Pgpool-II on this host");
        }
        if (encrypts) {
            host.requirePoolReads(ServiceHost.KEY_OPTION, host.options().keyFile().orElseThrow());
        }
    }

    private void tryInPool() throws IOException {
        List<FileEdits.Assignment> forPool =
                assignments.stream().filter(FileEdits.Assignment::forPool).toList();
        if (forPool.isEmpty()) {
            return;
        }
        PgpoolConf conf = texts.pool().withEntries(entriesAfter(texts.pool(), forPool));
        new PoolTrial(host.poolProgram(), host.settings().get().control().stateDirectory())
                .run(
                        conf.entries(),
                        forPool.stream()
                                .filter(one -> one.value() != null)
                                .map(FileEdits.Assignment::name)
                                .toList());
        if (forPool.stream()
                .anyMatch(one ->
                        one.name().matches("num_init_children|reserved_connections|max_pool"))) {
            requireRoomForClients(conf);
        }
        if (forPool.stream().anyMatch(one -> one.name().equals("relcache_size"))) {
            requireRoomForRelations(conf);
        }
        Optional<String> defect =
                new PoolFileErrors(host.settings(), host.options().keyFile()).ofCache(conf);
        if (defect.isPresent()
                && forPool.stream().anyMatch(one -> one.name().matches("mem(ory_|q)cache_.*"))) {
            throw new IOException(defect.get());
        }
    }

    /// Pgpool-II accepts these values, and then serves nobody.
    private static void requireRoomForClients(PgpoolConf conf) throws IOException {
        int processes = number(conf, "num_init_children", 32);
        if (processes > POOL_PROCESSES_MAX
                || processes <= number(conf, "reserved_connections", 0)
                || number(conf, "max_pool", 4) < 1) {
            throw new IOException(
                    "num_init_children must be higher than reserved_connections and at most "
                            + POOL_PROCESSES_MAX
                            + ", and max_pool must be at least 1");
        }
    }

    /// Pgpool-II accepts zero, and its processes then crash at their first lookup.
    private static void requireRoomForRelations(PgpoolConf conf) throws IOException {
        int size = number(conf, "relcache_size", 256);
        if (size < 1 || size > RELATIONS_MAX) {
            throw new IOException("relcache_size must be between 1 and " + RELATIONS_MAX);
        }
    }

    /// The value of a whole number that Pgpool-II has accepted.
    public static int number(PgpoolConf conf, String name, int byDefault) throws IOException {
        try {
            return conf.value(name).map(String::strip).map(Integer::decode).orElse(byDefault);
        } catch (NumberFormatException e) {
            throw new IOException(name + " must be a whole number", e);
        }
    }

    /// Returns whether the daemon needs a restart for one of these parameters.
    private boolean tryInDaemon(List<String> names) throws IOException {
        SettingsResult.Loaded loaded =
                host.load(texts.all().withEntries(entriesAfter(texts.all(), assignments)));
        loaded.warnings().stream()
                .filter(one -> names.contains(one.key()))
                .map(ServiceHost::describe)
                .forEach(warnings::add);
        for (FileEdits.Assignment one : assignments) {
            if (SettableParameters.isListener(one.name())) {
                ListenerPorts.requireFree(one.name(), host.settings().get(), loaded.settings());
            }
        }
        return host.daemon().compare(loaded.settings()).needRestart().stream()
                .anyMatch(names::contains);
    }

    private List<ConfEntry> entriesAfter(PgpoolConf conf, List<FileEdits.Assignment> changes) {
        List<ConfEntry> entries = new ArrayList<>(conf.entries());
        for (FileEdits.Assignment one : changes) {
            Path file = fileFor(one.forPool());
            entries.removeIf(
                    entry -> entry.key().equals(one.name()) && entry.source().file().equals(file));
            Optional.ofNullable(one.value())
                    .ifPresent(value ->
                            entries.add(new ConfEntry(one.name(), value, new ConfSource(file, 0))));
        }
        return entries;
    }

    /// One line for each difference, without secrets; empty if the files need no change.
    public List<String> differences() {
        return differences.size() <= DIFFERENCES_MAX
                ? List.copyOf(differences)
                : Stream.concat(
                                differences.stream().limit(DIFFERENCES_MAX),
                                Stream.of(
                                        "  and "
                                                + (differences.size() - DIFFERENCES_MAX)
                                                + " more"))
                        .toList();
    }

    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    /// Whether a service uses a new value only after a restart.
    public boolean needsRestart() {
        return needsRestart;
    }

    /// Requires that root would write the files.
    public void requireWritable() throws IOException {
        String text = texts.passwords().text();
        var edits =
                new FileEdits(
                        assignments,
                        rules,
                        passwords.isEmpty() ? null : FileEdits.Replacement.of(text, text),
                        true);
        if (!edits.isEmpty()) {
            host.root().write(edits);
        }
    }

    /// Encrypts the passwords, for which it may create `.pgpoolkey`.
    FileEdits edits() throws IOException {
        PoolPasswords file = texts.passwords();
        for (ServiceChange change : passwords) {
            file = file.with(change.item().name(), change.value());
        }
        return new FileEdits(
                assignments,
                rules,
                passwords.isEmpty()
                        ? null
                        : FileEdits.Replacement.of(texts.passwords().text(), file.text()),
                false);
    }
}
