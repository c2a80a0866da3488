package org.pgwatchdog.daemon.servicefiles;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pgwatchdog.bridge.conf.ConfEntry;
import org.pgwatchdog.bridge.conf.SettingsDiff;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.daemon.parameters.NodeParameters;
import org.pgwatchdog.daemon.servicefiles.ServiceState.PoolRun;
import org.pgwatchdog.replication.parameters.Confidential;

/// Reads and changes the files of this host, and follows which values the running services use. Blocks, with a limit. Not thread-safe.
public final class LocalServices {
    private final ServiceHost host;
    private final ServiceState state;
    private final PoolFileErrors defects;

    /// The files at the start of this daemon, which are its last good configuration.
    private Map<Item, String> atStart = Map.of();

    private List<Path> files;

    /// Whether Pgpool-II may have read its files before the last change. One that is starting cannot be reloaded yet.
    private boolean isReloadDue;

    public LocalServices(ServiceHost host, Path stateFile) {
        this.host = host;
        this.state = new ServiceState(stateFile);
        this.defects = new PoolFileErrors(host.settings(), host.options().keyFile());
        this.files = host.options().files();
    }

    public ServiceState state() {
        return state;
    }

    /// Changes whenever one of the files does, and when Pgpool-II starts or stops. Reads no file.
    public List<Instant> versions() {
        return Stream.concat(files.stream(), Stream.of(host.traces().pidFile()))
                .map(ServiceHost::modified)
                .toList();
    }

    /// Reads the files, and notices a new run of Pgpool-II.
    public ServiceTexts read() throws IOException {
        WatchdogSettings settings = host.settings().get();
        ServiceTexts texts = ServiceTexts.read(host.options(), settings);
        files =
                Stream.of(
                                texts.all().files().stream(),
                                Stream.of(ServiceTexts.rulesFile(texts.all())),
                                settings.bridge().passwordFile().stream())
                        .flatMap(some -> some)
                        .toList();
        if (atStart.isEmpty()) {
            atStart = texts.values();
        }

        state.setPool(runOfPool(texts));
        return texts;
    }

    /// If the files have changed since the start of a run that was not seen before, it is assumed to have the last known values.
    private PoolRun runOfPool(ServiceTexts texts) {
        Optional<Instant> start = host.poolStart();
        String id = start.map(Instant::toString).orElse("");
        boolean hasChanged =
                start.filter(time ->
                                texts.pool().files().stream()
                                        .anyMatch(file -> ServiceHost.modified(file).isAfter(time)))
                        .isPresent();
        return new PoolRun(
                id,
                state.pool()
                        .filter(known ->
                                start.isPresent() && (hasChanged || known.start().equals(id)))
                        .map(PoolRun::values)
                        .orElseGet(texts::poolParameters));
    }

    /// Validates changes of these files.
    public CheckedChange check(ServiceTexts texts, List<ServiceChange> changes) throws IOException {
        return new CheckedChange(host, texts, state.pool().orElseThrow(), changes);
    }

    /// Changes the files, and reloads both services. They are reloaded even without a change, because an earlier command may have been interrupted.
    public void apply(CheckedChange change) throws IOException {
        state.save();
        FileEdits edits = change.edits();
        if (!edits.isEmpty()) {
            host.root().write(edits);
        }
        reload();
    }

    /// Has both services read the files again.
    public void reload() throws IOException {
        isReloadDue = true;
        completeReload();
        ServiceTexts texts = read();
        PoolRun run = state.pool().orElseThrow();
        Map<String, String> values = new TreeMap<>(run.values());
        texts.poolParameters()
                .forEach((name, value) -> {
                    if (!SettableParameters.needsStartOfPool(name)) {
                        values.put(name, value);
                    }
                });
        state.setPool(new PoolRun(run.start(), values));
        if (!diff(texts).applied().isEmpty()) {
            host.daemon().reload();
        }
    }

    /// Reloads Pgpool-II if that is due and possible now.
    public void completeReload() {
        if (isReloadDue && !host.traces().occupancy().isEmpty()) {
            isReloadDue = false;
            host.traces().reload();
        }
    }

    private SettingsDiff diff(ServiceTexts texts) throws IOException {
        return host.daemon().compare(host.load(texts.all()).settings());
    }

