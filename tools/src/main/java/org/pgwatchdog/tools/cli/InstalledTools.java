package org.pgwatchdog.tools.cli;

import java.util.concurrent.Future;
import org.pgwatchdog.daemon.Tools;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.control.ControlRequest;
import org.pgwatchdog.daemon.wiring.RunOptions;
import org.pgwatchdog.tools.doctor.DaemonChecks;

/// The way into this module. `META-INF/services` names it, so that [Tools#load] finds it.
public final class InstalledTools implements Tools {
    @Override
    public int execute(String[] arguments) {
        return Commands.execute(arguments);
    }

    @Override
    public ControlAnswer examine(
            RunOptions options, ControlRequest.Doctor request, Future<String> status) {
        return DaemonChecks.answer(options, request, status);
    }
}
