package org.pgwatchdog.vip.aws;

import java.util.List;
import java.util.Optional;
import org.pgwatchdog.vip.aws.api.ApiFault;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.api.AvailabilityZone;
import org.pgwatchdog.vip.drift.Finding;

/// Decides what to report about an availability zone: one message for each change. Pure; not thread-safe.
///
/// `available` and `information` are good; the latter is reported with AWS's message. `impaired`, `constrained` and
/// `unavailable` are warnings, and so is an unknown state. AWS reports the state of its control plane, so this alone
/// never moves the virtual IP.
public final class ZoneJudge {
    private static final String SEE_DASHBOARD =
            "see the AWS health dashboard; 'pgwatchdog switchover' moves the virtual IP"
                    + " to a node in another zone";

    private Said said = new Said(Tone.WELL, "");

    /// The severity of a message.
    public enum Tone {
        /// The zone is available, or available again.
        WELL,
        /// Information only.
        INFORMATION,
        /// An operator should look at it.
        WARNING
    }

    /// A message about the zone.
    ///
    /// @param text one line; a warning begins with its code, 105 or 106
    public record News(Tone tone, String text) {}

    /// The last message; `key` leaves out what changes with every answer.
    private record Said(Tone tone, String key) {}

    /// Evaluates one reading.
    ///
    /// @param configured `aws_availability_zone`, may be empty
    public Optional<News> observe(ApiResult<AvailabilityZone> reading, String configured) {
        return switch (reading) {
            case ApiResult.Done<AvailabilityZone>(var zone) -> state(zone);
            case ApiResult.Failed<AvailabilityZone>(var fault) -> {
                String key = fault.kind() + " " + fault.call() + " " + fault.code();
                yield tell(
                        new Said(Tone.WARNING, key),
                        "the state of the availability zone is not known: "
                                + problem(fault, configured).warning());
            }
        };
    }

    /// The problem that one reading shows, as a warning; empty if there is none.
    ///
    /// @param configured `aws_availability_zone`, may be empty
    public static Optional<Finding> trouble(
            ApiResult<AvailabilityZone> reading, String configured) {
        return switch (reading) {
            case ApiResult.Failed<AvailabilityZone>(var fault) ->
                    Optional.of(problem(fault, configured).finding().asWarning());
            case ApiResult.Done<AvailabilityZone>(var zone) ->
                    switch (zone.state()) {
                        case AVAILABLE, INFORMATION -> Optional.empty();
                        case IMPAIRED, UNAVAILABLE, CONSTRAINED, UNKNOWN ->
                                Optional.of(warning(zone));
                    };
        };
    }

    private static Finding warning(AvailabilityZone zone) {
        return new Finding(
                AwsProblem.Code.CALL_FAILED.warning(),
                label(zone) + " is " + zone.state().word() + messages(zone.messages()),
                SEE_DASHBOARD);
    }

    private Optional<News> state(AvailabilityZone zone) {
        String name = label(zone);
        String messages = messages(zone.messages());
        return switch (zone.state()) {
            case AVAILABLE -> tell(new Said(Tone.WELL, ""), name + " is available again");
            case INFORMATION ->
                    tell(
                            new Said(Tone.INFORMATION, messages),
                            name + " is working; AWS reports" + messages);
            case IMPAIRED, UNAVAILABLE, CONSTRAINED, UNKNOWN ->
                    tell(
                            new Said(Tone.WARNING, zone.state().word() + messages),
                            warning(zone).text());
        };
    }

    private Optional<News> tell(Said now, String text) {
        if (now.equals(said)) {
            return Optional.empty();
        }
        said = now;
        return Optional.of(new News(now.tone(), text));
    }

    /// The problem of a failed read. Only the text of the error shows that a zone does not exist.
    private static AwsProblem problem(ApiFault fault, String configured) {
        AwsProblem problem = AwsProblem.of(fault);
        boolean unknownZone =
                !configured.isEmpty() && fault.message().contains("Invalid availability zone");
        return unknownZone
                ? problem.withRemedy(
                        "correct aws_availability_zone, or leave it empty to have it discovered")
                : problem;
    }

    private static String label(AvailabilityZone zone) {
        return "availability zone "
                + zone.name()
                + (zone.id().isEmpty() ? "" : " (" + zone.id() + ")");
    }

    private static String messages(List<String> messages) {
        return messages.isEmpty() ? "" : ": " + String.join("; ", messages);
    }
}
