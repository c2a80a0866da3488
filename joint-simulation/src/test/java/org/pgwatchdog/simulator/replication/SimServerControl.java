package org.pgwatchdog.simulator.replication;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.database.StoredWal;
import org.pgwatchdog.database.Upstream;
import org.pgwatchdog.database.control.ServerControl;
import org.pgwatchdog.database.control.ServerRewind;
import org.pgwatchdog.database.rebuild.ServerRebuild;
import org.pgwatchdog.database.timeline.TimelineFiles;
import org.pgwatchdog.database.timeline.WalContents;

/// The files and processes of a [SimPostgres], for the daemon of its host. Times are milliseconds.
record SimServerControl(SimDaemon daemon, SimPostgres server) implements ServerControl {
    private static final long START_MAX = 30_000;

    /// Waits for the disk, before a change of a file takes effect.
    private void writeFile() throws IOException {
        daemon.spend(1, 10);
        if (server.host.defects.has(Defect.DISK_FULL)) {
            throw new IOException("No space left on device");
        }
    }

    @Override
    public SimFiles data() {
        return new SimFiles(server);
    }

    @Override
    public Optional<LocalServer.Condition> condition() {
        return Optional.of(data().condition());
    }

    @Override
    public boolean diskHangs() {
        return false;
    }

    @Override
    public boolean runs() {
        return server.runs();
    }

    @Override
    public boolean awaitsRestart() {
        return server.awaitsRestart;
    }

    @Override
    public boolean isIsolated() {
        return server.isolated;
    }

    @Override
    public StoredWal storedWal() {
        return data().storedWal();
    }

    @Override
    public WalContents walContents() {
        return data();
    }

    @Override
    public Map<String, Long> requiredLimits() {
        return Map.of(
                "max_connections", SimPostgres.MAX_CONNECTIONS + (server.needsRestart ? 1 : 0));
    }

    @Override
    public boolean waitsForArchive(Duration limit) {
        return false;
    }

    @Override
    public boolean waitsForQuery() {
        return server.isBlocked();
    }

    @Override
    public boolean hasWalReceiver() {
        return server.streams();
    }

    @Override
    public String configuredValue(String parameter) throws IOException {
        daemon.spend(5, 30);
        if (server.isMisconfigured()) {
            throw new IOException("the configuration has an error");
        }
        return switch (parameter) {
            case "archive_mode" -> daemon.world.plan.archive() ? "on" : "off";
            case "primary_conninfo" -> server.source < 0 ? "" : "host=" + server.source;
            default -> throw new IllegalArgumentException(parameter + " is not simulated");
        };
    }

    @Override
    public void start(boolean mayResume) throws IOException {
        daemon.spend(20, 200);
        if (runs()) {
            return;
        }
        if (mayResume) {
            server.holdBack();
        }
        server.startAsStandby();
        daemon.blockUntil(START_MAX, () -> server.answers() || !runs());
        if (!runs()) {
            throw new IOException("PostgreSQL has exited");
        }
    }

    @Override
    public void stop() throws IOException {
        writeFile();
        server.stop();
        server.markStandby();
        server.awaitsRestart = true;
        daemon.spend(100, 1300);
    }

    /// A start of the model leaves nothing behind.
    @Override
    public void tidyAfterStart() {}

    @Override
    public void restartWithoutArchive() throws IOException {
        stop();
        server.restoreCommand.suspend(true);
        start(false);
    }

    @Override
    public void terminate() {
        server.crash();
    }

    @Override
    public void terminateWalReceiver() {
        server.disconnect();
    }

    @Override
    public String conninfo(Upstream upstream) {
        return upstream.conninfo();
    }

    @Override
    public void tryLogin(Upstream upstream, int version) throws IOException {
        daemon.spend(5, 30);
        if (!server.canReceiveFrom(daemon.world.databases.get(Plan.sourceOf(upstream)))) {
            throw new IOException("the connection has failed");
        }
    }

    @Override
    public boolean receiveFrom(Upstream upstream) throws IOException {
        writeFile();
        int source = Plan.sourceOf(upstream);
        boolean changed = source != server.source;
        boolean releases = server.isolated && source >= 0;
        server.receiveFrom(source, !upstream.slot().isEmpty());
        if (releases) {
            server.restoreCommand.suspend(true);
            server.restoreCommand.reload();
        }
        return changed;
    }

    @Override
    public void endHoldBack() {
        server.heldBack = false;
    }

    @Override
    public void suspendArchiveAccess() throws IOException {
        writeFile();
        server.restoreCommand.suspend(true);
        server.reload();
    }

    @Override
    public void restoreArchiveAccess() {
        server.endIsolation();
        if (server.restoreCommand.isSuspended()) {
            server.restoreCommand.suspend(false);
            boolean _ = server.restoreCommand.guard();
            server.reload();
        }
    }

    @Override
    public boolean isArchiveSuspended() {
        return server.isolated || server.restoreCommand.isSuspended();
    }

    @Override
    public void guardArchive() {
        if (server.restoreCommand.guard()) {
            server.reload();
        }
    }

    @Override
    public void manageSynchronousStandbys(String setting) throws IOException {
        writeFile();
        server.synchronous.inFile = setting;
        server.reload();
    }

    @Override
    public boolean lacksSynchronousStandbys(String setting) {
        return hasManagedSynchronousStandbys() && !server.synchronous.inFile.equals(setting);
    }

    @Override
    public boolean hasManagedSynchronousStandbys() {
        return daemon.world.plan.isManaged();
    }

    @Override
    public void releaseSynchronousStandbys() throws IOException {
        manageSynchronousStandbys("");
    }

    @Override
    public String promotionNote() {
        return server.host.promotionNote;
    }

    @Override
    public void notePromotion(String text) {
        server.host.promotionNote = text;
    }

    @Override
    public void reserveTimelines(long own, long highest) {
        server.reservedTimeline = (int) highest;
    }

    @Override
    public TimelineFiles timelineFiles() {
        return data();
    }

    @Override
    public boolean acceptsPromotion() {
        return runs() && server.standby && (!server.isolated || server.waitsForWal());
    }

    @Override
    public void promote(Duration limit) {
        server.promote();
        daemon.blockUntil(limit.toMillis(), server::isPrimary);
    }

    @Override
    public ServerRewind rewinder() {
        return new SimRepair(daemon, server);
    }

    @Override
    public ServerRebuild rebuild() {
        return new SimRepair(daemon, server);
    }

    @Override
    public boolean hasPendingRewind() {
        return server.host.program.filter(it -> it.rewinds).isPresent();
    }

    @Override
    public boolean hasPendingCopy() {
        return server.host.program.filter(it -> !it.rewinds).isPresent();
    }

    @Override
    public boolean adoptProgram() {
        return server.host.program.isPresent();
    }

    @Override
    public boolean isHalfRewound() {
        return server.damaged;
    }

    @Override
    public boolean isHalfReplaced() {
        return false;
    }
}
