package org.pgwatchdog.replication.report;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.progress.StepProgress;

/// What a node has measured about the work of its own server. Nodes of earlier releases do not send it, so their reports have
/// [#NONE]. The names of the components are sent to other nodes, and must not change.
///
/// @param steps the long steps that are running, the oldest first
/// @param replay the state of its WAL replay
/// @param checkpoint null unless the server answers
/// @param walEnd null if the server streams or runs as a primary, or if its WAL could not be read
/// @param promotion null unless pgwatchdog has promoted the server, or has tried to, and it has followed no other one since
public record Measurements(
        List<StepProgress> steps,
        Replay replay,
        @Nullable LastCheckpoint checkpoint,
        @Nullable WalEnd walEnd,
        @Nullable OwnPromotion promotion) {
    public static final Measurements NONE =
            new Measurements(List.of(), Replay.NONE, null, null, null);

    public Measurements {
        steps = List.copyOf(Objects.requireNonNullElse(steps, List.of()));
        replay = Objects.requireNonNullElse(replay, Replay.NONE);
    }

    public Measurements with(Replay other) {
        return new Measurements(steps, other, checkpoint, walEnd, promotion);
    }

    public Measurements with(LastCheckpoint other) {
        return new Measurements(steps, replay, other, walEnd, promotion);
    }

    public Measurements with(WalEnd other) {
        return new Measurements(steps, replay, checkpoint, other, promotion);
    }

    public Measurements with(OwnPromotion other) {
        return new Measurements(steps, replay, checkpoint, walEnd, other);
    }

    /// Adds a step, in place of any other one of its kind.
    public Measurements with(StepProgress step) {
        Stream<StepProgress> others = steps.stream().filter(one -> !one.name().equals(step.name()));
        return new Measurements(
                Stream.concat(others, Stream.of(step)).toList(),
                replay,
                checkpoint,
                walEnd,
                promotion);
    }
}
