package org.pgwatchdog.tools.cli;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.simulator.Profile;
import org.pgwatchdog.simulator.Simulation;
import org.pgwatchdog.simulator.SimulationOptions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `pgwatchdog simulate`.
@Command(
        name = "simulate",
        description = {
            "Simulates a cluster with faults, and checks that no safety rule is violated.",
            "This command is for developers and does not access a real cluster. The same seed and"
                    + " options produce the same run.",
            "With --replay, it replays a file written by pgwatchdog dump and compares the"
                    + " decisions with the recorded ones."
        },
        footer = {
            "  pgwatchdog simulate",
            "  pgwatchdog simulate --nodes 5 --seed 42 --hours 2 --profile minority-cut",
            "  pgwatchdog simulate --replay pgwatchdog-flight-9000-2026-11-21.jsonl",
            "",
            "Exit codes: 0 no rule was violated, or the replayed decisions match;",
            "1 a violation, a mismatch or a failure; 2 invalid usage."
        })
final class SimulateCommand extends BaseCommand {
    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "Number of nodes, 1 to 128; default: derived from the seed.")
    private @Nullable Integer nodes;

    @Option(
            names = "--seed",
            paramLabel = "S",
            description = "Seed for the random number generator; default: a random seed.")
    private @Nullable Long seed;

    @Option(
            names = "--hours",
            paramLabel = "H",
            description =
                    "Simulated hours with faults; fractions are allowed. Default: derived from the"
                            + " seed.")
    private @Nullable BigDecimal hours;

    @Option(
            names = "--profile",
            paramLabel = "P",
            description =
                    "The fault profile. An unknown name, such as help, lists all profiles."
                            + " Default: derived from the seed.")
    private @Nullable String profile;

    @Option(
            names = "--every-step",
            description =
                    "Print every event and effect of each node, not only state changes. The output"
                            + " is long.")
    private boolean everyStep;

    @Option(
            names = "--replay",
            paramLabel = "FILE",
            description =
                    "Replay a file written by pgwatchdog dump or by a daemon that failed. Cannot"
                            + " be combined with other options.")
    private @Nullable Path replay;

    @Override
    public Integer call() throws BadConfiguration, IOException {
        if (replay != null) {
            return replay(replay);
        }
        long number = seed == null ? new SecureRandom().nextInt(1_000_000) : seed;
        SimulationOptions options;
        try {
            options =
                    SimulationOptions.of(
                            number,
                            nodes == null ? OptionalInt.empty() : OptionalInt.of(nodes),
                            hours == null
                                    ? Optional.<Duration>empty()
                                    : Optional.of(SimulationOptions.hours(hours)),
                            profileOf());
        } catch (IllegalArgumentException | ArithmeticException bad) {
            throw new BadConfiguration("pgwatchdog simulate: " + bad.getMessage());
        }
        Simulation simulation = new Simulation(options, System::nanoTime);
        if (everyStep) {
            var _ = simulation.everyStep();
        }
        return simulation.run(System.out).ok() ? 0 : Commands.FAILED;
    }

    private int replay(Path file) throws BadConfiguration, IOException {
        if (nodes != null || seed != null || hours != null || profile != null || everyStep) {
            throw new BadConfiguration(
                    "pgwatchdog simulate: --replay cannot be combined with other options");
        }
        ReplayReport report = ReplayReport.of(file);
        int _ = print(report.text());
        return report.same() ? 0 : Commands.FAILED;
    }

    private Optional<Profile> profileOf() {
        if (profile == null) {
            return Optional.empty();
        }
        return Optional.of(
                Profile.fromLabel(profile)
                        .orElseThrow(() ->
                                new IllegalArgumentException(
                                        "there is no profile '" + profile + "'; valid: " + all())));
    }

    private static String all() {
        return Arrays.stream(Profile.values())
                .map(Profile::label)
                .collect(Collectors.joining(", "));
    }
}
