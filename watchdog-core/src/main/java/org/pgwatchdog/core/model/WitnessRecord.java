package org.pgwatchdog.core.model;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// What the witness store of two nodes holds: the vote and promise of a third member (docs/failover/two-hosts.md).
///
/// @param vote its vote, and its promise, which each reader counts from when it first saw this version
/// @param enrolled the nodes that have written to this store, in order. It counts only when both have: then it is the same
///     store for both, and has forgotten nothing that one of them relies on.
/// @param ahead the node that has led alone since the two were last together; only it knows the state of the backends
public record WitnessRecord(VoteRecord vote, List<NodeId> enrolled, Optional<NodeId> ahead) {
    /// What a store holds to which nobody has written.
    public static final WitnessRecord NONE =
            new WitnessRecord(VoteRecord.NONE, List.of(), Optional.empty());

    /// The version of a store to which nobody has written.
    public static final String NO_VERSION = "";

    public WitnessRecord {
        enrolled = enrolled.stream().distinct().sorted().toList();
    }

    /// The record as `writer` changes it.
    public WitnessRecord writtenBy(NodeId writer, VoteRecord newVote, Optional<NodeId> newAhead) {
        return new WitnessRecord(
                newVote, Stream.concat(enrolled.stream(), Stream.of(writer)).toList(), newAhead);
    }
}
