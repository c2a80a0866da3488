package org.pgwatchdog.vip.aws;

import java.util.List;
import org.pgwatchdog.vip.aws.api.ApiFault;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.drift.MonitorId;
import org.pgwatchdog.vip.drift.Sighting;

/// The result of reading one part of the settings at AWS.
///
/// @param sightings where it leads
/// @param problems what would keep an acquire from working; filled by thorough checks only
record Survey(List<Sighting> sightings, List<AwsProblem> problems) {
    Survey {
        sightings = List.copyOf(sightings);
        problems = List.copyOf(problems);
    }

    /// The result of a part with one item, from the read of that item.
    static Survey of(MonitorId monitor, ApiResult<Sighting> read) {
        return read.fold(
                one -> new Survey(List.of(one), List.of()),
                fault ->
                        new Survey(
                                List.of(unclear(monitor, fault)), List.of(AwsProblem.of(fault))));
    }

    static Sighting unclear(MonitorId monitor, ApiFault fault) {
        return new Sighting.Unclear(monitor, AwsProblem.of(fault).finding());
    }
}
