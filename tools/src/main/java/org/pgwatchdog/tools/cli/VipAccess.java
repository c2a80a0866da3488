package org.pgwatchdog.tools.cli;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.daemon.wiring.StartupFailure;
import org.pgwatchdog.daemon.wiring.VipWiring;
import org.pgwatchdog.vip.ConfigProblem;
import org.pgwatchdog.vip.VipOutcome;
import picocli.CommandLine.Model.CommandSpec;

/// Gives access to the configured virtual IP for commands that work without a daemon, and prints their results.
final class VipAccess {
    private VipAccess() {}

    /// @throws BadConfiguration if the configuration cannot work
    static VipWiring of(WatchdogSettings settings) throws BadConfiguration {
        try {
            VipWiring wiring = VipWiring.of(settings);
            List<String> fatal = fatalTextsOf(wiring);
            if (!fatal.isEmpty()) {
                throw new BadConfiguration(fatal);
            }
            return wiring;
        } catch (StartupFailure wrong) {
            throw new BadConfiguration(List.of("pgwatchdog: " + wrong.getMessage()));
        }
    }

    /// The problems that prevent the virtual IP from working; empty if there are none.
    static List<String> fatalProblemsOf(WatchdogSettings settings) {
        try {
            return fatalTextsOf(VipWiring.of(settings));
        } catch (StartupFailure wrong) {
            return List.of(String.valueOf(wrong.getMessage()));
        }
    }

    /// Prints a success, and returns its exit code.
    ///
    /// @throws IOException if it is a failure
    static int report(@Nullable CommandSpec spec, VipOutcome outcome) throws IOException {
        if (!outcome.succeeded()) {
            throw new IOException(outcome.detail());
        }
        return say(spec, outcome.detail());
    }

    static int say(@Nullable CommandSpec spec, String text) {
        var out = Objects.requireNonNull(spec).commandLine().getOut();
        out.println(text);
        out.flush();
        return 0;
    }

    private static List<String> fatalTextsOf(VipWiring wiring) {
        return wiring.problems().stream()
                .filter(ConfigProblem::fatal)
                .map(ConfigProblem::text)
                .toList();
    }
}
