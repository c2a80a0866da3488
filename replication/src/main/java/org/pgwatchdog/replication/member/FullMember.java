package org.pgwatchdog.replication.member;

import java.io.IOException;
import org.pgwatchdog.replication.RecordMember;
import org.pgwatchdog.replication.epoch.FullCopy;
import org.pgwatchdog.replication.rules.RecordCopy;

/// A member of the cluster record that may support format 3. Thread-safe.
public interface FullMember extends RecordMember {
    /// Applies a request by [FullCopy#after], stores the result durably, and returns it. Blocks.
    FullCopy exchangeFull(FullCopy request) throws IOException;

    @Override
    default RecordCopy exchange(RecordCopy request) throws IOException {
        return exchangeFull(FullCopy.of(request)).base();
    }

    /// Adapts a member that may know only the earlier formats.
    static FullMember of(RecordMember member) {
        return member instanceof FullMember full
                ? full
                : request -> FullCopy.ofEarlierRelease(member.exchange(request.base()));
    }
}
