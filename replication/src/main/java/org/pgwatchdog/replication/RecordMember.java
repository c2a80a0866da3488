package org.pgwatchdog.replication;

import java.io.IOException;
import org.pgwatchdog.replication.rules.RecordCopy;

/// A node or a witness store that keeps a copy of the cluster record. Thread-safe.
@FunctionalInterface
public interface RecordMember {
    /// Applies a request by [RecordCopy#after], stores the result durably, and returns it. Blocks.
    RecordCopy exchange(RecordCopy request) throws IOException;
}
