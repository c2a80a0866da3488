package org.pgwatchdog.tools.cli;

import java.io.IOException;
import java.util.List;
import org.pgwatchdog.bridge.conf.WatchdogSettings;
import org.pgwatchdog.daemon.wiring.StartupFailure;
import org.pgwatchdog.daemon.wiring.VipWiring;
import org.pgwatchdog.vip.ConfigProblem;
import org.pgwatchdog.vip.VipOutcome;

/// Gives access to the configured virtual IP for commands that work without a daemon, and prints their results.
final class VipAccess {
    private VipAccess() {}

    /// @throws BadConfiguration if the configuration cannot work
    static VipWiring of(WatchdogSettings settings) throws BadConfiguration {
        VipWiring wiring = unchecked(settings);
        List<String> fatal = fatalTextsOf(wiring);
        if (!fatal.isEmpty()) {
            throw new BadConfiguration(fatal);
        }
        return wiring;
    }

    /// The same for a caller that reports the [VipWiring#problems] itself.
    static VipWiring unchecked(WatchdogSettings settings) throws BadConfiguration {
        try {
            return VipWiring.of(settings);
        } catch (StartupFailure wrong) {
            throw new BadConfiguration("pgwatchdog: " + wrong.getMessage());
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

    /// The text of a success.
    ///
    /// @throws IOException if it is a failure
    static String successText(VipOutcome outcome) throws IOException {
        if (!outcome.succeeded()) {
            throw new IOException(outcome.detail());
        }
        return outcome.detail();
    }

    private static List<String> fatalTextsOf(VipWiring wiring) {
        return wiring.problems().stream()
                .filter(ConfigProblem::fatal)
                .map(ConfigProblem::text)
                .toList();
    }
}
