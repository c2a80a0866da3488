package org.pgwatchdog.daemon.configuration;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.daemon.servicefiles.CheckedChange;
import org.pgwatchdog.daemon.servicefiles.Item;
import org.pgwatchdog.daemon.servicefiles.LocalServices;
import org.pgwatchdog.daemon.servicefiles.PendingRestarts;
import org.pgwatchdog.daemon.servicefiles.ServiceChange;
import org.pgwatchdog.daemon.servicefiles.ServiceHost;
import org.pgwatchdog.daemon.servicefiles.ServiceRestart;
import org.pgwatchdog.daemon.servicefiles.ServiceTexts;
import org.pgwatchdog.replication.ConfigurationChange.Outcome;
import org.pgwatchdog.replication.configuration.StoredChange;
import org.pgwatchdog.replication.configuration.StoredChanges;
import org.pgwatchdog.replication.rules.HostFinding;
import org.pgwatchdog.replication.step.StepFailure;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the files of pgwatchdog and Pgpool-II on this host up to date with the [ConfigurationStore], and restarts these services on
/// request. Blocks, with a limit. Thread-safe.
final class ServiceKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceKeeper.class);

    /// How often a refused change is tried again.
    private static final Duration RETRY = Duration.ofMinutes(1);

    /// How long a host that has caught up waits for a harmless moment to restart. The restart then stays pending.
    private static final Duration RESTART_WINDOW = Duration.ofMinutes(5);

    /// Further differences are reported when these have been removed.
    private static final int FINDINGS_MAX = 8;

    private final ServiceHost host;
    private final ConfigurationStore store;
    private final Supplier<RestartStanding> standing;
    private final Consumer<String> events;
    private final int node;
    private final LocalServices files;
    private final ServiceReconciler reconciler;
    private final ServiceInheritance inheritance;
    private final Instant started = Instant.now();
    private final AtomicBoolean isRestarting = new AtomicBoolean();

    private List<Object> compared = List.of();
    private TimeLimit retry = new TimeLimit(RETRY);
    private volatile TimeLimit restartWindow = new TimeLimit(Duration.ZERO);
    private volatile List<HostFinding> findings = List.of();
    private volatile Map<String, String> shared = Map.of();
    private volatile String restartFailure = "";

    ServiceKeeper(
            ServiceHost host,
            Path stateFile,
            ConfigurationStore store,
            Supplier<RestartStanding> standing,
            Consumer<String> events) {
        this.host = host;
        this.store = store;
        this.standing = standing;
        this.events = events;
        this.node = host.settings().get().cluster().localId().value();
        this.files = new LocalServices(host, stateFile);
        this.reconciler = new ServiceReconciler(files, node, events);
        this.inheritance = new ServiceInheritance(host, files, reconciler, events);
    }

    /// Validates the changes of a command, and makes and stores them if `apply` is true. The other nodes then get them even if the
    /// command is interrupted.
    synchronized HostResult change(List<StoredChange> changes, boolean apply) {
        if (isRestarting.get()) {
            return HostResult.of(Outcome.refused(node, "a service is being restarted; try again"));
        }
        StoredChanges known = store.changes();
        if (apply
                && changes.stream()
                        .anyMatch(one ->
                                known.replacedBy(one.change())
                                        .filter(other -> other.version() > one.version())
                                        .isPresent())) {
            return HostResult.of(
                    Outcome.refused(
                            node,
                            "a later command has changed " + ServiceRollout.describe(changes)));
        }
        HostResult result = reconciler.change(changes, apply);
        if (apply && result.isAccepted()) {
            boolean _ = store.merge(changes);
            // The next command of a script must see the new findings.
            keepUp();
        }
        return result;
    }

    /// Compares the files with the store if either has changed, and applies what they have missed.
    synchronized void keepUp() {
        if (isRestarting.get()) {
            return;
        }
        files.completeReload();
        List<StoredChange> changes = applicableChanges();
        List<Object> now = List.of(changes, files.versions(), host.settings().get());
        try {
            if (!now.equals(compared) || (retry.spent() && !findings.isEmpty())) {
                compared = now;
                retry = new TimeLimit(RETRY);
                compare(changes);
            }
            if (!restartWindow.spent()) {
                restartIfHarmless();
            }
        } catch (IOException e) {
            // The checks of the host report files that are invalid.
            LOG.debug("could not compare the files of the services: {}", e.toString());
        } finally {
            files.state().save();
        }
    }

    private List<StoredChange> applicableChanges() {
        return store.changes().changes().stream()
                .filter(one -> ServiceChange.of(one).filter(this::applies).isPresent())
                .toList();
    }

    private boolean applies(ServiceChange change) {
        return change.item().type() != Item.Type.PARAMETER
                || !CheckedChange.isOfFormerMember(change.item().name(), host.settings().get());
    }

    private void compare(List<StoredChange> changes) throws IOException {
        ServiceTexts texts = files.read();
        Optional<String> obstacle = changes.isEmpty() ? Optional.empty() : obstacle();
        ServiceReconciler.Result result = reconciler.reconcile(texts, changes, obstacle);
        if (result.applied().stream().anyMatch(one -> one.time().isBefore(started))) {
            restartWindow = new TimeLimit(RESTART_WINDOW);
        }
        if (obstacle.isPresent()) {
            retry = new TimeLimit(Duration.ZERO);
        }
        texts = changes.isEmpty() ? texts : files.read();
        shared = texts.forNewHost();
        findings =
                Stream.concat(
                                files.pending(texts).findings(node).stream(),
                                result.findings().stream().limit(FINDINGS_MAX))
                        .toList();
    }

    /// The primary's host may have a newer manual value, which a joining host must not first replace by the stored one.
    private Optional<String> obstacle() {
        return inheritance.awaitsOffer()
                ? Optional.of("it is waiting for the files of the primary's host")
                : Optional.of(standing.get().obstacle()).filter(text -> !text.isEmpty());
    }

    /// A host that was down has missed the restart of the others, too. It makes up for it as long as it serves no clients.
    private void restartIfHarmless() throws IOException {
        RestartStanding now = standing.get();
        if (now.hasJoined() && !now.leads() && now.obstacle().isEmpty() && !host.poolHasClients()) {
            restartWindow = new TimeLimit(Duration.ZERO);
            restart(now.isSpare());
        }
    }

    /// Whether [#keepUp] should be called again soon. Returns at once.
    boolean isBehind() {
        return isRestarting.get() || !restartWindow.spent();
    }

    /// Begins the pending restarts. [#report] shows their end.
    ///
    /// @param includesDaemon false to restart only Pgpool-II
    synchronized void restart(boolean includesDaemon) throws IOException {
        if (isRestarting.get()) {
            return;
        }
        ServiceRestart restart = files.restart(includesDaemon);
        restartFailure = "";
        isRestarting.set(true);
        var _ =
                Task.run(
                        "service-restart",
                        () -> {
                            try {
                                restart.run(events);
                            } catch (IOException e) {
                                restartFailure = StepFailure.reason(e);
                                events.accept(
                                        "the restart on node "
                                                + node
                                                + " has failed: "
                                                + restartFailure);
                            } finally {
                                isRestarting.set(false);
                            }
                            keepUp();
                        });
    }

    synchronized HostReport report() {
        boolean restarts = isRestarting.get();
        try {
            ServiceTexts texts = files.read();
            PendingRestarts pending = files.pending(texts);
            Optional<String> obstacle =
                    restarts ? Optional.empty() : files.restartObstacle(texts, pending);
            return new HostReport(
                    node,
                    files.describe(texts),
                    texts.users(),
                    pending,
                    "",
                    standing.get().orObstacle(obstacle.orElse("")),
                    restarts,
                    restartFailure);
        } catch (IOException e) {
            return new HostReport(
                    node,
                    Map.of(),
                    List.of(),
                    PendingRestarts.NONE,
                    StepFailure.reason(e),
                    standing.get(),
                    restarts,
                    restartFailure);
        }
    }

    synchronized ServiceTexts read() throws IOException {
        return files.read();
    }

    /// See [ServiceInheritance#isAwaited].
    synchronized boolean awaitsInheritance() {
        return inheritance.isAwaited();
    }

    /// See [ServiceInheritance#offer].
    synchronized List<StoredChange> offer() throws IOException {
        return inheritance.offer(applicableChanges());
    }

    /// See [ServiceInheritance#inherit].
    synchronized void inherit(List<StoredChange> offered) throws IOException {
        compared = List.of();
        inheritance.inherit(
                offered, store.changes(), () -> restartWindow = new TimeLimit(RESTART_WINDOW));
    }

    /// The nodes that this one has seen with a release that applies these changes. Returns at once.
    Set<Integer> upgraded() {
        return files.state().upgraded();
    }

    synchronized void setUpgraded(int other, boolean isUpgraded) {
        files.state().setUpgraded(other, isUpgraded);
        files.state().save();
    }

    /// The result of the last comparison. Returns at once.
    List<HostFinding> findings() {
        return findings;
    }

    /// See [ServiceTexts#forNewHost]. Returns at once.
    Map<String, String> forNewHost() {
        return shared;
    }
}
