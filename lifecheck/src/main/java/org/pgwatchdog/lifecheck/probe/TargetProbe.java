package org.pgwatchdog.lifecheck.probe;

import java.io.IOException;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;
import org.pgwatchdog.lifecheck.OutsideTarget;
import org.pgwatchdog.session.ServerAddresses;

/// Checks whether one host outside the cluster answers. Blocks: call it from its own thread.
public final class TargetProbe {
    private final PingProbe ping;
    private final Duration limit;

    /// @param limit the time limit of one check, except when a name server does not answer
    public TargetProbe(Duration limit) {
        this.ping = PingProbe.quick(limit);
        this.limit = limit;
    }

    public ProbeOutcome ask(OutsideTarget target) {
        return switch (target) {
            case OutsideTarget.Ping(String host) -> ping.ask(host);
            case OutsideTarget.Tcp(String host, int port) -> connect(host, port);
        };
    }

    private ProbeOutcome connect(String host, int port) {
        try (Socket _ = ServerAddresses.connect(host, port, limit)) {
            return new ProbeOutcome.Answered();
        } catch (ServerAddresses.Unreached e) {
            return LocalResourceError.judged(e.failure());
        } catch (UnknownHostException _) {
            return new ProbeOutcome.Failed("unknown host");
        } catch (IOException e) {
            return LocalResourceError.judged(e);
        }
    }
}
