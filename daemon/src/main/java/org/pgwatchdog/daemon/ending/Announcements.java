package org.pgwatchdog.daemon.ending;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.pgwatchdog.vip.aws.api.ApiFault;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.api.FaultKind;
import org.pgwatchdog.vip.aws.imds.InstanceMetadata;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The last answers of the instance metadata service about the end of this host. Blocks during a request; used by one
/// thread.
final class Announcements {
    private static final Logger LOG = LoggerFactory.getLogger(Announcements.class);
    private static final Duration LIMIT = Duration.ofSeconds(2);

    /// The paths of notices that leave two minutes or less.
    private static final List<String> URGENT = List.of(HostNotices.SPOT, HostNotices.LIFECYCLE);

    private static final List<String> OTHERS =
            List.of(HostNotices.REBALANCE, HostNotices.SCHEDULED);

    private final InstanceMetadata metadata;
    private final Map<String, String> texts = new HashMap<>();

    Announcements(InstanceMetadata metadata) {
        this.metadata = metadata;
    }

    /// Reads the notices again. A notice whose request fails stays as it was.
    ///
    /// @param all whether to read the less urgent notices too
    /// @return false if the service does not answer
    boolean read(boolean all) {
        return URGENT.stream().allMatch(this::read)
                && (!all || OTHERS.stream().allMatch(this::read));
    }

    /// The notices by path. A path without a notice is missing.
    Map<String, String> texts() {
        return Map.copyOf(texts);
    }

    private boolean read(String path) {
        switch (metadata.text(path, LIMIT)) {
            case ApiResult.Done<String>(String text) -> texts.put(path, text);
            case ApiResult.Failed<String>(ApiFault fault) -> {
                if (fault.kind() != FaultKind.NOT_FOUND) {
                    LOG.debug(
                            "could not determine whether AWS will terminate this host: {}",
                            fault.text());
                    return false;
                }
                texts.remove(path);
            }
        }
        return true;
    }
}
