package org.pgwatchdog.tools.setup;

import java.util.ArrayList;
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
    List<String> report() {
        if (causes().isEmpty()) {
            return List.of("the primary on this host needs no restart");
        }
        List<String> lines = new ArrayList<>();
        lines.add(
                "warning: the primary on this host must be restarted, because these settings take effect only at server start:");
        causes().forEach(lack -> lines.add("  " + lack.line() + "   # " + lack.reason()));
        lines.add(
                "  The restart terminates all sessions, and clients cannot connect until it has finished."
                        + " setup does not restart the server itself, so you can choose the time.");
        return lines;
    }

    /// The line that is printed shortly before the next command, if a restart is needed.
    ///
    /// @param unit the systemd unit of the server, which that command names
    static String reminder(String unit) {
        return "warning: restarting "
                + unit
                + " interrupts the clients of the primary; see above for the reason";
    }
}
