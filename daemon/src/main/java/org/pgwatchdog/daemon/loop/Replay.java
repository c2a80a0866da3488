package org.pgwatchdog.daemon.loop;

import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.pgwatchdog.core.RecordedStep;
import org.pgwatchdog.core.StepwiseCore;

/// Replays a recorded run on a core and compares its effects with the recorded ones. It runs the same core as the
/// daemon and the simulated clusters; only the events come from a record.
public final class Replay {
    /// What is not compared: texts for people, and the level by which packets tell the version of their sender.
    private static final List<String> NO_DECISIONS =
            List.of("Notice.text", "ControlReply.text", "Halt.reason", "PeerExtension.level");

    private Replay() {}

    /// The result of a replay.
    public sealed interface Outcome {}

    /// All steps had the recorded effects.
    ///
    /// @param effects the number of effects of all steps
    public record Same(int steps, long effects) implements Outcome {}

    /// All steps had the recorded effects, and the core failed in the last step, as recorded.
    ///
    /// @param step its index
    public record SameFault(int step, String fault) implements Outcome {}

    /// The first difference between the effects.
    ///
    /// @param step the index of the step, from 0
    /// @param effect the index of the effect within the step
    /// @param recorded the recorded effect; empty if there was none
    /// @param replayed the effect in the replay; empty if there was none
    public record Differs(int step, int effect, Optional<?> recorded, Optional<?> replayed)
            implements Outcome {}

    /// Only one of the two cores failed in this step.
    ///
    /// @param step its index
    public record FailsElse(int step, String what) implements Outcome {}

    /// A replay that went on after differences.
    ///
    /// @param differences the first of each step that has any
    /// @param end how it ended, whatever the differences; no [Differs]
    public record Whole(List<Differs> differences, Outcome end) {
        public Whole {
            differences = List.copyOf(differences);
        }

        /// The first difference, or else the end.
        public Outcome first() {
            return differences.isEmpty() ? end : differences.getFirst();
        }
    }

    /// Replays `steps` on `core`, which must be in the state before the first step.
    ///
    /// @param unrecorded the components of effects that the recording version did not have, as `Record.component`
    public static <E, F> Whole whole(
            StepwiseCore<E, F> core, List<RecordedStep<E, F>> steps, Set<String> unrecorded) {
        List<Differs> differences = new ArrayList<>();
        ReplayedIds ids = new ReplayedIds();
        long effects = 0;
        for (int index = 0; index < steps.size(); index++) {
            RecordedStep<E, F> step = steps.get(index);
            List<F> replayed;
            try {
                replayed = core.step(step.now(), ids.translated(step.event()));
            } catch (RuntimeException | AssertionError fault) { // The core's failure is a result.
                return new Whole(
                        differences,
                        step.effects().isEmpty()
                                ? new SameFault(index, fault.toString())
                                : new FailsElse(index, "the core fails: " + fault));
            }
            if (step.effects().isEmpty()) {
                return new Whole(
                        differences,
                        new FailsElse(
                                index, "the core does not fail, although the recorded core did"));
            }
            List<F> recorded = step.effects().get();
            // Up to the first difference the ids must be the same by themselves.
            if (!differences.isEmpty()
                    || compare(index, recorded, replayed, unrecorded).isPresent()) {
                ids.pair(recorded, replayed);
                List<F> expected =
                        differences.isEmpty()
                                ? recorded
                                : recorded.stream().map(ids::translated).toList();
                compare(index, expected, replayed, unrecorded).ifPresent(differences::add);
            }
            effects += replayed.size();
        }
        return new Whole(differences, new Same(steps.size(), effects));
    }

    private static Optional<Differs> compare(
            int step, List<?> recorded, List<?> replayed, Set<String> unrecorded) {
        for (int index = 0; index < Math.max(recorded.size(), replayed.size()); index++) {
            Optional<?> before = at(recorded, index);
            Optional<?> now = at(replayed, index);
            if (!isSame(before, now, unrecorded)) {
                return Optional.of(new Differs(step, index, before, now));
            }
        }
        return Optional.empty();
    }

    private static Optional<?> at(List<?> effects, int index) {
        return index < effects.size() ? Optional.of(effects.get(index)) : Optional.empty();
    }

    private static boolean isSame(Object recorded, Object replayed, Set<String> unrecorded) {
        if (recorded.equals(replayed)) {
            return true;
        }
        List<?> before = partsOf(recorded, unrecorded);
        List<?> now = partsOf(replayed, unrecorded);
        boolean isComposed =
                (recorded instanceof List<?> && replayed instanceof List<?>)
                        || ((recorded instanceof Record || recorded instanceof Optional<?>)
                                && recorded.getClass() == replayed.getClass());
        return isComposed
                && before.size() == now.size()
                && IntStream.range(0, now.size())
                        .allMatch(index -> isSame(before.get(index), now.get(index), unrecorded));
    }

    /// The parts of a value that are compared.
    private static List<?> partsOf(Object value, Set<String> unrecorded) {
        return switch (value) {
            case List<?> list -> list;
            case Optional<?> optional -> optional.stream().toList();
            case Record record ->
                    Stream.of(record.getClass().getRecordComponents())
                            .filter(part -> !NO_DECISIONS.contains(nameOf(part)))
                            .filter(part -> !unrecorded.contains(nameOf(part)))
                            .map(part -> FlightFormat.componentOf(record, part))
                            .toList();
            default -> List.of();
        };
    }

    /// The name of a component for [#whole].
    public static String nameOf(RecordComponent component) {
        return component.getDeclaringRecord().getSimpleName() + "." + component.getName();
    }
}
