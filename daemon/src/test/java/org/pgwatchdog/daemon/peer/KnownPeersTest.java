package org.pgwatchdog.daemon.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.core.model.NodeId;

class KnownPeersTest {
    private static final NodeAddress PEER = new NodeAddress(NodeId.of(1), "pg2", 9000, 9999);

    @Test
    @Timeout(60)
    void failedWriteIsRepeated(@TempDir Path directory) throws IOException, InterruptedException {
        // A directory with content cannot be replaced by the new file.
        Path obstacle =
                Files.createDirectories(
                        directory.resolve("pgwatchdog-9000.peers").resolve("obstacle"));
        try (var watcher = directory.getFileSystem().newWatchService();
                KnownPeers known = KnownPeers.read(directory, 9000)) {
            // A failed attempt removes its temporary file.
            directory.register(watcher, StandardWatchEventKinds.ENTRY_DELETE);
            assertThat(known.remember(PEER, KnownPeers.Kind.TLS)).isTrue();
            watcher.take();
            Files.delete(obstacle);
            Files.delete(directory.resolve("pgwatchdog-9000.peers"));
            while (!Files.exists(directory.resolve("pgwatchdog-9000.peers"))) {
                Thread.sleep(20);
            }
        }
        try (KnownPeers restarted = KnownPeers.read(directory, 9000)) {
            assertThat(restarted.kindOf(PEER)).contains(KnownPeers.Kind.TLS);
        }
    }
}
