package org.pgwatchdog.lifecheck.probe;

import java.io.IOException;
import java.net.BindException;
import java.nio.channels.DatagramChannel;
import org.pgwatchdog.session.FailureKind;

/// Distinguishes two failures on this host: the network is down, or the process could not send the request at all,
/// because it lacks the right or a free file descriptor.
final class LocalResourceError {
    private LocalResourceError() {}

    static ProbeOutcome judged(IOException failure) {
        boolean cannotAsk = failure instanceof BindException || !canOpenSockets();
        return new ProbeOutcome.Failed(
                String.valueOf(failure.getMessage()),
                cannotAsk ? FailureKind.UNSEEN : FailureKind.DOWN);
    }

    private static boolean canOpenSockets() {
        try (DatagramChannel _ = DatagramChannel.open()) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}
