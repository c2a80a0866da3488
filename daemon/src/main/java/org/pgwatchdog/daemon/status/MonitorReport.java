package org.pgwatchdog.daemon.status;

import java.time.Instant;
import java.util.Optional;
import org.pgwatchdog.daemon.json.JsonOut;

/// The state of one monitor of the virtual IP, for people and machines.
///
/// @param name for example `route rtb-…`
/// @param kind `address`, `route`, `eip`, `secondary_ip`, `dns_record`, `dns_resolution`
/// @param target the monitored resource of this kind; may be empty
/// @param state `ok`, `drift`, `repairing`, `contested`, `unknown`
/// @param since when this state began
/// @param checkedAt the time of the last check
/// @param detail a text for people
/// @param problem the current problem, if there is one
/// @param last the last problem, even if it is over; empty if there never was one
public record MonitorReport(
        String name,
        String kind,
        String target,
        String state,
        Instant since,
        Instant checkedAt,
        String detail,
        Optional<KnownProblem> problem,
        Optional<Past> last) {
    /// A problem and when it was last seen.
    public record Past(KnownProblem problem, Instant at) {}

    public boolean ok() {
        return state.equals("ok");
    }

    JsonOut toJson() {
        return new JsonOut()
                .put("name", name)
                .put("kind", kind)
                .putOrNull("target", target)
                .put("state", state)
                .put("since", since)
                .put("checkedAt", checkedAt)
                .put("code", problem.map(KnownProblem::code))
                .put("detail", detail)
                .putOrNull("remedy", problem.map(KnownProblem::remedy).orElse(""))
                .put("lastProblem", last.map(past -> past.problem().toJson().put("at", past.at())));
    }
}
