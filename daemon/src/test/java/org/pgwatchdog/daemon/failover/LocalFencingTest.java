package org.pgwatchdog.daemon.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.event.Event;
import org.pgwatchdog.core.message.PrimaryRole;
import org.pgwatchdog.core.model.MonotonicTime;
import org.pgwatchdog.database.Outcome;
import org.pgwatchdog.database.PrimaryFence;
import org.pgwatchdog.database.control.Fence;

/// What the core learns while backend 0 is demoted in a switchover, and which promotions count as mistakes.
final class LocalFencingTest {
    private static final PrimaryRole ROLE = new PrimaryRole(0, 3);

    private final List<Event> events = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Outcome> demotion = new CompletableFuture<>();
    private final CompletableFuture<Event> ended = new CompletableFuture<>();
    private final LocalFencing fencing =
            new LocalFencing(
                    List.of(new PrimaryFence.Server(0, Path.of("data"))),
                    () -> MonotonicTime.ZERO,
                    event -> {
                        boolean _ =
                                event instanceof Event.PrimaryEnded
                                        ? ended.complete(event)
                                        : events.add(event);
                    },
                    _ -> {},
                    _ -> true,
                    Optional.empty());
    private volatile boolean isListedAsFormerPrimary;
    private volatile Map<Integer, Integer> mistaken = Map.of();

    @Test
    void aServerStaysHeldBackWhileItsStartCommandRuns() throws Exception {
        fencing.start(new Host());
        fencing.end(0, true);

        isListedAsFormerPrimary = true;
        observe(Set.of());
        isListedAsFormerPrimary = false;
        observe(Set.of());
        demotion.complete(new Outcome.RunsAsStandby());
        Event _ = ended.get(1, TimeUnit.MINUTES);

        assertThat(events)
                .hasSize(3)
                .containsOnly(new Event.DatabasesGuarded(List.of(0), List.of(), List.of(ROLE)));
    }

    @Test
    void aServerThatIsPromotedBeforeItsStartCommandReturnsRemainsAPrimary() throws Exception {
        fencing.start(new Host());
        fencing.end(0, true);
        isListedAsFormerPrimary = true;
        observe(Set.of());

        observe(Set.of(0));
        demotion.complete(new Outcome.RunsAsStandby());
        Event _ = ended.get(1, TimeUnit.MINUTES);

        assertThat(events.getLast())
                .as("SAFETY")
                .isEqualTo(new Event.DatabasesGuarded(List.of(0), List.of(ROLE), List.of()));
    }

    @Test
    void aServerThatExitsBeforeItIsMarkedIsNotHeldBack() {
        fencing.start(new Host());
        fencing.end(0, true);

        observe(Set.of());
        observe(Set.of());

        assertThat(events)
                .containsOnly(new Event.DatabasesGuarded(List.of(0), List.of(), List.of()));
        demotion.complete(new Outcome.Failed("the disk hangs"));
    }

    @Test
    void aPromotionWithoutAPermitIsStoredWithItsTimeline() {
        fencing.start(new Host());
        observe(Set.of());
        fencing.permit(List.of(), MonotonicTime.NEVER);

        observe(Set.of(0));

        assertThat(mistaken).isEqualTo(Map.of(0, ROLE.timeline()));
    }

    /// The first report can take longer than the election if the disk is slow.
    @Test
    void aPrimaryInTheFirstReportWasNotPromotedByMistake() {
        fencing.permit(List.of(), MonotonicTime.NEVER);

        fencing.start(new Host());
        fencing.coreStarted();

        assertThat(mistaken).as("SAFETY").isEmpty();
    }

    @Test
    void aMistakeIsForgottenIfTheServerWasPromotedAgainWhileTheNodeWasStopped() {
        mistaken = Map.of(0, ROLE.timeline() - 1);

        fencing.start(new Host());
        fencing.coreStarted();

        assertThat(mistaken).as("SAFETY").isEmpty();
    }

    private void observe(Set<Integer> primaries) {
        fencing.primariesRunning(new TreeSet<>(primaries));
        fencing.heldBack(new TreeMap<>());
    }

    private final class Host implements FencedHost, Fence {
        @Override
        public Fence startFence(PrimaryFence.Listener listener) {
            observe(Set.of(0));
            return this;
        }

        @Override
        public Outcome end(int backend, boolean orderly) {
            return demotion.join();
        }

        @Override
        public boolean isFormerPrimary(int backend) {
            return isListedAsFormerPrimary;
        }

        @Override
        public int newestTimeline(int backend) {
            return ROLE.timeline();
        }

        @Override
        public int timelineBeforeNewest(int backend) {
            return ROLE.timeline() - 1;
        }

        @Override
        public boolean isInMaintenance() {
            return false;
        }

        @Override
        public void stopFence() {}

        @Override
        public boolean hasCrashed(int backend) {
            return false;
        }

        @Override
        public Map<Integer, Integer> mistakenPromotions() {
            return mistaken;
        }

        @Override
        public void storeMistakenPromotions(Map<Integer, Integer> timelines) {
            mistaken = timelines;
        }

        @Override
        public void permit(Collection<Integer> backends, long untilNanos) {}

        @Override
        public void permitAlways(Collection<Integer> backends) {}

        @Override
        public Duration timeWithoutPermit(int backend) {
            return Duration.ZERO;
        }

        @Override
        public void disconnectStandbys() {}

        @Override
        public Optional<String> resumeAsPrimary(int backend) {
            return Optional.of("not expected");
        }
    }
}
