package org.pgwatchdog.daemon.failover;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pgwatchdog.daemon.service.FenceDropIn;
import org.pgwatchdog.daemon.wiring.VipGuards;
import org.pgwatchdog.database.MaintenanceMarker;
import org.pgwatchdog.database.PrimaryFence;
import org.pgwatchdog.database.Timeline;
import org.pgwatchdog.database.control.Fence;
import org.pgwatchdog.vip.guard.ServiceGuard;

/// Implements [FencedHost] for the host of this process.
final class LocalFencedHost implements FencedHost {
    private final List<PrimaryFence.Server> servers;
    private final Path stateDirectory;
    private final StrayPromotionMarkers markers;
    private volatile Runnable stop = () -> {};

    LocalFencedHost(List<PrimaryFence.Server> servers, Path stateDirectory) {
        this.servers = servers;
        this.stateDirectory = stateDirectory;
        this.markers =
                new StrayPromotionMarkers(
                        stateDirectory,
                        servers.stream().map(PrimaryFence.Server::backend).toList());
    }

    @Override
    public boolean isInMaintenance() {
        return new MaintenanceMarker(stateDirectory).exists();
    }

    @Override
    public Fence startFence(PrimaryFence.Listener listener) {
        PrimaryFence fence = PrimaryFence.start(servers, stateDirectory, listener);
        Optional<ServiceGuard> guard = startGuard(fence);
        stop =
                () -> {
                    fence.close();
                    guard.ifPresent(ServiceGuard::close);
                };
        return fence;
    }

    /// Has systemd guard the primary, as it guards the virtual IP: then it is suspended in time even if all processes of this
    /// service are killed. The guard acts when this process ends. Empty if systemd runs no guards for this process.
    private static Optional<ServiceGuard> startGuard(PrimaryFence fence) {
        Optional<Path> socket = VipGuards.ofThisProcess().service();
        Path script = FenceDropIn.script();
        if (socket.isEmpty() || !Files.exists(script)) {
            return Optional.empty();
        }
        ServiceGuard guard =
                ServiceGuard.start(
                        socket.get(), Optional.empty(), fence.guardCommand(script), _ -> {});
        guard.arm();
        return Optional.of(guard);
    }

    @Override
    public void stopFence() {
        stop.run();
    }

    @Override
    public int newestTimeline(int backend) {
        return dataOf(backend).map(Timeline::newest).orElse(0);
    }

    @Override
    public int timelineBeforeNewest(int backend) {
        return dataOf(backend).map(Timeline::beforeNewest).orElse(0);
    }

    /// A shutdown removes this file.
    @Override
    public boolean hasCrashed(int backend) {
        return dataOf(backend)
                .filter(data -> Files.exists(data.resolve("postmaster.pid")))
                .isPresent();
    }

    private Optional<Path> dataOf(int backend) {
        return servers.stream()
                .filter(server -> server.backend() == backend)
                .map(PrimaryFence.Server::dataDirectory)
                .findFirst();
    }

    @Override
    public Map<Integer, Integer> mistakenPromotions() {
        return markers.stored();
    }

    @Override
    public void storeMistakenPromotions(Map<Integer, Integer> timelines) {
        markers.store(timelines);
    }
}