    /// Finds the changes that a running service does not use yet.
    ///
    /// @param texts the result of the last [#read]
    /// @throws IOException if the files are invalid
    public PendingRestarts pending(ServiceTexts texts) throws IOException {
        PoolRun run = state.pool().orElseThrow();
        Map<String, String> written = texts.poolParameters();
        List<String> pool =
                Stream.concat(run.values().keySet().stream(), written.keySet().stream())
                        .filter(name ->
                                run.needsRestart(name, Optional.ofNullable(written.get(name)))
                                        && !CheckedChange.isOfFormerMember(
                                                name, host.settings().get()))
                        .distinct()
                        .sorted()
                        .collect(Collectors.toCollection(ArrayList::new));
        if (!host.poolHasKey()
                && texts.values().entrySet().stream()
                        .anyMatch(one ->
                                one.getKey().type() == Item.Type.PASSWORD
                                        && PoolPasswords.isEncrypted(one.getValue()))) {
            pool.add(PendingRestarts.KEY);
        }
        List<String> daemon = diff(texts).needRestart();
        return new PendingRestarts(
                pool,
                daemon.stream().filter(SettableParameters::contains).toList(),
                daemon.stream()
                        .filter(name -> SettableParameters.dangerOf(name).isPresent())
                        .toList());
    }

    /// Why a rolling restart must not continue: this Pgpool-II would not serve its clients after its pending restart, or does not
    /// serve them now. The virtual IP could otherwise move here.
    public Optional<String> restartObstacle(ServiceTexts texts, PendingRestarts pending) {
        return pending.pool().isEmpty()
                ? defects.missingRules(texts.pool())
                        .or(() -> defects.missingTls(texts.pool()))
                        .map(defect ->
                                defect
                                        + "; correct the file that its log names, and restart Pgpool-II")
                : defects.afterRestart(texts.pool());
    }

    /// The edits that restore the values with which Pgpool-II runs.
    private FileEdits fallbackOfPool(PendingRestarts pending) {
        Map<String, String> used = state.pool().orElseThrow().values();
        return FileEdits.of(
                pending.pool().stream()
                        .filter(SettableParameters::isKnownToPool)
                        .map(name -> new FileEdits.Assignment(name, true, used.get(name)))
                        .toList());
    }

    /// The same for the daemon.
    private FileEdits fallbackOfDaemon(PendingRestarts pending) {
        return FileEdits.of(
                pending.daemon().stream()
                        .map(name ->
                                new FileEdits.Assignment(
                                        name,
                                        host.isForPool(name),
                                        atStart.get(Item.parameter(name))))
                        .toList());
    }

    /// Prepares the pending restarts.
    ///
    /// @param includesDaemon false to restart only Pgpool-II
    public ServiceRestart restart(boolean includesDaemon) throws IOException {
        ServiceTexts texts = read();
        PendingRestarts pending = pending(texts);
        if (includesDaemon && !pending.daemon().isEmpty() && !pending.unsafe().isEmpty()) {
            throw new IOException(
                    "a restart would also apply the manual change of "
                            + String.join(", ", pending.unsafe()));
        }
        if (!pending.pool().isEmpty()) {
            // The fallback would not undo a manual error in another line.
            new PoolTrial(host.poolProgram(), host.settings().get().control().stateDirectory())
                    .run(texts.pool().entries(), List.of());
            Optional<String> defect = defects.afterRestart(texts.pool());
            if (defect.isPresent()) {
                throw new IOException(defect.get());
            }
        }
        host.root().write(fallbackOfPool(pending).asTrial());
        state.save();
        return new ServiceRestart(
                host,
                Optional.of(fallbackOfPool(pending)).filter(_ -> !pending.pool().isEmpty()),
                Optional.of(fallbackOfDaemon(pending))
                        .filter(_ -> includesDaemon && !pending.daemon().isEmpty()));
    }

    /// The values for `config show`: the parameters that should be the same on all hosts of all sites, and the access files.
    public Map<String, String> describe(ServiceTexts texts) throws IOException {
        Map<String, String> values = new TreeMap<>();
        for (ConfEntry entry : texts.all().entries()) {
            if (SettableParameters.contains(entry.key())) {
                values.put(entry.key(), Confidential.shown(entry.key(), entry.value()));
            }
        }
        // These have one spelling, which setup --join uses, too.
        NodeParameters.of(host.load(texts.all()).settings())
                .forOtherSite()
                .values()
                .forEach((name, value) -> {
                    if (texts.all().find(name).isPresent()) {
                        values.put(
                                name,
                                NodeParameters.isConfidential(name)
                                        ? "(not shown, checksum "
                                                + Confidential.checksum(value)
                                                + ")"
                                        : value);
                    }
                });
        texts.value(Item.RULES)
                .map(PoolHba::operatorsRules)
                .ifPresent(rules -> values.put(PoolHba.FILE, summary(rules, "rules")));
        values.put(
                "pool_passwd",
                summary(
                        texts.users().stream()
                                .map(user -> user + ":" + texts.digest(Item.password(user)))
                                .toList(),
                        "users"));
        return values;
    }

    private static String summary(List<String> lines, String unit) {
        return "("
                + unit
                + ": "
                + lines.size()
                + ", checksum "
                + Confidential.checksum(String.join("\n", lines))
                + ")";
    }
}
