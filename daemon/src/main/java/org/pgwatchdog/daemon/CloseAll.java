package org.pgwatchdog.daemon;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs several close methods; if one fails, the others still run.
final class CloseAll {
    private static final Logger LOG = LoggerFactory.getLogger(CloseAll.class);

    private CloseAll() {}

    static void run(Runnable... closings) {
        for (Runnable closing : closings) {
            try {
                closing.run();
            } catch (RuntimeException fault) {
                LOG.error("closing failed", fault);
            }
        }
    }
}
