package org.pgwatchdog.bridge.pcp;

/// pgpool has accepted a command. In most cases that means queued: the effect comes later or, in cases that pgpool does
/// not check (docs/development/protocol/pcp.md), not at all. Query the nodes until they are in the desired state. A graceful
/// detachment or promotion and a recovery have been carried out, or pgpool has given up waiting for the end of the
/// sessions.
public record PcpAccepted() {}
