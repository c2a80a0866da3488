package org.pgwatchdog.vip.aws;

import java.util.List;
import org.pgwatchdog.vip.aws.AwsProblem.Code;
import org.pgwatchdog.vip.aws.api.AvailabilityZone;

/// How serious the state of an availability zone is. AWS reports the state of its control plane: a zone may be cut off
/// and still be reported as available.
enum ZoneState {
    /// `available`; `information` and `constrained`, which concern new capacity only.
    WELL,
    /// `impaired`, and states that this program does not know.
    DOUBTFUL,
    /// `unavailable`.
    ILL;

    static ZoneState of(AvailabilityZone zone) {
        return switch (zone.state()) {
            case AVAILABLE, INFORMATION, CONSTRAINED -> WELL;
            case IMPAIRED, UNKNOWN -> DOUBTFUL;
            case UNAVAILABLE -> ILL;
        };
    }

    /// The zone as a step reports it.
    StepReport report(AvailabilityZone zone) {
        String state = zone.state().word();
        String said = zone.messages().isEmpty() ? "" : ": " + String.join(" ", zone.messages());
        var entry =
                StepReport.Entry.of(zone.name() + " (" + zone.id() + ") " + state + said)
                        .with("zone", zone.name())
                        .with("zoneId", zone.id())
                        .with("state", state)
                        .with("message", String.join(" ", zone.messages()));
        if (this == WELL) {
            return StepReport.done(entry);
        }
        var problem =
                new AwsProblem(
                        Code.CHANGED,
                        "The availability zone " + zone.name() + " is " + state + said,
                        "see the AWS health dashboard; move the leader to another"
                                + " zone until the problem is resolved");
        return new StepReport(List.of(entry), List.of(problem), this == DOUBTFUL);
    }
}
