package org.pgwatchdog.vip.aws;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.vip.drift.Sighting;

/// Looks where AWS leads when it does not answer the changes of an acquire in time. A service that takes ten seconds
/// for each answer makes the change all the same, so giving the address to another node would only move it once more.
///
/// A look may take longer than the acquire that began it, and the next acquire uses what it finds. It ends when the address
/// is released. Thread-safe.
final class SlowApiPoller {
    private final Pace pace;
    private final Duration patience;
    private final Map<String, Look> looks = new ConcurrentHashMap<>();

    /// @param patience how long an acquire may take before the first look begins
    SlowApiPoller(Pace pace, Duration patience) {
        this.pace = pace;
        this.patience = patience;
    }

    /// Something under way on a thread of its own.
    private record Look(CompletableFuture<PartOutcome> found, Task<?> task) {}

    /// Makes AWS lead here. Succeeds as soon as the change has, or a look that an earlier attempt has begun.
    ///
    /// @param eyes a part with the same settings that waits long for each answer
    PartOutcome acquire(
            AwsPart part, AwsPart eyes, Place here, Deadline deadline, WritePermit permit) {
        Task<PartOutcome> change =
                Task.start(
                        "aws-change-" + part.method(), () -> part.acquire(here, deadline, permit));
        Look before = looks.get(part.method());
        if (before == null) {
            // What this look finds may be older than the change, so it counts only for the next
            // attempt.
            if (change.await(patience).isEmpty() && !Thread.currentThread().isInterrupted()) {
                var _ = looks.computeIfAbsent(eyes.method(), _ -> begin(eyes, here));
            }
        } else if (isFoundInTime(before, change) && permit.getAsBoolean()) {
            forget(part.method());
            // Two acquires of one part must not overlap.
            change.stop();
            return before.found().join();
        }
        PartOutcome outcome = change.join();
        if (outcome.reached()) {
            forget(part.method());
        }
        return outcome;
    }

    /// Waits for the look or the change, whichever ends first. False if the change broke, or this thread is interrupted.
    private static boolean isFoundInTime(Look look, Task<PartOutcome> change) {
        try {
            var _ = CompletableFuture.anyOf(change.result(), look.found()).get();
            return look.found().isDone();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException _) {
            return false;
        }
    }

    /// Ends all looks, because this node does not want the address any more.
    void end() {
        looks.keySet().forEach(this::forget);
    }

    private void forget(String method) {
        Look look = looks.remove(method);
        if (look != null) {
            look.task().interrupt();
        }
    }

    private Look begin(AwsPart eyes, Place here) {
        var found = new CompletableFuture<PartOutcome>();
        return new Look(
                found, Task.run("aws-look-" + eyes.method(), () -> look(eyes, here, found)));
    }

    private void look(AwsPart eyes, Place here, CompletableFuture<PartOutcome> found) {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                List<Sighting> seen =
                        eyes.survey(here, new Deadline(pace, AwsLimits.LONG_LOOK_MAX), false)
                                .sightings();
                if (seen.stream().anyMatch(Sighting.Here.class::isInstance)) {
                    found.complete(PartOutcome.done(text(seen)));
                    return;
                }
                pace.pause(AwsLimits.LONG_LOOK_PAUSE);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// As after a change, one item that leads here is enough: the monitors repair the others.
    private static String text(List<Sighting> seen) {
        return seen.stream()
                .map(each ->
                        switch (each) {
                            case Sighting.Here(_, String detail) -> detail;
                            case Sighting.Away away -> away.finding().cause();
                            case Sighting.Unclear unclear -> unclear.finding().cause();
                        })
                .collect(Collectors.joining("; ", "AWS is responding slowly: ", ""));
    }
}
