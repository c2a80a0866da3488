package org.pgwatchdog.vip;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.time.Waits;
import org.pgwatchdog.vip.linux.ChangeFeed;
import org.pgwatchdog.vip.linux.HostInterfaces;
import org.pgwatchdog.vip.linux.InterfaceTable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Monitors the addresses and links of this host (protocol v4, 11.5).
///
/// Reads the interfaces after each notification of the kernel, and every [VipLimits#INTERFACE_RECHECK_INTERVAL] without
/// one, and compares them with the previous state. If notifications are unavailable (no netlink socket can be opened),
/// it reads the interfaces every [VipLimits#INTERFACE_POLL_INTERVAL] and logs that once. A change that is undone
/// between two reads is not seen. Calls the listener on its own thread. Only [#close()] ends the monitor, no error
/// does.
public final class InterfaceMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(InterfaceMonitor.class);

    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(2);

    private final InterfaceRules rules;
    private final InterfaceListener listener;
    private final FeedOpener opener;
    private final Thread thread;
    private volatile boolean closed;
    private InterfaceTable seen = new InterfaceTable(List.of(), List.of());
    private volatile @Nullable ChangeFeed feed;
    private boolean readingFailed;

    /// Subscribes to the kernel's notifications; tests make it fail.
    @FunctionalInterface
    interface FeedOpener {
        ChangeFeed open() throws IOException;
    }

    /// @param monitored the names of `wd_monitoring_interfaces_list`; `any` stands for all but `lo*`; if empty, the
    /// condition is always [InterfaceCondition#USABLE]
    /// @param vip an address whose appearance and disappearance is reported, too
    public InterfaceMonitor(
            List<String> monitored, Optional<InetAddress> vip, InterfaceListener listener) {
        this(monitored, vip, listener, ChangeFeed::open);
    }

    InterfaceMonitor(
            List<String> monitored,
            Optional<InetAddress> vip,
            InterfaceListener listener,
            FeedOpener opener) {
        this.rules = new InterfaceRules(monitored, vip);
        this.listener = listener;
        this.opener = opener;
        this.thread =
                Thread.ofPlatform().name("pgwatchdog-interfaces").daemon().unstarted(this::watch);
    }

    /// Starts the monitor. The listener is called for later changes only.
    ///
    /// @return the current state of the network
    public InterfaceReport start() {
        try {
            feed = opener.open();
        } catch (IOException e) {
            warnPolling(e);
        }
        read().ifPresent(table -> seen = table);
        InterfaceReport first = rules.report(seen, false, "initial check");
        thread.start();
        return first;
    }

    /// The current state of the network; any thread.
    public InterfaceReport look() {
        try {
            return rules.report(HostInterfaces.read(), false, "checked");
        } catch (IOException e) {
            return new InterfaceReport(
                    InterfaceCondition.USABLE, false, false, "cannot be read: " + e.getMessage());
        }
    }

    /// Stops the monitor. The listener is not called any more afterwards, unless a call takes longer than 2 s.
    @Override
    public void close() {
        closed = true;
        wake();
        if (!Thread.currentThread().equals(thread)) {
            boolean _ = Waits.outlasts(thread, CLOSE_LIMIT);
        }
    }

    private void wake() {
        LockSupport.unpark(thread);
        try {
            synchronized (opener) {
                if (feed != null) {
                    feed.wake();
                }
            }
        } catch (IOException e) {
            LOG.warn("the interface monitor did not stop in time: error={}", e.getMessage());
        }
    }

    private void watch() {
        try {
            while (!closed) {
                awaitChange();
                if (!closed) {
                    read().ifPresent(this::compare);
                }
            }
        } finally {
            dropFeed();
        }
    }

    /// Waits for a notification, or until the next read is due without one.
    private void awaitChange() {
        ChangeFeed source = feed;
        if (source == null) {
            LockSupport.parkNanos(VipLimits.INTERFACE_POLL_INTERVAL.toNanos());
            return;
        }
        try {
            source.await(
                    VipLimits.INTERFACE_RECHECK_INTERVAL,
                    readingFailed ? List.of() : seen.addresses());
        } catch (IOException e) {
            dropFeed();
            warnPolling(e);
        }
    }

    private void compare(InterfaceTable now) {
        List<InterfaceReport> reports = rules.changes(seen, now);
        seen = now;
        for (InterfaceReport report : reports) {
            try {
                listener.networkChanged(report);
            } catch (RuntimeException e) {
                LOG.error("a listener failed: report={}", report, e);
            }
        }
    }

    private Optional<InterfaceTable> read() {
        try {
            InterfaceTable table = HostInterfaces.read();
            readingFailed = false;
            return Optional.of(table);
        } catch (IOException e) {
            if (!readingFailed) {
                LOG.warn("cannot read the interfaces: error={}", e.getMessage());
            }
            readingFailed = true;
            return Optional.empty();
        }
    }

    private void dropFeed() {
        synchronized (opener) {
            if (feed != null) {
                feed.close();
            }
            feed = null;
        }
    }

    private static void warnPolling(IOException e) {
        LOG.warn(
                "no notifications from the kernel, polling the interfaces instead: everyMs={} error={}",
                VipLimits.INTERFACE_POLL_INTERVAL.toMillis(),
                e.getMessage());
    }
}
