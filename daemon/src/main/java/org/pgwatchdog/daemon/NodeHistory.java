package org.pgwatchdog.daemon;

import java.nio.file.Path;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.daemon.availability.AvailabilityRecorder;
import org.pgwatchdog.daemon.availability.AvailabilityReport;
import org.pgwatchdog.daemon.availability.ClusterObserver;
import org.pgwatchdog.daemon.explain.BackendErrors;
import org.pgwatchdog.daemon.explain.PrimaryHistorySync;
import org.pgwatchdog.daemon.explain.QuestionQueue;
import org.pgwatchdog.daemon.explain.TakeoverReport;
import org.pgwatchdog.daemon.history.EventStore;
import org.pgwatchdog.daemon.history.StateDirectoryWatch;
import org.pgwatchdog.daemon.peer.PeerRequests;
import org.pgwatchdog.daemon.status.EventHistory;
import org.pgwatchdog.daemon.status.HybridClock;
import org.pgwatchdog.daemon.status.NoticeLog;
import org.pgwatchdog.daemon.status.TakeoverLog;
import org.pgwatchdog.daemon.status.Version;
import org.pgwatchdog.vip.LeftOvers;

/// The history of this node: its events in memory and on disk, the takeovers among them, and the hybrid clock that
/// orders them with other nodes' events. Also answers `pgwatchdog explain`. Thread-safe.
final class NodeHistory implements AutoCloseable {
    private final InstantSource wall = InstantSource.system();
    private final HybridClock clock = new HybridClock(wall);
    private final EventHistory history = new EventHistory(wall, clock);
    private final NoticeLog notices = new NoticeLog(history);
    private final TakeoverLog takeovers;
    private final EventStore store;
    private final StateDirectoryWatch directory;
    private final TakeoverReport takeoverReport;
    private final BackendErrors backendErrors;
    private final HistoryWatch watch;
    private final EventCommand command;

    /// Creates the history of a node with these settings.
    ///
    /// @param begin when the node started
    /// @param cluster returns the core's snapshot, which names the peers to ask
    /// @param peers sends questions to the peers
    NodeHistory(
            WatchdogSettings settings,
            MonotonicTime begin,
            Supplier<CompletableFuture<ClusterSnapshot>> cluster,
            TakeoverReport.Peers peers) {
        Path file =
                EventStore.fileOf(
                        settings.control().stateDirectory(),
                        settings.cluster().localAddress().wdPort());
        this.command = EventCommand.of(settings);
        this.takeovers = new TakeoverLog(wall, begin, history::add);
        this.store =
                new EventStore(file, problem -> notices.tell("HISTORY", NoticeLevel.WARN, problem));
        this.directory = new StateDirectoryWatch(file.resolveSibling(""), notices);
        var queue = new QuestionQueue(peers);
        this.takeoverReport = new TakeoverReport(history, cluster, queue, wall);
        this.backendErrors = new BackendErrors(history, cluster, queue, wall);
        this.watch =
                new HistoryWatch(
                        cluster, new PrimaryHistorySync(history, queue), history.activity());
    }

    /// Reads the events of earlier runs and starts to store new ones. Call it only when no other daemon of this node
    /// can be running.
    void open() {
        var _ = history.follow(command);
        notices.tell("STARTED", NoticeLevel.INFO, "pgwatchdog " + Version.text() + " started");
        store.start(history);
        directory.start();
        watch.start();
        var _ = history.follow(_ -> watch.eventOccurred());
    }

    /// Also records the availability of the cluster. Call it before [#open].
    AvailabilityReport recordAvailability(
            Supplier<WatchdogSettings> settings, ClusterObserver observer, PeerRequests peers) {
        var recorder =
                new AvailabilityRecorder(
                        settings.get().control().stateDirectory(),
                        settings.get().cluster().localAddress().wdPort(),
                        observer,
                        wall);
        watch.recordWith(recorder);
        return new AvailabilityReport(
                recorder,
                peers,
                () -> settings.get().cluster().nodes().stream().map(NodeAddress::id).toList(),
                wall);
    }

    /// Whether this node can write to its `state_dir`.
    boolean isStateKept() {
        return directory.isWritable();
    }

    /// Reports what an earlier process left of the virtual IP.
    void tell(LeftOvers found) {
        found.removed().forEach(one -> notices.tell("LEFT_OVER_VIP", NoticeLevel.WARN, one));
        found.problems().forEach(one -> notices.tell("LEFT_OVER_VIP", NoticeLevel.ERROR, one));
    }

    HybridClock clock() {
        return clock;
    }

    EventHistory history() {
        return history;
    }

    NoticeLog notices() {
        return notices;
    }

    TakeoverLog takeovers() {
        return takeovers;
    }

    BackendErrors backendErrors() {
        return backendErrors;
    }

    /// Explains takeovers and changes of the primary, and answers the peers' questions about this node's history.
    TakeoverReport takeoverReport() {
        return takeoverReport;
    }

    @Override
    public void close() {
        watch.close();
        directory.close();
        command.close();
        store.close();
    }
}
