package org.pgwatchdog.daemon.ending;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.core.event.Event;

class LeaderEligibilityTest {
    private final List<Event> told = new ArrayList<>();
    private final LeaderEligibility aside = new LeaderEligibility(told::add);

    @Test
    void theCoreHearsOfTheFirstReasonAndOfTheEndOfTheLast() {
        aside.set(true, "the host ends");
        aside.set(true, "the host ends");
        assertThat(aside.offer(new Event.OutsideReported(false, "cut off"))).isTrue();
        aside.set(false, "the host stays");
        assertThat(told).containsExactly(new Event.OutsideReported(false, "the host ends"));
        assertThat(aside.offer(new Event.OutsideReported(true, "reached"))).isTrue();
        assertThat(told).last().isEqualTo(new Event.OutsideReported(true, "reached"));
    }

    @Test
    void reachingTheOutsideDoesNotLetAnEndingHostLead() {
        aside.offer(new Event.OutsideReported(false, "cut off"));
        aside.set(true, "the host ends");
        aside.offer(new Event.OutsideReported(true, "reached"));
        assertThat(told).containsExactly(new Event.OutsideReported(false, "cut off"));
        aside.set(false, "the host stays");
        assertThat(told).last().isEqualTo(new Event.OutsideReported(true, "the host stays"));
    }

    @Test
    void whatTheCoreDidNotTakeIsToldAgain() {
        List<Event> late = new ArrayList<>();
        var full = new LeaderEligibility(event -> late.add(event) && late.size() > 1);
        full.set(true, "the host ends");
        full.set(true, "the host ends");
        full.set(true, "the host ends");
        assertThat(late).hasSize(2);
    }

    @Test
    void otherEventsPass() {
        aside.set(true, "the host ends");
        assertThat(aside.offer(new Event.AddressMayLinger(true))).isTrue();
        assertThat(told).hasSize(2);
    }
}
