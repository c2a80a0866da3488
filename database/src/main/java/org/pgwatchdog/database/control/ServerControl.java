package org.pgwatchdog.database.control;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.pgwatchdog.database.LocalServer;
import org.pgwatchdog.database.StoredWal;
import org.pgwatchdog.database.Upstream;
import org.pgwatchdog.database.rebuild.ServerRebuild;
import org.pgwatchdog.database.timeline.TimelineFiles;
import org.pgwatchdog.database.timeline.WalContents;

/// What replication does with the files and processes of a local server. [LocalServer] documents each method.
public interface ServerControl {
    // State

    ServerFiles data();

    Optional<LocalServer.Condition> condition() throws IOException;

    boolean diskHangs();

    boolean runs();

    boolean awaitsRestart();

    boolean isIsolated() throws IOException;

    StoredWal storedWal() throws IOException;

    WalContents walContents();

    Map<String, Long> requiredLimits() throws IOException;

    boolean waitsForArchive(Duration limit) throws IOException;

    boolean waitsForQuery() throws IOException;

    boolean hasWalReceiver() throws IOException;

    String configuredValue(String parameter) throws IOException;

    // Processes

    void start(boolean mayResume) throws IOException;

    void stop() throws IOException;

    void tidyAfterStart() throws IOException;

    void restartWithoutArchive() throws IOException;

    void terminate() throws IOException;

    void terminateWalReceiver() throws IOException;

    // Configuration

    String conninfo(Upstream upstream);

    void tryLogin(Upstream upstream, int version) throws IOException;

    boolean receiveFrom(Upstream upstream) throws IOException;

    void endHoldBack() throws IOException;

    void suspendArchiveAccess() throws IOException;

    void restoreArchiveAccess() throws IOException;

    boolean isArchiveSuspended() throws IOException;

    void guardArchive() throws IOException;

    void manageSynchronousStandbys(String setting) throws IOException;

    boolean lacksSynchronousStandbys(String setting) throws IOException;

    boolean hasManagedSynchronousStandbys();

    void releaseSynchronousStandbys() throws IOException;

    // Promotion

    String promotionNote() throws IOException;

    void notePromotion(String text) throws IOException;

    void reserveTimelines(long own, long highest) throws IOException;

    TimelineFiles timelineFiles();

    boolean acceptsPromotion() throws IOException;

    void promote(Duration limit) throws IOException;

    // Repairs

    ServerRewind rewinder();

    ServerRebuild rebuild();

    boolean hasPendingRewind();

    boolean hasPendingCopy();

    boolean adoptProgram() throws IOException;

    boolean isHalfRewound();

    boolean isHalfReplaced();
}
