package org.pgwatchdog.replication.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pgwatchdog.database.WalPosition;

/// What two servers have in common. A server is written as its timelines, each with the LSN at which it ends.
final class LineageTest {
    private static Lineage lineage(String text) {
        List<WalPosition> path =
                Stream.of(text.split(" ", -1))
                        .map(end -> end.split(":", -1))
                        .map(end -> new WalPosition(Long.parseLong(end[0]), Long.parseLong(end[1])))
                        .toList();
        return new Lineage(path.getLast(), path.subList(0, path.size() - 1));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "behind on the same timeline, 1:90, 1:100, SAME_TIMELINE, 0",
        "ahead on the same timeline, 1:50 2:100, 1:50 2:90, SAME_TIMELINE, 10",
        "at the switch point, 1:50, 1:50 2:90, ANCESTOR, 0",
        "past the switch point, 1:70, 1:50 2:90, ANCESTOR, 20",
        "on a later timeline, 1:50 2:60 3:90, 1:50 2:55, DESCENDANT, 35",
        "siblings, 1:50 2:90, 1:60 3:70, UNRELATED, 40",
        "the same number twice, 1:50 2:90, 1:60 2:95, UNRELATED, 40",
        "an earlier release reports no history, 2:90, 1:50 2:95, SAME_TIMELINE, 0",
        "nor is it in this history, 2:90, 1:50 3:95, UNRELATED, 40",
        "older than all that is listed, 1:10, 7:50 8:95, ANCESTOR, 0"
    })
    void twoServers(
            String name, String one, String other, Lineage.Relation relation, long missing) {
        assertThat(lineage(one).relationTo(lineage(other))).as(name).isEqualTo(relation);
        assertThat(lineage(one).bytesMissingIn(lineage(other))).as(name).isEqualTo(missing);
    }
}
