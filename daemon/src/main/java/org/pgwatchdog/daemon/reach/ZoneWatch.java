package org.pgwatchdog.daemon.reach;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.time.PeriodicWatch;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.daemon.status.KnownProblem;
import org.pgwatchdog.daemon.status.NoticeLog;
import org.pgwatchdog.daemon.status.ReachReport;
import org.pgwatchdog.vip.aws.AwsReadings;
import org.pgwatchdog.vip.aws.ZoneJudge;
import org.pgwatchdog.vip.aws.api.ApiFault;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.api.AvailabilityZone;

/// Reads the state of this node's availability zone regularly (`aws_az_check`) and reports changes. It only warns: AWS
/// reports on the zone's control plane, and a leader that clients can still reach is better than a move. One thread.
final class ZoneWatch implements AutoCloseable {
    private final AwsReadings readings;
    private final String configured;
    private final Duration limit;

    private final NoticeLog notices;
    private final ZoneJudge judge = new ZoneJudge();
    private final PeriodicWatch watch;
    private volatile ReachReport.@Nullable Zone view;

    /// @param configured `aws_availability_zone`; may be empty
    /// @param limit the time limit of one read
    /// @param interval the pause between two reads
    ZoneWatch(
            AwsReadings readings,
            String configured,
            Duration limit,
            Duration interval,
            NoticeLog notices) {
        this.readings = readings;
        this.configured = configured;
        this.limit = limit;
        this.watch = new PeriodicWatch("zone-watch", this::read, interval);
        this.notices = notices;
    }

    /// Starts the thread and returns at once.
    void start() {
        watch.start();
    }

    /// The last result; empty before the first one.
    Optional<ReachReport.Zone> view() {
        return Optional.ofNullable(view);
    }

    @Override
    public void close() {
        watch.close();
    }

    private void read() {
        ReachReport.Zone before = view;
        ApiResult<AvailabilityZone> reading = readings.zone(configured, limit);
        if (Thread.currentThread().isInterrupted()) {
            return;
        }
        view = shown(reading, before);
        judge.observe(reading, configured)
                .ifPresent(news -> {
                    switch (news.tone()) {
                        case WELL -> notices.tell("ZONE_AVAILABLE", NoticeLevel.INFO, news.text());
                        case INFORMATION ->
                                notices.tell("ZONE_INFORMATION", NoticeLevel.INFO, news.text());
                        case WARNING -> notices.tell("ZONE_WARNING", NoticeLevel.WARN, news.text());
                    }
                });
    }

    private ReachReport.Zone shown(
            ApiResult<AvailabilityZone> reading, ReachReport.@Nullable Zone before) {
        String state =
                switch (reading) {
                    case ApiResult.Done<AvailabilityZone>(var zone) ->
                            zone.state().name().toLowerCase(Locale.ROOT);
                    case ApiResult.Failed<AvailabilityZone> _ -> "unknown";
                };
        Instant now = Instant.now();
        Instant since = before != null && before.state().equals(state) ? before.since() : now;
        Optional<KnownProblem> problem =
                ZoneJudge.trouble(reading, configured).map(KnownProblem::of);
        return switch (reading) {
            case ApiResult.Done<AvailabilityZone>(var zone) ->
                    new ReachReport.Zone(
                            zone.name(),
                            state,
                            zone.messages(),
                            now,
                            since,
                            Optional.empty(),
                            problem);
            case ApiResult.Failed<AvailabilityZone>(ApiFault fault) ->
                    new ReachReport.Zone(
                            before == null ? configured : before.name(),
                            state,
                            List.of(),
                            now,
                            since,
                            Optional.of(fault.text()),
                            problem);
        };
    }
}
