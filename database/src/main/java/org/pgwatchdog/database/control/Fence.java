package org.pgwatchdog.database.control;

import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import org.pgwatchdog.database.Outcome;

/// The operations of `primary_fencing` on the servers of one host. [PrimaryFence] documents each method.
public interface Fence {
    void permit(Collection<Integer> backends, long untilNanos);

    void permitAlways(Collection<Integer> backends);

    Duration timeWithoutPermit(int backend);

    Outcome end(int backend, boolean orderly);

    void disconnectStandbys();

    Optional<String> resumeAsPrimary(int backend);

    boolean isFormerPrimary(int backend);
}
