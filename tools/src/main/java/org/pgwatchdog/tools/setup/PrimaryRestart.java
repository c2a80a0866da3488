package org.pgwatchdog.tools.setup;

import java.util.List;
import org.pgwatchdog.replication.Prerequisites;

/// Tells the operator whether the changes of `setup` need a restart of a running primary, and why.
///
/// @param lacks all that the primary lacks
record PrimaryRestart(List<Prerequisites.Lack> lacks) {
    private List<Prerequisites.Lack> causes() {
        return lacks.stream()
                .filter(lack -> lack.place() == Prerequisites.Place.SETTING_AT_START)
                .toList();
    }

    /// The lines for the report, which a dry run shows, too.
    SetupReport report() {
        var lines = new SetupReport();
        if (causes().isEmpty()) {
            lines.add("the primary on this host needs no restart");
            return lines;
        }
        lines.warn(
                "the primary on this host must be restarted, because these settings take effect only at server start:");
        causes().forEach(lack -> lines.explain(lack.line() + "   # " + lack.reason()));
        lines.explain(
                "The restart terminates all sessions, and clients cannot connect until it has finished."
                        + " setup does not restart the server itself, so you can choose the time.");
        return lines;
    }

    /// The line that is printed shortly before the next command, if a restart is needed.
    ///
    /// @param unit the systemd unit of the server, which that command names
    static String reminder(String unit) {
        return "restarting "
                + unit
                + " interrupts the clients of the primary; see above for the reason";
    }
}
