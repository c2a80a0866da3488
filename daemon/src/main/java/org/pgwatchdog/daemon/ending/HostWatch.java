package org.pgwatchdog.daemon.ending;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.time.PeriodicWatch;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.core.model.ClusterSnapshot;
import org.pgwatchdog.core.model.Durations;
import org.pgwatchdog.daemon.control.ControlAnswer;
import org.pgwatchdog.daemon.loop.CoreAnswers;
import org.pgwatchdog.daemon.status.NoticeLog;
import org.pgwatchdog.vip.aws.imds.InstanceMetadata;

/// Checks the instance metadata for notices about the end of this host (`aws_interruption_check`), and orders a
/// switchover if needed. Uses one thread. Thread-safe; no method blocks.
public final class HostWatch implements AutoCloseable {
    /// The interval on the node that holds the virtual IP, whose move should be complete within a second of the notice.
    private static final Duration HOLDING = Duration.ofMillis(500);

    /// The interval on other nodes, and for less urgent notices. AWS recommends it.
    private static final Duration USUAL = Duration.ofSeconds(5);

    /// Maximum interval while the service does not answer, because this is no AWS instance or the service is switched
    /// off.
    private static final Duration UNANSWERED = Duration.ofSeconds(30);

    private static final String CODE = "HOST_ENDING";

    private final Announcements announcements;
    private final HostTerminationPolicy departure;
    private final Node node;
    private final long origin = System.nanoTime();
    private @Nullable Duration lastFull;
    private int unanswered;
    private volatile Optional<String> termination = Optional.empty();
    private String toldId = "";
    private String toldText = "";
    private Duration nextPause = USUAL;
    private final PeriodicWatch watch =
            new PeriodicWatch("host-watch", this::beat, () -> nextPause).atEnd(this::stopped);

    /// What the class needs from its node.
    ///
    /// @param cluster returns the core's snapshot
    /// @param holdsVip whether this node holds the virtual IP
    /// @param handOver orders a switchover to the best standby, with the given cause
    /// @param standingAside makes this node stand aside
    /// @param canStandAside whether the cluster's protocol supports that
    public record Node(
            Supplier<CompletableFuture<ClusterSnapshot>> cluster,
            BooleanSupplier holdsVip,
            Function<String, CompletionStage<ControlAnswer>> handOver,
            LeaderEligibility standingAside,
            boolean canStandAside,
            NoticeLog notices) {}

    /// Creates the watch without starting it.
    public HostWatch(InstanceMetadata metadata, Node node) {
        this.announcements = new Announcements(metadata);
        this.departure = new HostTerminationPolicy(node.canStandAside());
        this.node = node;
    }

    /// Starts or stops the watch.
    public void watch(boolean wanted) {
        watch.runIf(wanted);
    }

    @Override
    public void close() {
        watch.close();
    }

    /// The notice that announces the end of this host within minutes.
    public Optional<String> termination() {
        return termination;
    }

    private void stopped() {
        termination = Optional.empty();
        node.standingAside()
                .set(false, "no longer watching whether AWS is about to terminate this host");
    }

    /// Checks once, acts on the result, and sets the time until the next check.
    private void beat() {
        nextPause = USUAL;
        boolean full = lastFull == null || now().minus(lastFull).compareTo(USUAL) >= 0;
        if (full) {
            lastFull = now();
        }
        unanswered = announcements.read(full) ? 0 : unanswered + 1;
        Optional<HostNotice> notice = HostNotices.gravest(announcements.texts(), Instant.now());
        if (Thread.currentThread().isInterrupted()) {
            return;
        }
        termination =
                notice.filter(one -> one.grade() == HostNotice.Grade.ENDS).map(HostNotice::text);
        notice.ifPresentOrElse(this::consider, this::allIsWell);
        nextPause = pause(termination.isPresent() || node.holdsVip().getAsBoolean(), unanswered);
    }

    /// The time until the next check. It grows only while requests keep failing, because a busy host may miss single
    /// answers.
    static Duration pause(boolean urgent, int unanswered) {
        Duration pause =
                (urgent ? HOLDING : USUAL).multipliedBy(1L << Math.min(unanswered, Integer.SIZE));
        return Durations.shorter(pause, UNANSWERED);
    }

    private Duration now() {
        return Duration.ofNanos(System.nanoTime() - origin);
    }

    private void allIsWell() {
        if (!toldId.isEmpty()) {
            node.notices()
                    .tell(
                            "HOST_STAYS",
                            NoticeLevel.INFO,
                            "AWS no longer announces the termination of this host");
            toldId = "";
            toldText = "";
        }
        node.standingAside().set(false, "no termination of this host is announced");
    }

    private void consider(HostNotice notice) {
        if (notice.grade() == HostNotice.Grade.LATER) {
            node.standingAside().set(false, "the termination of this host is not imminent");
            tell(
                    notice,
                    NoticeLevel.INFO,
                    "; leadership will be handed over "
                            + HostNotices.AHEAD.toMinutes()
                            + " minutes before that time");
            return;
        }
        Optional<HostTerminationPolicy.Place> place =
                CoreAnswers.await(node.cluster().get()).map(HostTerminationPolicy.Place::of);
        if (place.isEmpty()) {
            return;
        }
        HostTerminationPolicy.Step step = departure.next(now(), notice, place.get());
        String consequence =
                switch (place.get()) {
                    case LEADS -> step.handOver() ? "; handing leadership over" : "";
                    case LEADS_ALONE -> "; no other node can lead, so the virtual IP stays here";
                    case LEADS_PAUSED -> "; the cluster is paused, so the virtual IP stays here";
                    case FOLLOWS, LEADERLESS -> "";
                };
        if (!consequence.isEmpty() || !toldId.equals(notice.id())) {
            tell(notice, NoticeLevel.WARN, consequence);
        }
        if (step.handOver()) {
            CoreAnswers.await(node.handOver().apply(notice.text()))
                    .filter(answer -> !answer.done())
                    .ifPresent(refusal ->
                            node.notices()
                                    .tell(
                                            CODE,
                                            NoticeLevel.WARN,
                                            "leadership is not handed over yet: "
                                                    + refusal.text()));
        }
        node.standingAside()
                .set(
                        step.standAside(),
                        step.standAside() ? notice.text() : "no other node is the leader");
    }

    private void tell(HostNotice notice, NoticeLevel level, String consequence) {
        String text = notice.text() + consequence;
        if (!text.equals(toldText)) {
            node.notices().tell(CODE, level, text);
        }
        toldId = notice.id();
        toldText = text;
    }
}
