package org.pgwatchdog.tools.reference;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.pgwatchdog.tools.cli.CommandReference;

/// The reference pages of the manual describe the current program. `-Dreference.rewrite=true` rewrites their generated parts.
final class ReferenceTest {
    private static final ReferencePage EVENTS = new ReferencePage("docs/reference/events.md");
    private static final ReferencePage METRICS = new ReferencePage("docs/reference/metrics.md");

    @Test
    void commandsAreCurrent() throws IOException {
        new ReferencePage("docs/reference/commands.md").assertCurrent(CommandReference.markdown());
    }

    @Test
    void parametersAreCurrent() throws IOException {
        new ReferencePage("docs/reference/parameters.md")
                .assertCurrent(ParameterReference.markdown());
    }

    @Test
    void eventsOfTheCoreAreCurrent() throws IOException {
        EVENTS.assertCurrent(EventReference.markdown());
    }

    @Test
    void eventsOfTheDaemonAreListed() throws IOException {
        assertThat(EVENTS.handWrittenKeys())
                .as("the codes that are listed by hand in %s", EVENTS.name())
                .containsExactlyInAnyOrderElementsOf(EventReference.codesOfTheDaemon());
    }

    @Test
    void ordersAreCurrent() throws Exception {
        new ReferencePage("docs/development/protocol/peer.md")
                .assertCurrent(OrderReference.markdown());
    }

    @Test
    void metricsAreCurrent() throws IOException {
        METRICS.assertCurrent(HttpReference.metrics());
    }

    @Test
    void labelsAndRoutesAreListed() throws IOException {
        assertThat(METRICS.handWrittenKeys())
                .as("the labels and HTTP routes that are listed by hand in %s", METRICS.name())
                .containsExactlyInAnyOrderElementsOf(HttpReference.labelsAndRoutes());
    }
}
