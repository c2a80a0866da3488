package org.pgwatchdog.daemon.status;

import java.time.Instant;
import java.util.List;
import org.pgwatchdog.daemon.json.JsonOut;

/// Whether one method could raise the virtual IP on this node now, for people and machines.
///
/// @param method a method of `vip_method`
/// @param since when it became ready or stopped being ready
/// @param checkedAt the time of the last check
/// @param problems what would prevent the address from being raised here; empty if it is ready
public record ReadinessReport(
        String method, Instant since, Instant checkedAt, List<KnownProblem> problems) {
    public ReadinessReport {
        problems = List.copyOf(problems);
    }

    public boolean ready() {
        return problems.isEmpty();
    }

    JsonOut toJson() {
        return new JsonOut()
                .put("method", method)
                .put("ready", ready())
                .put("since", since)
                .put("checkedAt", checkedAt)
                .put("problems", problems.stream().map(KnownProblem::toJson).toList());
    }
}
