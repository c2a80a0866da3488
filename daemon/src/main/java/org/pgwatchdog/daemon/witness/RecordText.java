package org.pgwatchdog.daemon.witness;

import static org.pgwatchdog.daemon.votes.VoteText.id;
import static org.pgwatchdog.daemon.votes.VoteText.node;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import org.pgwatchdog.core.model.NodeAddress;
import org.pgwatchdog.core.model.NodeId;
import org.pgwatchdog.core.model.VoteRecord;
import org.pgwatchdog.core.model.WitnessRecord;

/// The format of the record in a witness store: one line that can also be the name of a file.
///
/// It ends in a random number. An ETag is a checksum of the text, and a version that came back would let a node overwrite a
/// promise that it has not seen.
///
/// @param cluster a checksum of the nodes' addresses, so that two clusters do not share a record by mistake
record RecordText(String cluster) {
    private static final Pattern FORM =
            Pattern.compile(
                    "pgwatchdog-1\\.cluster=([0-9a-f]{1,8})\\.term=(\\d{1,18})\\.voted=([01-])"
                            + "\\.promised=([01-])\\.ms=(\\d{1,9})\\.enrolled=(0|1|0,1)\\.ahead=([01-])"
                            + "\\.[0-9a-f-]{36}");

    static RecordText of(List<NodeAddress> nodes) {
        CRC32C sum = new CRC32C();
        for (NodeAddress node : nodes) {
            sum.update((node.host() + ":" + node.wdPort() + " ").getBytes(StandardCharsets.UTF_8));
        }
        return new RecordText(Long.toHexString(sum.getValue()));
    }

    String format(WitnessRecord record) {
        VoteRecord vote = record.vote();
        return "pgwatchdog-1.cluster=%s.term=%s.voted=%s.promised=%s.ms=%s.enrolled=%s.ahead=%s.%s"
                .formatted(
                        cluster,
                        vote.term(),
                        id(vote.votedFor()),
                        id(vote.promisedTo()),
                        // Rounded up: a promise is never shorter than was asked for.
                        Math.ceilDiv(vote.promise().toNanos(), 1_000_000L),
                        record.enrolled().stream()
                                .map(NodeId::toString)
                                .collect(Collectors.joining(",")),
                        id(record.ahead()),
                        UUID.randomUUID());
    }

    /// @throws IOException if it is no record of this cluster; it is then never overwritten
    WitnessRecord parse(String text) throws IOException {
        Matcher form = FORM.matcher(text);
        if (!form.matches()) {
            throw new IOException(
                    "its record was not written by this release of pgwatchdog; delete the record, or use another store");
        }
        if (!form.group(1).equals(cluster)) {
            throw new IOException(
                    "its record belongs to nodes with a different hostname<N> or wd_port<N>; use"
                            + " another store, or delete the record if that cluster no longer exists");
        }
        return new WitnessRecord(
                new VoteRecord(
                        Long.parseLong(form.group(2)),
                        node(form.group(3)),
                        node(form.group(4)),
                        Duration.ofMillis(Long.parseLong(form.group(5)))),
                Arrays.stream(form.group(6).split(",", -1))
                        .flatMap(id -> node(id).stream())
                        .toList(),
                node(form.group(7)));
    }
}
