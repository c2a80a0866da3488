package org.pgwatchdog.daemon.failover;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pgwatchdog.replication.Order;
import org.pgwatchdog.replication.order.Request;

/// After a rename, a node of another release would read zero, false or null without an error.
final class PinnedJsonTest {
    /// One file for each release, and one for the names that have been added since. A line is never changed or removed.
    private static final Path PINS = Path.of("src/test/resources/json-names");

    @Test
    void everyNameIsPinnedAndEveryPinnedNameExists() throws Exception {
        List<String> pinned = new ArrayList<>();
        try (Stream<Path> files = Files.list(PINS)) {
            for (Path file : files.toList()) {
                pinned.addAll(Files.readAllLines(file));
            }
        }

        assertThat(pinned)
                .as("names that other releases rely on")
                .isSubsetOf(JsonNames.ofAllMessages());
        assertThat(JsonNames.ofAllMessages().stream().filter(name -> !pinned.contains(name)))
                .as("new names, which belong in %s/unreleased.txt", PINS)
                .isEmpty();
    }

    /// Gson must use the names as they are.
    @Test
    void anOrderIsWrittenAndReadWithItsPinnedNames() {
        String json =
                """
                {"kind":"PROMOTE","backend":1,"other":7,"slot":"","forced":false}\
                """;

        assertThat(OrderJson.of(new Request.Promote(1, 7).order())).hasToString(json);
        assertThat(Request.of(OrderJson.order(JsonParser.parseString(json))))
                .isEqualTo(new Request.Promote(1, 7));
    }

    @ParameterizedTest
    @EnumSource
    void aRequestSurvivesItsOrder(Order.Kind kind) {
        for (Order order : List.of(new Order(kind, 1, 2, "3", true), Order.of(kind, -1))) {
            Request request = Request.of(order);

            assertThat(request.order().kind()).isEqualTo(kind);
            assertThat(Request.of(request.order())).isEqualTo(request);
            assertThat(request instanceof Request.ToLeader).isEqualTo(kind.isForLeader());
            assertThat(request instanceof Request.Rebuild).isEqualTo(kind.isRebuild());
        }
    }

    @Test
    void onlyTheLeaderMaySendTheStepsOfAFailover() {
        assertThat(
                        Stream.of(Order.Kind.values())
                                .filter(Order.Kind::isOfFailover)
                                .map(Order.Kind::name))
                .containsExactly("DEMOTE", "CUT_OFF", "CATCH_UP", "PROMOTE", "FOLLOW");
    }
}
