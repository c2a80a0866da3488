package org.pgwatchdog.daemon.members;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.daemon.ending.LeaderEligibility;
import org.pgwatchdog.daemon.files.OwnFiles;
import org.pgwatchdog.database.MaintenanceMarker;
import org.pgwatchdog.replication.membership.Members;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a node from leading after a boot, until it knows which site is active. The file `site-confirmed` in `state_dir` has the ID of the
/// last boot in which it knew that. Thread-safe.
public final class SiteWait {
    private static final Logger LOG = LoggerFactory.getLogger(SiteWait.class);
    private static final int BYTES_MAX = 256;

    private final Path file;
    private final AtomicBoolean confirmed = new AtomicBoolean();
    private final CompletableFuture<Boolean> over = new CompletableFuture<>();

    SiteWait(WatchdogSettings settings, Members members) {
        this.file = settings.control().stateDirectory().resolve("site-confirmed");
        if (members.sites().size() < 2 || !settings.waitsForOtherSite() || isOfThisBoot()) {
            over.complete(true);
        }
    }

    private boolean isOfThisBoot() {
        try {
            return new String(OwnFiles.read(file, BYTES_MAX), StandardCharsets.US_ASCII)
                    .equals(MaintenanceMarker.bootId());
        } catch (IOException _) {
            return false;
        }
    }

    /// Call it before the core starts.
    public void applyTo(LeaderEligibility eligibility) {
        if (lasts()) {
            eligibility.set(true, "the other site has not been reached since this host has booted");
            var _ = over.thenRun(() -> eligibility.set(false, "the active site is known"));
        }
    }

    boolean lasts() {
        return !over.isDone();
    }

    void end() {
        if (confirmed.compareAndSet(false, true)) {
            over.complete(true);
            try {
                OwnFiles.replace(file, MaintenanceMarker.bootId());
            } catch (IOException e) {
                LOG.warn(
                        "could not write {}, so this node will wait for the other site after a restart: {}",
                        file,
                        e.getMessage());
            }
        }
    }
}
