package org.pgwatchdog.vip.drift;

import java.time.Duration;

/// The settings of the monitors.
///
/// @param interval `vip_check_interval`
/// @param ttl `aws_route53_ttl`, zero if there is no record
/// @param uncheckedIsError `aws_on_api_error = 'fail'`: a failed check is reported as an error, not as a warning; the
/// address stays either way
public record DriftRules(Duration interval, Duration ttl, boolean uncheckedIsError) {
    /// How long something of this kind must be wrong before it is reported as a warning.
    Duration patience(MonitorKind kind) {
        return kind == MonitorKind.RESOLUTION
                ? ttl.plus(DriftLimits.RESOLUTION_PATIENCE)
                : DriftLimits.STANDBY_PATIENCE;
    }

    /// How a failed check is reported.
    Finding unchecked(Finding finding) {
        return uncheckedIsError ? finding : finding.asWarning();
    }
}
