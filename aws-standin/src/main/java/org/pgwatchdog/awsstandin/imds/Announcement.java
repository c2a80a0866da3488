package org.pgwatchdog.awsstandin.imds;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// An announcement of AWS to an instance that will end, with the path and the format from AWS's user guides. Where
/// nothing is announced, the service answers 404; for scheduled events with an empty list.
public sealed interface Announcement {
    /// The path of scheduled events.
    String SCHEDULED = "events/maintenance/scheduled";

    /// The path below `meta-data/`.
    String path();

    /// The content at that path.
    String text();

    /// A Spot Instance is taken back.
    ///
    /// @param action `terminate`, `stop` or `hibernate`
    record Interruption(String action, Instant at) implements Announcement {
        @Override
        public String path() {
            return "spot/instance-action";
        }

        @Override
        public String text() {
            return "{\"action\": \"%s\", \"time\": \"%s\"}"
                    .formatted(action, at.truncatedTo(ChronoUnit.SECONDS));
        }
    }

    /// A Spot Instance is at elevated risk of being taken back.
    record Rebalance(Instant noticed) implements Announcement {
        @Override
        public String path() {
            return "events/recommendations/rebalance";
        }

        @Override
        public String text() {
            return "{\"noticeTime\": \"%s\"}".formatted(noticed.truncatedTo(ChronoUnit.SECONDS));
        }
    }

    /// Maintenance of the host, or its retirement.
    record Scheduled(List<Event> events) implements Announcement {
        private static final DateTimeFormatter TIME =
                DateTimeFormatter.ofPattern("d MMM yyyy HH:mm:ss 'GMT'", Locale.ENGLISH)
                        .withZone(ZoneOffset.UTC);

        /// One event.
        ///
        /// @param code such as `system-reboot`, `instance-stop`
        /// @param state `active`, `completed` or `canceled`
        public record Event(
                String id, String code, String state, Instant notBefore, Instant notAfter) {}

        public Scheduled {
            events = List.copyOf(events);
        }

        @Override
        public String path() {
            return SCHEDULED;
        }

        @Override
        public String text() {
            return events.stream()
                    .map(Scheduled::textOf)
                    .collect(Collectors.joining(", ", "[", "]"));
        }

        private static String textOf(Event event) {
            return """
            {
              "NotBefore" : "%s",
              "Code" : "%s",
              "Description" : "scheduled by the stand-in",
              "EventId" : "%s",
              "NotAfter" : "%s",
              "State" : "%s"
            }\
            """
                    .formatted(
                            TIME.format(event.notBefore()),
                            event.code(),
                            event.id(),
                            TIME.format(event.notAfter()),
                            event.state());
        }
    }

    /// The state that an Auto Scaling group plans for the instance.
    ///
    /// @param state such as `InService`, `Terminated`
    record TargetLifecycleState(String state) implements Announcement {
        @Override
        public String path() {
            return "autoscaling/target-lifecycle-state";
        }

        @Override
        public String text() {
            return state;
        }
    }
}
