package org.pgwatchdog.daemon.explain;

import static java.util.concurrent.TimeUnit.MICROSECONDS;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.daemon.json.JsonOut;
import org.pgwatchdog.daemon.status.Takeover;

/// The explanation of a takeover as JSON for programs: the data of [TimelineText] without its sentences.
final class TimelineJson {
    private TimelineJson() {}

    static JsonObject of(MergedTimeline timeline, CollectedHistories histories) {
        ClusterTakeover takeover = timeline.takeover();
        return new JsonOut()
                .putIfPresent("from", takeover.from())
                .put("to", takeover.to())
                .put("term", takeover.term())
                .put("reason", takeover.reason())
                .put("began", timeline.began())
                .put("phasesUs", phases(takeover.main().takeover()))
                .put("nodes", nodes(timeline, histories))
                .put("lines", timeline.lines().stream().map(TimelineJson::line).toList())
                .put("leftOut", timeline.leftOut())
                .tree();
    }

    /// The takeovers that can be explained, one short object each.
    static JsonElement list(List<ClusterTakeover> takeovers) {
        return JsonOut.element(takeovers.stream().map(TimelineJson::summary).toList());
    }

    private static JsonOut summary(ClusterTakeover takeover) {
        return new JsonOut()
                .putIfPresent("from", takeover.from())
                .put("to", takeover.to())
                .put("term", takeover.term())
                .put("began", takeover.main().takeover().startedAt())
                .put("reason", takeover.reason())
                .put("phasesUs", phases(takeover.main().takeover()));
    }

    private static JsonOut phases(Takeover measured) {
        return new JsonOut()
                .put("detect", MICROSECONDS.convert(measured.detect()))
                .put("elect", MICROSECONDS.convert(measured.elect()))
                .putIfPresent("acquire", measured.acquire().map(MICROSECONDS::convert));
    }

    private static List<JsonOut> nodes(MergedTimeline timeline, CollectedHistories histories) {
        List<JsonOut> nodes = new ArrayList<>();
        histories.witnesses().forEach(witness -> nodes.add(witness(timeline, witness)));
        for (PeerHistory.Missing missing : histories.missing()) {
            nodes.add(node(missing.id(), missing.name()).put("missing", missing.why()));
        }
        return nodes;
    }

    private static JsonOut witness(MergedTimeline timeline, PeerHistory witness) {
        JsonOut node =
                node(witness.id(), witness.name())
                        .put("clockAheadUs", MICROSECONDS.convert(witness.ahead()))
                        .put("clockUnsureUs", MICROSECONDS.convert(witness.unsure()));
        Optional<ClusterTakeover.View> view = timeline.takeover().viewOf(witness.id());
        if (view.isPresent()) {
            Takeover seen = view.get().takeover();
            if (seen.from().isPresent()) {
                node.put("gaveUpUs", since(timeline, witness.corrected(seen.givenUpAt())));
            }
            node.put("knewUs", since(timeline, witness.corrected(seen.electedAt())))
                    .put("reason", seen.reason());
        }
        return node;
    }

    private static JsonOut node(int id, String name) {
        return new JsonOut().put("id", id).put("name", name);
    }

    private static JsonOut line(MergedTimeline.Line line) {
        return new JsonOut()
                .put("sinceUs", MICROSECONDS.convert(line.since()))
                .put("phase", line.phase().label())
                .put("node", line.node())
                .put("fact", line.fact().toJson());
    }

    private static long since(MergedTimeline timeline, Instant moment) {
        return MICROSECONDS.convert(Duration.between(timeline.began(), moment));
    }
}
