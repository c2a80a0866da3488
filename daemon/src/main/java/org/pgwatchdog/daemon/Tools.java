package org.pgwatchdog.daemon;

import java.util.ServiceLoader;
import java.util.concurrent.Future;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.daemon.wiring.RunOptions;

/// What this module asks of the module `tools`. That one depends on this one, so it is found on the class path, and
/// only when an operator asks for it: the service starts and runs without it.
public interface Tools {
    /// Runs any command but `run` and `notify`, and returns its exit code.
    int execute(String[] arguments);

    /// Runs the checks of `pgwatchdog doctor` inside the service. Blocks.
    ///
    /// @param options the options with which the service was started
    /// @param status the service's status as JSON
    ControlAnswer examine(RunOptions options, ControlRequest.Doctor request, Future<String> status);

    /// Loads the tools.
    ///
    /// @throws IllegalStateException if the class path has none
    static Tools load() {
        return ServiceLoader.load(Tools.class, Tools.class.getClassLoader())
                .findFirst()
                .orElseThrow(() ->
                        new IllegalStateException("the module tools is not on the class path"));
    }
}
